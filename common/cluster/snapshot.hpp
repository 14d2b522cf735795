#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/base/clock.hpp"
#include "common/base/ids.hpp"
#include "common/base/result.hpp"
#include "common/cluster/fault.hpp"
#include "common/cluster/judgement.hpp"
#include "common/cluster/losses.hpp"
#include "common/cluster/maintenance.hpp"
#include "common/cluster/names.hpp"
#include "common/cluster/problems.hpp"
#include "common/cluster/rebuild.hpp"
#include "common/cluster/states.hpp"
#include "common/cluster/table_checks.hpp"

namespace faultline {

/// What the probe does through each node, in this order.
FAULTLINE_ENUM(ProbeOperation, select, write, read);
inline constexpr std::size_t kProbeOperations = kNames<ProbeOperation>.size();

/// Seconds; the last bucket is without limit.
inline constexpr std::array kProbeBuckets{0.001, 0.0025, 0.005, 0.01, 0.025, 0.05,
                                          0.1,   0.25,   0.5,   1.0,  2.5};

/// One operation through one node, since the exporter's start.
struct OperationStats {
  std::optional<bool> ok;                         ///< The last one; empty: never tried.
  std::optional<std::chrono::microseconds> took;  ///< The last that worked.
  std::int64_t worked = 0;
  std::int64_t failed = 0;                                       ///< Those not even sent included.
  std::array<std::int64_t, kProbeBuckets.size() + 1> buckets{};  ///< Of those that worked.
  double seconds_sum = 0;                                        ///< The same.
};

/// What a client experiences through one node.
struct NodeProbe {
  bool valid = false;
  std::string reason = "the probe is off";  ///< Why not valid, or what the last failure said.
  std::array<OperationStats, kProbeOperations> operations{};
  /// Why what failed last says nothing about the cluster, and what would do: no login, no
  /// privilege, no table. Empty: it does, or nothing failed.
  std::string hindrance;
  std::optional<WallTime> failing_since;  ///< Empty while all three work.
  std::optional<WallTime> read_at;        ///< End of the last round.
  std::int64_t reads_checked = 0;         ///< Its part of those in LedgerCounts.
  std::int64_t stale_reads = 0;

