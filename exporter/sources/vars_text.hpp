#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/ids.hpp"
#include "common/base/result.hpp"
#include "exporter/sources/statement_counts.hpp"
#include "exporter/sql/dialect.hpp"

namespace faultline::sources {

/// The few numbers that we need of a node's /_status/vars. Store gauges are summed.
struct NodeVars {
  std::optional<NodeId> node_id;
  std::string advertise_address;
  std::string sql_address;
  std::optional<std::int64_t> live_nodes;
  std::optional<std::int64_t> ranges;
  std::optional<std::int64_t> ranges_unavailable;
  std::optional<std::int64_t> ranges_underreplicated;
  std::optional<std::int64_t> replicas;
  std::optional<std::int64_t> leaseholders;
  /// Connections to other nodes by how their heartbeats go; two or three for each peer.
  /// rpc_heartbeats_* of old versions, rpc_connection_* of new ones.
  std::optional<std::int64_t> connections_good;
  std::optional<std::int64_t> connections_bad;
  std::optional<std::int64_t> connections_bad_nanos;  ///< For how long, added up; new ones only.
  std::map<NodeId, std::int64_t> bad_by_peer;         ///< With server.child_metrics.enabled only.
  std::vector<StoreId> stores;
  /// Statements of SQL clients since the node's start, without its own internal ones.
  std::optional<std::int64_t> statements;
  std::optional<std::int64_t> statements_failed;
  Latencies latencies;  ///< Of these; only on the page.
  /// Of the ranges that this node leads. None of them says which follower it is about.
  std::optional<std::int64_t> entries_behind;
  std::optional<std::int64_t> snapshots_queued;
  std::optional<std::int64_t> followers_in_snapshot;  ///< From v25.1 on, as is the next.
  std::optional<std::int64_t> followers_probed;
  std::optional<std::int64_t> followers_paused;
  std::optional<std::int64_t> leader_leases;
  std::optional<std::int64_t> bytes_held_back;  ///< By flow control.
  std::optional<std::int64_t> writes_stuck;     ///< In Raft, for a minute.
  std::optional<std::int64_t> leases_stuck;     ///< Requests that have waited 15 s for a lease.
  std::optional<std::int64_t> breakers_tripped;
  std::optional<std::int64_t> breaker_trips;  ///< Since the node's start, as is the next.
  /// Requests of this node that a replica anywhere has refused because it is unavailable.
  std::optional<std::int64_t> requests_refused;
  /// Of this node as a follower. The last three count from its start.
  std::optional<std::int64_t> snapshots_arriving;
  std::optional<std::int64_t> snapshots_waiting;
  std::optional<std::int64_t> stores_overloaded;
  std::optional<std::int64_t> commands_applied;
  std::optional<std::int64_t> snapshot_bytes;
  std::optional<std::int64_t> recovery_bytes;
  /// These can show trouble. Each prevents a yes only where it is read.
  std::optional<std::int64_t> leaders;
  std::optional<std::int64_t> epoch_leases;
  std::optional<std::int64_t> slow_disk_operations;  ///< Since the node's start.
  std::optional<std::int64_t> clock_offset_nanos;    ///< The mean to its peers, without its sign.
  std::optional<std::int64_t> files_open;
  std::optional<std::int64_t> files_max;
};

/// Says whether a gauge is also read from kv_node_status or kv_store_status, which serve behind a
/// load balancer.
enum class InStatus : std::uint8_t { no, node, store };

/// Describes one of CockroachDB's metrics that Faultline reads.
struct WantedGauge {
  std::string_view name;  ///< As in SQL. The metrics page has "_" for "." and "-".
  std::optional<std::int64_t> NodeVars::*field;
  InStatus status;
  /// Set if the rule for catching up needs it. Every release from this one on has it.
  std::optional<sql::ServerVersion> needed_since = {};
  /// Clients of all virtual clusters count. The state of the node is the system's to report.
  bool of_all_tenants = false;
};

/// Lists every gauge once. The page's filter and all statements are derived from it. Add new rows
/// at the end, because captures hold the status columns in this order.
inline constexpr auto kWantedGauges = std::to_array<WantedGauge>({
    {"replicas", &NodeVars::replicas, InStatus::no},
    {"leases.leader", &NodeVars::leader_leases, InStatus::no},
    {"liveness.livenodes", &NodeVars::live_nodes, InStatus::no},
    {"sql.query.started.count", &NodeVars::statements, InStatus::no, {}, true},
    {"sql.failure.count", &NodeVars::statements_failed, InStatus::no, {}, true},
    {"ranges.unavailable", &NodeVars::ranges_unavailable, InStatus::store, {{22, 1}}},
    {"ranges.underreplicated", &NodeVars::ranges_underreplicated, InStatus::store, {{22, 1}}},
    {"replicas.leaseholders", &NodeVars::leaseholders, InStatus::store, {{22, 1}}},
    {"raftlog.behind", &NodeVars::entries_behind, InStatus::store, {{22, 1}}},
    {"queue.raftsnapshot.pending", &NodeVars::snapshots_queued, InStatus::store, {{22, 1}}},
    {"raft.commandsapplied", &NodeVars::commands_applied, InStatus::store, {{22, 1}}},
    {"requests.slow.raft", &NodeVars::writes_stuck, InStatus::store, {{22, 1}}},
    {"requests.slow.lease", &NodeVars::leases_stuck, InStatus::store, {{22, 1}}},
    {"kv.replica_circuit_breaker.num_tripped_replicas",
     &NodeVars::breakers_tripped,
     InStatus::store,
     {{22, 1}}},
    {"kv.replica_circuit_breaker.num_tripped_events",
     &NodeVars::breaker_trips,
     InStatus::store,
     {{22, 1}}},
    {"admission.raft.paused_replicas", &NodeVars::followers_paused, InStatus::store, {{23, 1}}},
    {"admission.io.overload", &NodeVars::stores_overloaded, InStatus::store, {{23, 1}}},
    {"range.snapshots.recv-in-progress", &NodeVars::snapshots_arriving, InStatus::store, {{23, 1}}},
    {"range.snapshots.recv-queue", &NodeVars::snapshots_waiting, InStatus::store, {{23, 1}}},
    {"range.snapshots.rcvd-bytes", &NodeVars::snapshot_bytes, InStatus::store, {{23, 1}}},
    {"range.snapshots.recovery.rcvd-bytes", &NodeVars::recovery_bytes, InStatus::store, {{23, 1}}},
    {"raft.flows.state_snapshot", &NodeVars::followers_in_snapshot, InStatus::store, {{25, 1}}},
    {"raft.flows.state_probe", &NodeVars::followers_probed, InStatus::store, {{25, 1}}},
    {"kvflowcontrol.send_queue.bytes", &NodeVars::bytes_held_back, InStatus::node, {{24, 3}}},
    {"distsender.rpc.err.replicaunavailableerrtype",
     &NodeVars::requests_refused,
     InStatus::node,
     {{25, 4}},
     true},
    {"rpc.heartbeats.nominal", &NodeVars::connections_good, InStatus::node},
    {"rpc.heartbeats.initializing", &NodeVars::connections_bad, InStatus::node},
    {"rpc.connection.healthy", &NodeVars::connections_good, InStatus::node},
    {"rpc.connection.unhealthy", &NodeVars::connections_bad, InStatus::node},
    {"rpc.connection.unhealthy_nanos", &NodeVars::connections_bad_nanos, InStatus::node},
    {"ranges", &NodeVars::ranges, InStatus::store},
    {"replicas.leaders", &NodeVars::leaders, InStatus::store},
    {"leases.epoch", &NodeVars::epoch_leases, InStatus::store},
    {"storage.disk-slow", &NodeVars::slow_disk_operations, InStatus::store},
    {"clock-offset.meannanos", &NodeVars::clock_offset_nanos, InStatus::node},
    {"sys.fd.open", &NodeVars::files_open, InStatus::node},
    {"sys.fd.softlimit", &NodeVars::files_max, InStatus::node},
});

/// Returns the metrics that are read from a node's status, or else from a store's, in their order.
[[nodiscard]] std::vector<std::string_view> status_gauges(bool of_node);

/// Every release from this one on counts good and failed connections. v23.1 counts only good ones.
inline constexpr sql::ServerVersion kCountsConnectionsSince{23, 2};

/// Returns the names of the needed gauges that `release` has and `vars` lacks. A release that is
/// not known must have them all.
[[nodiscard]] std::vector<std::string_view> missing_gauges(
    const NodeVars& vars, const std::optional<sql::ServerVersion>& release);

/// Adds what the gauge `name` (as on the page or in SQL) says of one store or of the
/// node, if we need it; what is no count is left out.
void add_gauge(NodeVars& vars, std::string_view name, std::optional<StoreId> store,
               std::string_view value);

/// Whether VarsReader uses the lines of this metric.
[[nodiscard]] bool is_read_from_page(std::string_view name);

/// Takes a label. Its value is as on the page, with its escapes.
using OnLabel = std::function<void(std::string_view name, std::string_view value)>;
/// Reads what follows a metric's name in a line, and returns the value. Empty: it is malformed.
[[nodiscard]] std::optional<std::string_view> read_series(std::string_view rest,
                                                          const OnLabel& on_label);

/// Reads a page (1.2 MB in v25.4) piece by piece, without keeping it. Of most lines it looks at the
/// first letters only. One thread.
class VarsReader {
 public:
  VarsReader();
  ~VarsReader();
  VarsReader(const VarsReader&) = delete;
  VarsReader& operator=(const VarsReader&) = delete;

  /// A piece may end anywhere.
  void put(std::string_view text);
  /// Once. Fails with `upstream` on a page that has no node_id gauge, or with `too_large`.
  [[nodiscard]] Result<NodeVars> finish();

 private:
  struct Sums;
  void take_line(std::string_view line);

  std::string begun_;     ///< The line in which the last piece ended.
  std::string too_much_;  ///< The limit that the page has passed.
  NodeVars vars_;
  std::unique_ptr<Sums> sums_;
};

}  // namespace faultline::sources
