#pragma once

#include <cstddef>
#include <string_view>

#include "common/cluster/names.hpp"

namespace faultline::metrics {

/// info: always 1, it says something in its labels. states: one gauge for each, 1 for the one that
/// holds.
FAULTLINE_ENUM(Kind, gauge, counter, info, states, histogram);

struct Metric {
  std::string_view name;
  Kind kind;
  std::string_view labels;  ///< Comma list; empty for none.
  std::string_view help;    ///< One line: the serializer does not escape it.
  /// The collector that it comes from, for ?collect[]=; empty: from several or from the exporter
  /// itself, and always kept.
  std::string_view collector = {};
};

/// Every metric of the exporter, and then those of chaosd, in the order in which their pages and
/// docs/reference/metrics.md, which is printed from it, list them.
inline constexpr Metric kCatalogue[] = {
    {"faultline_up", Kind::gauge, "",
     "Whether at least one node's process responds to the exporter."},
    {"faultline_snapshot_timestamp_seconds", Kind::gauge, "",
     "When the snapshot behind these metrics was made, in seconds since the epoch."},
    {"faultline_scrape_collector_success", Kind::gauge, "collector",
     "Whether the collector's last read succeeded."},
    {"faultline_scrape_collector_duration_seconds", Kind::gauge, "collector",
     "How long the collector's last read took."},
    {"faultline_source_age_seconds", Kind::gauge, "collector",
     "Time since the collector's last successful read; absent if there was none."},
    {"faultline_source_off", Kind::gauge, "collector",
     "Whether the collector is currently disabled, because the cluster is too large for it or the "
     "key-value layer does not respond. Its success and duration are absent meanwhile."},
    {"faultline_cluster_info", Kind::info, "cluster_id,version,simulated",
     "Information that the cluster reports about itself; always 1."},
    {"faultline_cluster_nodes_expected", Kind::gauge, "",
     "Nodes known, except those that are decommissioned, or dead without replicas."},
    {"faultline_cluster_nodes_up", Kind::gauge, "",
     "Nodes that the cluster reports as live, whether or not the exporter can connect to them."},
    {"faultline_verdict", Kind::states, "state", "The cluster state; 1 for the current state."},
    {"faultline_verdict_checking", Kind::states, "state", "What the cluster state waits for."},
    {"faultline_verdict_can_lose_nodes", Kind::gauge, "",
     "How many more nodes can be lost, whichever they are, without a range losing quorum; absent "
     "when unknown."},
    {"faultline_ranges_may_stall", Kind::gauge, "",
     "Ranges whose writes may stall, because one node is down and another is still catching up; "
     "absent when unknown."},
    {"faultline_survives", Kind::gauge, "level",
     "Whether every database survives the loss of any one node, zone or region, with the current "
     "replica placement; absent when unknown, or if all nodes are in one zone or region.",
     "placement"},
    {"faultline_database_survives", Kind::gauge, "database,level",
     "Whether this database survives the loss of any one node, zone or region; only the first 200 "
     "databases by name.",
     "placement"},
    {"faultline_ranges", Kind::gauge, "",
     "Ranges in the cluster; absent when not read recently, except during an outage.", "placement"},
    {"faultline_ranges_unavailable", Kind::gauge, "opinion",
     "Ranges without quorum according to one counting method; absent while that method is not "
     "valid. For the probe, 1 means that at least one is suspected."},
    {"faultline_ranges_unavailable_valid", Kind::gauge, "opinion",
     "Whether this counting method can be trusted now."},
    {"faultline_ranges_without_quorum", Kind::gauge, "",
     "Ranges without quorum: the highest count of all valid counting methods; absent when "
     "unknown."},
    {"faultline_ranges_underreplicated", Kind::gauge, "",
     "Ranges with fewer replicas than their zone configuration asks for, or with a voter on a node "
     "that is not up or on a missing store; absent when unknown."},
    {"faultline_healing", Kind::states, "state",
     "Whether missing replicas are being restored; 1 for the current state. The state blocked "
     "means that a node must return or be added first."},
    {"faultline_healing_done_timestamp_seconds", Kind::gauge, "",
     "Forecast of when all ranges will be fully replicated, in seconds since the epoch; absent "
     "when there is none."},
    {"faultline_rebuild", Kind::states, "state",
     "The stage of re-replication for nodes that are down; 1 for the current stage. Absent while "
     "no such node is down."},
    {"faultline_rebuild_replicas", Kind::gauge, "state",
     "The replicas of nodes that are down: rebuilt (re-replicated), expected, or blocked because "
     "no node can take them or their range has no quorum. Absent while no such node is down."},
    {"faultline_rebuild_dead_timestamp_seconds", Kind::gauge, "node_id",
     "When a node that is down is, or was, declared dead, in seconds since the epoch; absent when "
     "unknown."},
    {"faultline_node_info", Kind::info,
     "node_id,address,sql_address,locality,locality_region,locality_zone,version",
     "Information that a node reports about itself; always 1.", "gossip"},
    {"faultline_node_liveness", Kind::states, "node_id,state",
     "The node's liveness as the cluster reports it; 1 for the current state.", "gossip"},
    {"faultline_node_process", Kind::states, "node_id,state",
     "Whether the node's process responds to the exporter; 1 for the current state.", "process"},
    {"faultline_node_container", Kind::states, "node_id,state",
     "The state of the node's container or local process as its runtime reports it; 1 for the "
     "current state.",
     "containers"},
    {"faultline_node_ready", Kind::gauge, "node_id",
     "Whether GET /health?ready=1 returns 200; absent when the node does not respond.", "process"},
    {"faultline_node_replicas", Kind::gauge, "node_id",
     "Replicas on the node's stores; absent when unknown."},
    {"faultline_node_leaseholders", Kind::gauge, "node_id",
     "Leases that the node holds; absent when unknown."},
    {"faultline_node_stores_missing", Kind::gauge, "node_id",
     "Stores that hold replicas and that the running node does not have; absent when unknown."},
    {"faultline_node_writes_stuck", Kind::gauge, "node_id",
     "Whether the node reports stuck writes although every range has quorum; absent when unknown."},
    {"faultline_node_metrics_valid", Kind::gauge, "node_id",
     "Whether the node's own gauges can be trusted: it responds and reports itself live.",
     "metrics"},
    {"faultline_node_metrics_age_seconds", Kind::gauge, "node_id",
     "Time since the node's own gauges were read; absent if they were never read.", "metrics"},
    {"faultline_probe_success", Kind::gauge, "node_id,operation",
     "Whether the probe's last SELECT 1, write or read through the node succeeded; absent when the "
     "result is stale.",
     "probe"},
    {"faultline_probe_duration_seconds", Kind::histogram, "node_id,operation",
     "Duration of the probe's successful statements through the node.", "probe"},
    {"faultline_probe_failures_total", Kind::counter, "node_id,operation",
     "Statements of the probe through the node that failed, or could not be sent.", "probe"},
    {"faultline_probe_writes_total", Kind::counter, "result",
     "Test writes by outcome: acknowledged, refused or ambiguous.", "probe"},
    {"faultline_probe_writes_resolved_total", Kind::counter, "result",
     "Ambiguous writes that were looked up later: landed or absent.", "probe"},
    {"faultline_probe_writes_unresolved", Kind::gauge, "",
     "Ambiguous writes that are still being looked up, at most 32 for each node and range.",
     "probe"},
    {"faultline_probe_writes_lost_total", Kind::counter, "",
     "Acknowledged writes that a later read did not find: must stay 0.", "probe"},
    {"faultline_probe_writes_phantom_total", Kind::counter, "",
     "Refused writes that a later read found.", "probe"},
    {"faultline_probe_reads_checked_total", Kind::counter, "node_id",
     "Reads through the node that were compared with a write that another node had acknowledged.",
     "probe"},
    {"faultline_probe_reads_stale_total", Kind::counter, "node_id",
     "Reads through the node that missed an acknowledged write, which a later read found: must "
     "stay 0.",
     "probe"},
    {"faultline_tables", Kind::gauge, "state",
     "The user's tables by the result of their checks: answers (available), paused, silent "
     "(unresponsive), or unknown if they are not measured. The first three are absent while no "
     "table is measured.",
     "tables"},
    {"faultline_table_ranges_measured", Kind::gauge, "",
     "Ranges of the user's tables that were checked recently; at most 32.", "tables"},
    {"faultline_table_silence_seconds", Kind::gauge, "table",
     "How long the table has not responded to its checks; 0 while it responds. At most 64 tables.",
     "tables"},
    {"faultline_node_peers_lost", Kind::gauge, "node_id",
     "Peers that the node has no working connection to according to its own metrics; absent when "
     "unknown."},
    {"faultline_connectivity_valid", Kind::gauge, "",
     "Whether every node that responds reports its connections, and the reports are consistent."},
    {"faultline_connectivity_cut_pairs", Kind::gauge, "",
     "Pairs of nodes that respond to the exporter but cannot connect to each other; absent when "
     "unknown."},
    {"faultline_node_reserved", Kind::gauge, "node_id,holder",
     "1 for each node that is reserved for maintenance, and each holder who has reserved it."},
    {"faultline_reservation_unsafe", Kind::gauge, "node_id",
     "1 if the node is reserved but not safe to stop any more, and otherwise 0."},
    {"faultline_fault_active", Kind::gauge, "kind,target,node_id",
     "1 for each fault that is in effect and within its deadline; node_id may be empty.",
     "containers"},
    {"faultline_fault_overdue", Kind::gauge, "kind,target",
     "1 for each fault that is past its deadline and not reported as reverted.", "containers"},
    {"faultline_faults", Kind::gauge, "state",
     "Faults that are active, or that ended in the last minute, as chaosd last reported them.",
     "containers"},
    {"faultline_events_total", Kind::counter, "kind",
     "What changed in the cluster, by kind of event."},
    {"faultline_certificate_expiry_timestamp_seconds", Kind::gauge, "certificate",
     "When the exporter's client certificate for the cluster expires (client), or the last CA that "
     "it trusts (ca), in seconds since the epoch; absent without such a file."},
    {"faultline_certificate_lifetime_seconds", Kind::gauge, "certificate",
     "For how long that certificate was issued."},
    {"faultline_web_certificate_expiry_timestamp_seconds", Kind::gauge, "",
     "When the certificate of the exporter's own port expires, in seconds since the epoch; absent "
     "without TLS."},
    {"faultline_web_certificate_lifetime_seconds", Kind::gauge, "",
     "For how long the certificate of the exporter's own port was issued."},
    {"faultline_build_info", Kind::info, "version,compiler",
     "What this exporter was built from; always 1."},
    {"faultline_config_last_reload_successful", Kind::gauge, "",
     "Whether the last reload of the targets file and the web config succeeded; 1 at the start."},
    {"faultline_config_last_reload_success_timestamp_seconds", Kind::gauge, "",
     "When a reload last succeeded, or else when the exporter started, in seconds since the "
     "epoch."},
    {"faultline_stream_clients", Kind::gauge, "", "Clients on the WebSocket stream now."},
    {"faultline_stream_clients_dropped_total", Kind::counter, "",
     "Stream clients that were dropped because they could not keep up."},
    {"faultline_stream_messages_sent_total", Kind::counter, "", "Messages sent to stream clients."},
    {"faultline_stream_bytes_sent_total", Kind::counter, "",
     "Bytes sent to stream clients, frame headers included."},
    {"faultline_log_lines_dropped_total", Kind::counter, "",
     "Log lines that could not be written, as when nobody reads the log."},
    {"faultline_recorder_memory_bytes", Kind::gauge, "",
     "Memory used by the recording, compressed."},
    {"faultline_recorder_disk_bytes", Kind::gauge, "",
     "Size of the recording's files; absent without --recorder.dir."},
    {"faultline_recorder_disk_errors_total", Kind::counter, "",
     "Failed writes of the recording's files; absent without --recorder.dir."},
    {"faultline_recorder_damaged_segments_total", Kind::counter, "",
     "Files of the recording that were found damaged when read; absent without --recorder.dir."},
    {"faultline_gate_reviews_total", Kind::counter, "operation,result",
     "Evictions and deletions of pods that the gate has reviewed, excluding dry runs."},
    {"faultline_gate_waiting_seconds", Kind::gauge, "waiting_pod",
     "How long the gate has been delaying the pod."},
    {"faultline_gate_problems", Kind::gauge, "kind",
     "Reasons why the gate does not protect the nodes; `faultline doctor` names them."},
    {"process_cpu_seconds_total", Kind::counter, "", "User and system time of the exporter."},
    {"process_resident_memory_bytes", Kind::gauge, "", "Resident memory of the exporter."},
    {"process_virtual_memory_bytes", Kind::gauge, "", "Virtual memory of the exporter."},
    {"process_open_fds", Kind::gauge, "", "Open file descriptors of the exporter."},
    {"process_max_fds", Kind::gauge, "",
     "Maximum number of file descriptors that the exporter may open."},
    {"process_start_time_seconds", Kind::gauge, "",
     "When the exporter started, in seconds since the epoch."},

    {"faultline_chaosd_faults", Kind::gauge, "state", "Faults in memory, by state."},
    {"faultline_chaosd_faults_overdue", Kind::gauge, "", "Active faults past their deadline."},
    {"faultline_chaosd_targets_worked_on", Kind::gauge, "",
     "Targets that a worker is acting on now."},
    {"faultline_chaosd_journal_lines_total", Kind::counter, "", "Lines written to the journal."},
    {"faultline_chaosd_journal_failures_total", Kind::counter, "", "Failed writes to the journal."},
    {"faultline_chaosd_journal_corrupt_lines", Kind::gauge, "",
     "Unreadable lines in the journal when chaosd started."},
    {"faultline_chaosd_experiments", Kind::gauge, "state", "Experiments in memory, by state."},
    {"faultline_chaosd_experiment_runs_total", Kind::counter, "outcome",
     "Runs of experiments by how they ended; missed: they did not begin in time."},
    {"faultline_chaosd_experiment_failures_total", Kind::counter, "",
     "Failed writes to experiments.jsonl; no run begins while they fail."},
    {"faultline_chaosd_experiment_next_run_timestamp_seconds", Kind::gauge, "",
     "When the next scheduled run is due; absent if none is scheduled."},
    {"faultline_chaosd_audit_seq", Kind::gauge, "", "Number of the newest entry of the audit log."},
    {"faultline_chaosd_audit_failures_total", Kind::counter, "", "Failed writes to the audit log."},
    {"faultline_chaosd_log_lines_dropped_total", Kind::counter, "",
     "Log lines that could not be written."},
    {"faultline_chaosd_http_requests_total", Kind::counter, "code",
     "HTTP responses by status code."},
    {"faultline_chaosd_http_refused_connections_total", Kind::counter, "",
     "Connections that were refused because there were too many."},
    {"faultline_chaosd_guard_plans_to_accept_total", Kind::counter, "",
     "Injections that were refused until their plan is accepted."},
    {"faultline_chaosd_lever_engaged", Kind::gauge, "",
     "1 while the emergency stop is engaged and no new fault is accepted."},
    {"faultline_chaosd_runtime_up", Kind::gauge, "",
     "1 while the targets can be listed, on at least one Docker host if there are several."},
    {"faultline_chaosd_docker_host_up", Kind::gauge, "docker_host",
     "1 while the containers of this Docker host can be listed."},
};

/// A metric by its name. One that is not in the catalogue does not compile.
struct MetricName {
  consteval MetricName(const char* name) {
    while (kCatalogue[position].name != name) ++position;
  }

  std::size_t position = 0;
};

}  // namespace faultline::metrics