  [[nodiscard]] const OperationStats& of(ProbeOperation operation) const {
    return operations.at(static_cast<std::size_t>(operation));
  }
  static constexpr auto kRenamed = std::to_array<Renamed>({{"operations[0].ok", "select_ok"},
                                                           {"operations[0].took", "select_ms"},
                                                           {"operations[1].ok", "write_ok"},
                                                           {"operations[1].took", "write_ms"},
                                                           {"operations[2].ok", "read_ok"},
                                                           {"operations[2].took", "read_ms"}});
  FAULTLINE_FIELDS(valid, reason, operations[0].ok, operations[1].ok, operations[2].ok,
                   failing_since, stale_reads, kTheRestCanWait, operations[0].took,
                   operations[1].took, operations[2].took, read_at, reads_checked);
};

/// What became of the writes that are read back, since the exporter's start.
struct LedgerCounts {
  std::int64_t acknowledged = 0;  ///< The database said yes.
  std::int64_t refused = 0;       ///< It said no.
  std::int64_t ambiguous = 0;     ///< It did not say.
  std::int64_t landed = 0;        ///< Read back later.
  std::int64_t absent = 0;        ///< Still not there after the watch.
  std::int64_t unresolved = 0;    ///< Not known yet.
  std::int64_t lost = 0;          ///< Acknowledged and then not found: must be 0.
  std::int64_t phantom = 0;       ///< Refused and found all the same.
  std::int64_t read_back = 0;     ///< Acknowledged and then found.
  /// Every write that was acknowledged between these two times has been looked for, by a read that
  /// began at `checked_until` or later. Those that were not found are in `lost`.
  std::optional<WallTime> checked_from = {};
  std::optional<WallTime> checked_until = {};  ///< Empty: there was no such read yet.
  /// Reads that were answered, of a row whose write another node had acknowledged before.
  std::int64_t reads_checked = 0;
  std::int64_t stale_reads = 0;           ///< Those of them that had an older value: must be 0.
  std::optional<WallTime> stale_at = {};  ///< When the last one was found.
  std::optional<double> rate = {};        ///< Writes that are due, per node and second.
  FAULTLINE_FIELDS(lost, phantom, stale_reads, kTheRestCanWait, acknowledged, refused, ambiguous,
                   landed, absent, unresolved, read_back, checked_from, checked_until,
                   reads_checked, stale_at, rate);
};

// The cluster at one instant: plain data, built once by exporter/observe and then const, shared as
// shared_ptr<const ClusterSnapshot>. schema/stream.schema.json documents each field; an empty
// optional is null in the stream and means unknown, never zero.
// A WallTime is by the machine's clock as it was set when the snapshot was made.

struct NodeLiveness {
  Liveness state = Liveness::unknown;
  std::string reason;
  std::optional<WallTime> since;
  std::optional<Liveness> next_state;
  std::optional<WallTime> next_at;
  std::optional<std::int64_t> epoch;
  std::optional<ClusterTime> expires_at;
  std::optional<NodeId> witness;
  std::optional<WallTime> read_at;
  std::string disagreement = {};  ///< What two gateways report, where they differ; else empty.
  std::optional<WallTime> disagreement_since = {};
  /// While gossip calls the node not live although its record holds: when the first such record
  /// expires. It is not in the stream.
  std::optional<ClusterTime> denied_record = {};
  /// It is marked as decommissioned, and ranges still have replicas on it. Not in the stream.
  bool is_marked_but_named = false;
  static constexpr std::array kRenamed{Renamed{"witness", "witness_node_id"}};
  FAULTLINE_FIELDS(state, since, next_state, epoch, disagreement, kTheRestCanWait, reason, next_at,
                   expires_at, witness, read_at, disagreement_since);
};

struct NodeProcess {
  ProcessState state = ProcessState::unknown;
  std::string reason;
  std::optional<bool> ready;
  std::optional<WallTime> since;
  std::optional<WallTime> read_at;
  bool untrusted = false;  ///< The certificate of its HTTP port is not trusted, as `reason` says.
  FAULTLINE_FIELDS(state, ready, since, untrusted, kTheRestCanWait, reason, read_at);
};

struct NodeContainer {
  ContainerState state = ContainerState::unknown;
  std::optional<std::string> id;
  std::optional<std::string> name;
  std::optional<WallTime> since;
  std::optional<WallTime> read_at;
  FAULTLINE_FIELDS(state, name, since, kTheRestCanWait, read_at);
};

struct NodeReplication {
  bool valid = false;
  std::string reason = "never read";
  std::optional<std::int64_t> live_nodes;
  std::optional<std::int64_t> ranges_counted;
  std::optional<std::int64_t> ranges_unavailable;
  std::optional<std::int64_t> ranges_underreplicated;
  std::optional<WallTime> read_at;
  FAULTLINE_FIELDS(valid, reason, live_nodes, ranges_counted, ranges_unavailable,
                   ranges_underreplicated, kTheRestCanWait, read_at);
};

/// A store as its node last reported it, which it does every ten seconds.
struct StoreView {
  StoreId id;
  std::int64_t ranges = 0;
  std::int64_t leases = 0;
  std::int64_t capacity_bytes = 0;
  std::int64_t available_bytes = 0;
  std::int64_t used_bytes = 0;
  static constexpr std::array kRenamed{Renamed{"id", "store_id"}};
  FAULTLINE_FIELDS(id, kTheRestCanWait, ranges, leases, capacity_bytes, available_bytes,
                   used_bytes);
};

struct PeerLink {
  NodeId peer;
  LinkState state = LinkState::unknown;
  std::optional<double> latency_ms;
  static constexpr std::array kRenamed{Renamed{"peer", "node_id"}};
  FAULTLINE_FIELDS(peer, state, kTheRestCanWait, latency_ms);
};

/// One row of the matrix: a node's connections by its own gauges.
struct NodeConnectivity {
  std::optional<std::int64_t> peers_lost;  ///< Peers it has no working connection to.
  std::vector<PeerLink> peers;  ///< By id; in big clusters only those that are not connected.
  std::string source = {};      ///< Which gauges; empty: none.
  std::optional<WallTime> read_at;
  FAULTLINE_FIELDS(peers, kTheRestCanWait, peers_lost, source, read_at);
};

/// Two nodes that answer the exporter and cannot connect to each other.
struct Cut {
  NodeId a;
  NodeId b;
  WallTime since;
  FAULTLINE_FIELDS(since);
  bool operator==(const Cut&) const = default;
};

/// The state of the link between two running nodes. common/cluster/links.cpp has the transitions.
FAULTLINE_ENUM(LinkPhase, whole, suspected, cut, reconnecting, unknown);

/// The record of the link between two running nodes; a < b.
struct LinkRecord {
  NodeId a;
  NodeId b;
  LinkPhase state = LinkPhase::whole;
  WallTime since = {};      ///< When its connections began to fail.
  bool fails = false;       ///< The latest counts show that they fail.
  bool has_lasted = false;  ///< They have failed for too long to be left over from a restart.
  FAULTLINE_FIELDS(state, since, fails, has_lasted);
  bool operator==(const LinkRecord&) const = default;
};

/// Which nodes can connect to each other; `valid` when every node that answers has reported.
struct Connectivity {
  bool valid = false;
  std::string reason = "never read";
  std::vector<Cut> cuts;  ///< By a, then b; a < b.
  std::string sentence;   ///< What has been cut for a while, for people; else empty.
  /// The links that are not whole, which say what `cuts` means. Older releases have none.
  std::optional<std::vector<LinkRecord>> links = {};
  std::vector<std::pair<NodeId, NodeId>> lasting = {};  ///< In `sentence`. Not in the stream.
  FAULTLINE_FIELDS(valid, sentence, kTheRestCanWait, reason, cuts, links);
};

/// Statements of SQL clients during one period: how many, how many failed, and how long they took.
struct ClientLoad {
  bool valid = false;
  std::string reason = "never read";
  std::optional<WallTime> at = {};  ///< End of the period.
  std::optional<milliseconds> period = {};
  std::optional<double> rate = {};    ///< Tried per second.
  std::optional<double> errors = {};  ///< Failed per second, of these.
  std::optional<double> p50_ms = {};  ///< Of those that succeeded.
  std::optional<double> p99_ms = {};
  FAULTLINE_FIELDS(valid, kTheRestCanWait, reason, at, period, rate, errors, p50_ms, p99_ms);
};

struct NodeView {
  NodeId id;
  std::string address;
  std::string sql_address;
  std::optional<std::string> http_address;
  std::string locality;
  std::string version;
  std::optional<ClusterTime> started_at;
  std::optional<bool> up;  ///< Counts as up; empty while that is in doubt. See standing.hpp.
  std::optional<bool> is_live;
  std::optional<std::int64_t> ranges;         ///< Replicas on the node's stores.
  std::optional<std::int64_t> leader_ranges;  ///< Leases held.
  NodeLiveness liveness;
  NodeProcess process;
  NodeContainer container;
  NodeReplication replication;
  NodeProbe probe;
  std::optional<std::vector<StoreView>> stores = {};  ///< Empty optional: unknown.
  NodeConnectivity connectivity = {};
  std::optional<std::int64_t> stores_missing = {};  ///< Hold replicas; the node runs without them.
  ClientLoad clients = {};                          ///< The probe's writes through this node.
  ClientLoad traffic = {};  ///< What the node itself counts of all its clients.
  bool serving = true;      ///< A load balancer would send clients to it.
  std::optional<ObserverTime> ready_since =
      {};  ///< What `serving` follows from; not in the stream.
  std::optional<std::string> sql_dial_address = {};    ///< If it differs from `sql_address`.
  NodeStatus status = {};                              ///< See node_status.hpp.
  NodeMembership membership = NodeMembership::member;  ///< Read it with `is_member`.
  static constexpr auto kRenamed = std::to_array<Renamed>({{"id", "node_id"},
                                                           {"container.id", "container_id"},
                                                           {"container.state", "container_state"}});
  FAULTLINE_FIELDS(id, address, sql_address, sql_dial_address, http_address, locality, version,
                   started_at, membership, up, is_live, ranges, leader_ranges, container.id,
                   container.state, liveness, process, container, replication, probe, connectivity,
                   stores_missing, serving, clients, traffic, kTheRestCanWait, stores, status);
};

/// One of the three ways to count ranges without quorum.
struct Opinion {
  bool valid = false;
  std::optional<std::int64_t> ranges_unavailable;
  std::string reason;  ///< Why it is not valid.
  std::optional<WallTime> read_at;
  FAULTLINE_FIELDS(valid, ranges_unavailable, reason, kTheRestCanWait, read_at);
};

struct Verdict {
  VerdictState state = VerdictState::unknown;
  std::string sentence = "Nothing read yet";
  WallTime since;
  std::optional<std::int64_t> can_lose_nodes;
  Opinion native;
  Opinion computed;
  Opinion probe;
  /// They have quorum only with a node that is behind. An upper bound.
  std::optional<std::int64_t> ranges_may_stall = {};
  std::vector<NodeId> stuck_nodes = {};  ///< They report writes that are not replicated.
  bool cannot_serve = false;             ///< The nodes' metrics or a table's check show an outage.
  bool at_least = false;  ///< `computed` counts on nodes that are in doubt, so it may be too low.
  bool only_own_tables = false;  ///< The ranges without quorum hold only Faultline's own tables.
  /// What the cluster lacks, if all its nodes are up and it is degraded for no other reason.
  std::string lacks = {};
  bool has_cuts = false;  ///< Connections between nodes fail, or are no longer seen to work.
  /// Why the two counts of quorum differ. Only recordings of older releases lack it.
  std::optional<Checking> checking = {};
  bool has_remarks = false;  ///< The sentence says more than the state. Not in the stream.
  FAULTLINE_FIELDS(state, sentence, since, can_lose_nodes, native, computed, probe,
                   ranges_may_stall, stuck_nodes, cannot_serve, at_least, only_own_tables, lacks,
                   has_cuts, checking, kTheRestCanWait);
};

/// Nodes that are live, and may not have the writes that they missed yet.
struct CatchUp {
  CatchUpState state = CatchUpState::unknown;
  std::vector<NodeId> nodes;  ///< Empty also if it is not known which.
  std::string sentence;       ///< What is waited for, with its progress; empty: nothing.
  std::optional<std::int64_t> snapshots;       ///< That followers wait for.
  std::optional<std::int64_t> entries_behind;  ///< Of the Raft logs, over all followers.

