#include "exporter/metrics/page.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "common/base/standard_output.hpp"
#include "common/cluster/links.hpp"
#include "common/cluster/membership.hpp"
#include "common/cluster/node_names.hpp"
#include "common/metrics/families.hpp"
#include "exporter/observe/nodes/standing.hpp"
#include "exporter/safety/survival.hpp"

namespace faultline::metrics {

namespace {

double seconds(WallTime time) { return static_cast<double>(to_ms(time)) / 1000.0; }
double age(WallTime then, WallTime now) { return std::max(0.0, seconds(now) - seconds(then)); }

Labels node_label(NodeId id) { return {{"node_id", std::to_string(id.value)}}; }

void add_sources(Families& page, const ClusterSnapshot& snapshot, WallTime now) {
  for (const auto& source : snapshot.sources) {
    const Labels labels{{"collector", source.name}};
    const bool off = !source.off.empty();
    page.add("faultline_source_off", labels, off);
    if (!off) page.add("faultline_scrape_collector_success", labels, source.ok);
    if (!off && source.took_ms)
      page.add("faultline_scrape_collector_duration_seconds", labels, *source.took_ms / 1000.0);
    if (source.read_at) page.add("faultline_source_age_seconds", labels, age(*source.read_at, now));
  }
}

void add_opinion(Families& page, const std::string& name, const Opinion& opinion) {
  const Labels labels{{"opinion", name}};
  page.add("faultline_ranges_unavailable_valid", labels, opinion.valid);
  if (opinion.valid) page.add("faultline_ranges_unavailable", labels, opinion.ranges_unavailable);
}

void add_cluster(Families& page, const ClusterSnapshot& snapshot) {
  const auto& cluster = snapshot.cluster;
  if (cluster.cluster_id || cluster.version) {
    page.add("faultline_cluster_info",
             {{"cluster_id", cluster.cluster_id.value_or("")},
              {"version", cluster.version.value_or("")},
              {"simulated", cluster.simulated ? "true" : "false"}},
             1);
  }
  if (cluster.nodes_known) {
    page.add("faultline_cluster_nodes_expected", {}, cluster.nodes_expected);
    page.add("faultline_cluster_nodes_up", {}, cluster.nodes_up);
  }
  page.add_states("faultline_verdict", {}, snapshot.verdict.state);
  if (const auto checking = snapshot.verdict.checking)
    page.add_states("faultline_verdict_checking", {}, *checking);
  page.add("faultline_verdict_can_lose_nodes", {}, snapshot.verdict.can_lose_nodes);
  page.add("faultline_ranges_may_stall", {}, snapshot.verdict.ranges_may_stall);
  for (const auto& node : snapshot.nodes) {
    const bool is_stuck = std::ranges::count(snapshot.verdict.stuck_nodes, node.id) > 0;
    if (is_stuck || (node.replication.valid && snapshot.verdict.ranges_may_stall))
      page.add("faultline_node_writes_stuck", node_label(node.id), is_stuck);
  }
  page.add("faultline_ranges", {}, snapshot.ranges_total);
  add_opinion(page, "native", snapshot.verdict.native);
  add_opinion(page, "computed", snapshot.verdict.computed);
  add_opinion(page, "probe", snapshot.verdict.probe);
  page.add("faultline_ranges_without_quorum", {}, snapshot.ranges_unavailable);
  page.add("faultline_ranges_underreplicated", {}, snapshot.ranges_underreplicated);
  page.add_states("faultline_healing", {}, snapshot.healing.state);
  if (const auto done_at = snapshot.healing.done_at) {
    page.add("faultline_healing_done_timestamp_seconds", {}, seconds(*done_at));
  }
}

void add_rebuild(Families& page, const ClusterSnapshot& snapshot) {
  const auto& counts = snapshot.healing.replacement;
  const auto& rebuild = snapshot.judgement.rebuild;
  if (!counts || !rebuild) return;
  page.add_states("faultline_rebuild", {}, rebuild->stage);
  if (rebuild->stage == RebuildStage::returned || rebuild->stage == RebuildStage::unknown) return;
  page.add("faultline_rebuild_replicas", {{"state", "rebuilt"}}, counts->rebuilt);
  page.add("faultline_rebuild_replicas", {{"state", "expected"}}, counts->to_come());
  page.add("faultline_rebuild_replicas", {{"state", "blocked"}},
           counts->total - counts->rebuilt - counts->to_come());
  for (const auto& node : counts->lost) {
    if (!node.dead_at || node.back_at) continue;
    page.add("faultline_rebuild_dead_timestamp_seconds", node_label(node.node_id),
             seconds(*node.dead_at));
  }
}

/// Nobody expects a cluster to survive its only zone or region, unless an alert names that as a
/// database's goal. So the databases keep such a level, as in `faultline survival --require`.
void add_survival(Families& page, const Survival& survival) {
  constexpr std::size_t kDatabasesMax = 200;
  const auto& databases = survival.databases;
  const auto gauge = [](YesNo answer) {
    return answer == YesNo::cannot_tell ? std::nullopt : std::optional{answer == YesNo::yes};
  };
  for (const auto level : questions::kSurvivalLevels) {
    const Labels::value_type label{"level", std::string{to_string(level)}};
    if (!std::ranges::contains(survival.undivided, level))
      page.add("faultline_survives", {label}, gauge(questions::all_survive(databases, level)));
    for (std::size_t i = 0; i < std::min(databases.size(), kDatabasesMax); ++i) {
      page.add("faultline_database_survives", {{"database", databases[i].name}, label},
               gauge(databases[i].at(level).survives));
    }
  }
}

void add_node(Families& page, const NodeView& node, WallTime now) {
  const auto labels = node_label(node.id);
  Labels info = labels;
  info.push_back({"address", node.address});
  info.push_back({"sql_address", node.sql_address});
  info.push_back({"locality", node.locality});
  info.push_back({"locality_region", place_name(region_of(node.locality))});
  info.push_back({"locality_zone", place_name(zone_of(node.locality))});
  info.push_back({"version", node.version});
  page.add("faultline_node_info", info, 1);
  page.add_states("faultline_node_liveness", labels, node.liveness.state);
  page.add_states("faultline_node_process", labels, node.process.state);
  page.add_states("faultline_node_container", labels, node.container.state);
  page.add("faultline_node_ready", labels, node.process.ready);
  page.add("faultline_node_replicas", labels, node.ranges);
  page.add("faultline_node_leaseholders", labels, node.leader_ranges);
  page.add("faultline_node_stores_missing", labels, node.stores_missing);
  page.add("faultline_node_metrics_valid", labels, node.replication.valid);
  if (node.replication.read_at) {
    page.add("faultline_node_metrics_age_seconds", labels, age(*node.replication.read_at, now));
  }
  page.add("faultline_node_peers_lost", labels, node.connectivity.peers_lost);
}

void add_probe(Families& page, const NodeView& node) {
  if (!node.probe.read_at) return;
  for (const auto operation :
       {ProbeOperation::select, ProbeOperation::write, ProbeOperation::read}) {
    const auto& stats = node.probe.of(operation);
    Labels labels = node_label(node.id);
    labels.push_back({"operation", std::string{to_string(operation)}});
    if (node.probe.valid) page.add("faultline_probe_success", labels, stats.ok);
    page.add_histogram("faultline_probe_duration_seconds", labels, kProbeBuckets, stats.buckets,
                       stats.seconds_sum);
    page.add("faultline_probe_failures_total", labels, stats.failed);
  }
  page.add("faultline_probe_reads_checked_total", node_label(node.id), node.probe.reads_checked);
  page.add("faultline_probe_reads_stale_total", node_label(node.id), node.probe.stale_reads);
}

void add_ledger(Families& page, const LedgerCounts& counts) {
  const auto add = [&](MetricName name, const char* result, std::int64_t count) {
    page.add(name, {{"result", result}}, count);
  };
  add("faultline_probe_writes_total", "acknowledged", counts.acknowledged);
  add("faultline_probe_writes_total", "refused", counts.refused);
  add("faultline_probe_writes_total", "ambiguous", counts.ambiguous);
  add("faultline_probe_writes_resolved_total", "landed", counts.landed);
  add("faultline_probe_writes_resolved_total", "absent", counts.absent);
  page.add("faultline_probe_writes_unresolved", {}, counts.unresolved);
  page.add("faultline_probe_writes_lost_total", {}, counts.lost);
  page.add("faultline_probe_writes_phantom_total", {}, counts.phantom);
}

void add_table_checks(Families& page, const TableChecks& checks, WallTime now) {
  const auto count = [&](TableState state, std::int64_t tables) {
    page.add("faultline_tables", {{"state", std::string{to_string(state)}}}, tables);
  };
  page.add("faultline_table_ranges_measured", {}, checks.ranges_measured);
  if (checks.tables_total)
    count(TableState::unknown, *checks.tables_total - checks.tables_measured);
  if (checks.tables_measured == 0) return;
  count(TableState::answers, checks.tables_measured - checks.tables_paused - checks.tables_silent);
  count(TableState::paused, checks.tables_paused);
  count(TableState::silent, checks.tables_silent);
  // Two tables whose names have dots can be printed alike, and must not give a series twice.
  std::map<std::string, double> silences;
  for (const auto& table : checks.tables) {
    if (table.state == TableState::unknown) continue;
    auto& lasted = silences[table.name];
    if (table.silence && table.state != TableState::answers)
      lasted = age(table.silence->since, now);
  }
  for (const auto& [name, lasted] : silences)
    page.add("faultline_table_silence_seconds", {{"table", name}}, lasted);
}

void add_faults(Families& page, const ClusterSnapshot& snapshot) {
  std::map<FaultState, std::int64_t> by_state;
  // Two faults of one kind on one target, as one that ended and the next, are one series.
  std::map<std::pair<FaultKind, std::string>, const FaultView*> active;
  std::map<std::pair<FaultKind, std::string>, const FaultView*> overdue;
  for (const auto& fault : snapshot.faults) {
    ++by_state[fault.state];
    if (fault.state == FaultState::active && !fault.overdue)
      active[{fault.kind, fault.target}] = &fault;
    if (fault.overdue) overdue[{fault.kind, fault.target}] = &fault;
  }
  for (const auto& [key, fault] : active) {
    page.add("faultline_fault_active",
             {{"kind", std::string{to_string(key.first)}},
              {"target", key.second},
              {"node_id", fault->node_id ? std::to_string(fault->node_id->value) : ""}},
             1);
  }
  for (const auto& [key, fault] : overdue) {
    page.add("faultline_fault_overdue",
             {{"kind", std::string{to_string(key.first)}}, {"target", key.second}}, 1);
  }
  page.add_by_state("faultline_faults", by_state);
}

void add_reservations(Families& page, const ClusterSnapshot& snapshot) {
  std::set<std::pair<NodeId, std::string>> held;
  // Without a series, a drill could not tell the alert's silence from a wrong name.
  std::map<NodeId, bool> unsafe;
  for (const auto& node : snapshot.nodes) {
    if (is_member(node)) unsafe[node.id] = false;
  }
  for (const auto& one : snapshot.reservations) {
    for (const auto node : one.nodes) {
      held.emplace(node, one.holder);
      unsafe[node] |= !one.unsafe.empty();
    }
  }
  for (const auto& [node, is_unsafe] : unsafe)
    page.add("faultline_reservation_unsafe", {{"node_id", std::to_string(node.value)}}, is_unsafe);
  for (const auto& [node, holder] : held) {
    page.add("faultline_node_reserved",
             {{"node_id", std::to_string(node.value)}, {"holder", holder}}, 1);
  }
}

void add_all(Families& page, const ClusterSnapshot* snapshot, const observe::EventCounts& events,
             WallTime now, const Survival& survival) {
  page.add("faultline_up", {}, snapshot != nullptr && observe::any_answers(*snapshot));
  for (std::size_t i = 0; i < events.size(); ++i) {
    page.add("faultline_events_total", {{"kind", std::string{kNames<EventKind>[i]}}}, events[i]);
  }
  if (snapshot == nullptr) return;
  page.add("faultline_snapshot_timestamp_seconds", {}, seconds(snapshot->at));
  add_sources(page, *snapshot, now);
  add_cluster(page, *snapshot);
  add_rebuild(page, *snapshot);
  add_survival(page, survival);
  for (const auto& node : snapshot->nodes) {
    add_node(page, node, now);
    add_probe(page, node);
  }
  if (snapshot->ledger) add_ledger(page, *snapshot->ledger);
  if (snapshot->table_checks) add_table_checks(page, *snapshot->table_checks, now);
  page.add("faultline_connectivity_valid", {}, snapshot->connectivity.valid);
  if (snapshot->connectivity.valid) {
    page.add("faultline_connectivity_cut_pairs", {}, failing_links(snapshot->connectivity).size());
  }
  add_faults(page, *snapshot);
  add_reservations(page, *snapshot);
}

void add_gate(Families& page, const GateStats& gate) {
  for (const auto& [pod, seconds] : gate.waiting_seconds)
    page.add("faultline_gate_waiting_seconds", {{"waiting_pod", pod}}, seconds);
  for (const auto kind : kNames<api::GateProblemKind>) {
    page.add("faultline_gate_problems", {{"kind", std::string{kind}}},
             std::ranges::count(gate.problems, kind, &api::GateProblem::kind));
  }
}

void add_exporter(Families& page, const SelfStats& self) {
  page.add("faultline_build_info", {{"version", self.version}, {"compiler", self.compiler}}, 1);
  page.add_registry();
  page.add("faultline_log_lines_dropped_total", {}, dropped_log_lines());
  page.add("faultline_recorder_memory_bytes", {}, self.recorder_memory_bytes);
  page.add("faultline_recorder_disk_bytes", {}, self.recorder_disk_bytes);
  if (self.gate) add_gate(page, *self.gate);
  page.add("process_cpu_seconds_total", {}, self.process.cpu_seconds);
  page.add("process_resident_memory_bytes", {}, self.process.resident_bytes);
  page.add("process_virtual_memory_bytes", {}, self.process.virtual_bytes);
  page.add("process_open_fds", {}, self.process.open_fds);
  page.add("process_max_fds", {}, self.process.max_fds);
  page.add("process_start_time_seconds", {}, self.process.start_time_seconds);
}

}  // namespace

LastScrape::LastScrape() : families_(std::make_unique<Families>()) {}
LastScrape::~LastScrape() = default;

std::string LastScrape::renew(const std::function<void(Families&)>& add,
                              const std::vector<std::string>& collect) {
  const std::scoped_lock lock{mutex_};
  families_->begin(collect);
  add(*families_);
  return families_->text();
}

std::string render_cluster(const ClusterSnapshot* snapshot, const observe::EventCounts& events,
                           WallTime now, const std::vector<std::string>& collect,
                           const Survival& survival, LastScrape* last) {
  const auto add = [&](Families& page) { add_all(page, snapshot, events, now, survival); };
  return last != nullptr ? last->renew(add, collect) : LastScrape{}.renew(add, collect);
}

std::string render_frozen(const ClusterSnapshot* last) {
  Families page;
  page.add("faultline_up", {}, 0);
  if (last != nullptr) page.add("faultline_snapshot_timestamp_seconds", {}, seconds(last->at));
  return page.text();
}

std::string render_exporter(const SelfStats& self, LastScrape* last) {
  const auto add = [&](Families& page) { add_exporter(page, self); };
  return last != nullptr ? last->renew(add) : LastScrape{}.renew(add);
}

}  // namespace faultline::metrics
