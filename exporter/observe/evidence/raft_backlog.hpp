#pragma once

#include <map>
#include <optional>
#include <set>
#include <string_view>
#include <vector>

#include "exporter/observe/nodes/nodes.hpp"

namespace faultline::observe {

/// Tracks what a node has applied and received as a follower. Only the growth of its counters shows
/// how busy the node is, and whether its snapshots make up for missed writes or move replicas.
struct FollowerProgress {
  ObserverTime counted_after;
  std::int64_t applied = 0;
  std::int64_t bytes = 0;           ///< The bytes of all snapshots received.
  std::int64_t recovery_bytes = 0;  ///< The bytes of snapshots for replicas that are behind.
  double applied_per_second = 0;
  bool recovers = false;                      ///< `recovery_bytes` grew in the last reading.
  std::optional<ObserverTime> moved_at = {};  ///< When only `bytes` last grew, if just now.
};
using ProgressByFollower = std::map<NodeId, FollowerProgress>;

/// Holds the sums of the Raft gauges. A leader's gauges name no follower, and they include the
/// learners of a rebalancing and the replicas on nodes that are down.
struct RaftBacklog {
  std::int64_t entries = 0;    ///< Leaves out followers that have not yet answered their leader.
  std::int64_t snapshots = 0;  ///< This and the next leave out learners whose snapshots arrive.
  std::int64_t probed = 0;
  std::int64_t paused = 0;
  std::int64_t stores = 0;
  std::int64_t leases = 0;
  std::int64_t underreplicated = 0;
  std::vector<NodeId> holding = {};    ///< Leaders that hold a whole stream's bytes back.
  std::vector<NodeId> receivers = {};  ///< Nodes that receive a snapshot not known to be a move.
  std::vector<NodeId> waiting = {};    ///< Nodes with queued snapshots, of unknown purpose.
  std::vector<NodeId> overloaded = {};
  std::vector<NodeId> unread = {};          ///< Nodes with some or all Raft gauges unknown.
  std::set<std::string_view> missing = {};  ///< Gauges that a node lacks although it has others.
  bool has_flow_states = true;  ///< False if a release does not count followers by their state.
  bool uses_status = false;
  ObserverTime counted_after = ObserverTime::max();  ///< All gauges were updated after this time.
};

/// A leader has this many regular flow tokens for each store. From v25.1, it queues writes for a
/// store whose tokens are used up (cockroach#133860). Imports and index builds are paced that way,
/// so short queues are normal. Long ones are flushed at once if a quorum needs them (#154864).
inline constexpr std::int64_t kStreamBytes = std::int64_t{16} << 20U;

/// Sums up the Raft gauges of the nodes in `present`, and updates their `progress`.
[[nodiscard]] RaftBacklog measure_backlog(const Nodes& nodes, const std::set<NodeId>& present,
                                          ProgressByFollower& progress, const Readings& readings,
                                          ObserverTime now);

}  // namespace faultline::observe