  [[nodiscard]] bool is_awaited() const {
    return state == CatchUpState::checking || state == CatchUpState::behind;
  }
  FAULTLINE_FIELDS(state, nodes, kTheRestCanWait, sentence, snapshots, entries_behind);
};

/// When all ranges will have all their replicas again, and what that waits for.
struct Healing {
  HealingState state = HealingState::unknown;
  std::string sentence;                ///< Empty while nothing is missing.
  std::optional<std::int64_t> ranges;  ///< That miss a replica.
  std::optional<WallTime> done_at;     ///< The forecast.
  CatchUp catch_up = {};
  std::optional<Replacement> replacement = {};  ///< Empty: no node that held replicas is down.
  FAULTLINE_FIELDS(state, ranges, catch_up, replacement, kTheRestCanWait, sentence, done_at);
};

/// What is unavailable: the tables that are silent, and what the ranges without quorum belong to.
struct Outage {
  std::optional<std::int64_t> tables_total;  ///< The user's tables; the probe's is none of them.
  std::int64_t tables_unavailable = 0;
  std::vector<std::string> tables;  ///< The first of those, by name.
  std::vector<std::string> system;  ///< What the system's ranges among them stop.
  bool probe_table = false;
  FAULTLINE_FIELDS(tables_total, tables_unavailable, tables, system, probe_table);
};

/// The ranges that are still affected when faults have ended as planned.
struct Outlook {
  WallTime at;
  std::vector<FaultId> faults;  ///< That end then.
  std::int64_t ranges_unavailable = 0;
  std::int64_t ranges_underreplicated = 0;
  FAULTLINE_FIELDS(at, faults, ranges_unavailable, ranges_underreplicated);
};

/// A store that holds replicas, and that no running node has.
struct MissingStore {
  StoreId id;
  std::optional<NodeId> node;  ///< Empty: it is not known whose it was.
  static constexpr std::array kRenamed{Renamed{"id", "store_id"}, Renamed{"node", "node_id"}};
  FAULTLINE_FIELDS(id, node, kTheRestCanWait);
};

/// The user's tables, by the descriptors.
struct Contents {
  std::optional<std::int64_t> tables;        ///< Empty: not all names are known.
  std::optional<std::int64_t> databases;     ///< That have tables.
  std::string database;                      ///< Its name, if there is just one.
  std::optional<std::int64_t> replicas_min;  ///< Of a range of these tables, voting or not.
  std::optional<std::int64_t> replicas_max;
  FAULTLINE_FIELDS(tables, databases, database, replicas_min, replicas_max);
};

/// The cluster settings that decide whether a major upgrade finalizes itself. Empty: not known.
struct UpgradeSettings {
  std::optional<std::string> active_version;             ///< As "25.2".
  std::optional<std::string> preserve_downgrade_option;  ///< "" if it is not set.
  std::optional<bool> auto_upgrade_enabled;              ///< There is none before v23.2.
  FAULTLINE_FIELDS(active_version, preserve_downgrade_option, auto_upgrade_enabled);
};

struct ClusterInfo {
  std::optional<std::string> cluster_id;
  std::optional<std::string> version;
  bool simulated = false;
  std::int64_t nodes_expected = 0;
  std::int64_t nodes_up = 0;
  std::vector<MissingStore> missing_stores = {};
  Contents contents = {};
  UpgradeSettings upgrade = {};
  /// False until the cluster has listed its nodes. The two counts are then of addresses.
  bool nodes_known = true;
  std::optional<milliseconds> time_until_store_dead = {};  ///< Empty: the setting was not read.
  std::vector<PlaceLoss> losses = {};                      ///< Empty unless every member is up.
  FAULTLINE_FIELDS(cluster_id, version, simulated, nodes_expected, nodes_up, missing_stores,
                   contents, upgrade, nodes_known, time_until_store_dead, kTheRestCanWait, losses);
};

/// A privilege that a source lacks.
struct MissingGrant {
  std::string refused;    ///< Such as "the user x may not read y".
  std::string privilege;  ///< Such as "SYSTEM VIEWCLUSTERMETADATA".
  std::string user;       ///< As SQL wants it.

  FAULTLINE_FIELDS(refused, privilege, user);
};

struct SourceHealth {
  std::string name;
  bool ok = false;
  std::string error;
  std::optional<std::string> gateway;
  std::optional<WallTime> read_at;  ///< Last good read.
  std::optional<double> took_ms;    ///< Duration of the last read, good or not.
  bool stale = false;
  std::string off = {};                    ///< Why it is not asked at present; empty when it is.
  ErrorCause cause = ErrorCause::other;    ///< Of `error`. It is not part of the JSON.
  std::optional<MissingGrant> grant = {};  ///< Set if this grant would end `error`.
  /// The read keeps failing until the user changes something. This and the next are not in the
  /// JSON.
  bool needs_change = false;
  bool is_late = false;  ///< It got no response in time.
  FAULTLINE_FIELDS(name, ok, error, gateway, stale, off, grant, kTheRestCanWait, read_at, took_ms);
};

struct ClusterSnapshot {
  std::string boot;
  std::int64_t seq = 0;
  WallTime at;
  ClusterInfo cluster;
  Verdict verdict;
  std::optional<std::int64_t> ranges_total;
  std::optional<std::int64_t> ranges_unavailable;
  std::optional<std::int64_t> ranges_underreplicated;
  std::optional<std::int64_t> ranges_without_lease;  ///< Held by no node that is up.
  std::vector<NodeView> nodes;                       ///< By id.
  Connectivity connectivity;
  std::vector<SourceHealth> sources;
  std::vector<FaultView> faults;
  std::vector<TargetView> targets;
  std::optional<LedgerCounts> ledger;  ///< Of the probe; empty while it is off.
  ClientLoad clients;                  ///< The probe's writes through all nodes.
  ClientLoad clients_balanced;         ///< The same through the nodes that are serving.
  ClientLoad traffic;                  ///< What all nodes count of their clients.
  Healing healing;
  std::vector<ExperimentView> experiments;  ///< Those that run, or ended in the last minute.
  Outage outage;
  std::vector<Outlook> outlook;                ///< By time.
  Judgement judgement;                         ///< Written by judge.
  std::vector<Reservation> reservations = {};  ///< Oldest first.
  std::vector<DelayedStop> delayed_stops = {};
  std::optional<AlertsView> alerts = {};         ///< Empty without --prometheus.address.
  std::optional<TableChecks> table_checks = {};  ///< Empty without --collector.tables.
  /// The problems that the observer has found, after giving the nodes their status. The stream has
  /// only their steps, in `judgement.action`, so a snapshot that was read from it has neither.
  std::optional<std::vector<Problem>> problems = {};
  static constexpr int kVersion = 1;
  static constexpr std::array kRenamed{Renamed{"at", "timestamp"}};
  // The judgement can wait, because it follows from the snapshots that are sent.
  FAULTLINE_FIELDS(cluster, verdict, ranges_total, ranges_unavailable, ranges_underreplicated,
                   ranges_without_lease, nodes, connectivity, sources, faults, targets, ledger,
                   clients, clients_balanced, traffic, healing, experiments, outage, reservations,
                   delayed_stops, alerts, table_checks, kTheRestCanWait, boot, seq, at, outlook,
                   judgement);
};

using SnapshotPtr = std::shared_ptr<const ClusterSnapshot>;

/// Returns the node with that id, or null.
[[nodiscard]] inline const NodeView* find_node(const std::vector<NodeView>& nodes, NodeId id) {
  const auto found = std::ranges::find(nodes, id, &NodeView::id);
  return found == nodes.end() ? nullptr : &*found;
}

/// Its process is known not to answer.
[[nodiscard]] inline bool is_silent(const NodeProcess& process) {
  return process.state == ProcessState::unreachable || process.state == ProcessState::unresponsive;
}

/// Returns the ids of the nodes that fit, of a list of records with an `id` or of a map by id.
template <template <class...> class Ids = std::vector>
[[nodiscard]] Ids<NodeId> ids_where(const auto& nodes, const auto& fits) {
  Ids<NodeId> ids;
  for (const auto& node : nodes) {
    if constexpr (requires { node.id; }) {
      if (std::invoke(fits, node)) ids.insert(ids.end(), node.id);
    } else if (std::invoke(fits, node.second)) {
      ids.insert(ids.end(), node.first);
    }
  }
  return ids;
}

/// Adds up one count of each item.
[[nodiscard]] std::int64_t sum_of(auto&& items, const auto& count) {
  std::int64_t sum = 0;
  for (const auto& item : items) sum += std::invoke(count, item);
  return sum;
}

}  // namespace faultline
