#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string_view>
#include <vector>

#include "common/cluster/snapshot.hpp"
#include "exporter/observe/readings.hpp"

namespace faultline::observe {

/// What a node has taken in as a follower. Only the growth of its counters shows how busy it is,
/// and whether its snapshots make up for missed writes or move replicas.
struct FollowerProgress {
  WallTime counted_after;
  bool is_first = true;  ///< There was no earlier reading of this process.
  std::int64_t applied = 0;
  std::int64_t bytes = 0;           ///< Of all snapshots.
  std::int64_t recovery_bytes = 0;  ///< Of those for replicas that are behind.
  double applied_per_second = 0;
  bool recovers = false;                  ///< `recovery_bytes` grew in the last reading.
  std::optional<WallTime> moved_at = {};  ///< When only `bytes` grew, if that was lately.
};
using ProgressByFollower = std::map<NodeId, FollowerProgress>;

/// `present`: the nodes whose gauges count. Pure.
[[nodiscard]] ProgressByFollower update_follower_progress(const ProgressByFollower& before,
                                                          const std::set<NodeId>& present,
                                                          const Readings& readings, WallTime now);

/// A leader counts for all its followers together, and names none. That includes the learners of a
/// rebalancing and the replicas on nodes that are down.
struct FollowerGauges {
  std::int64_t entries = 0;  ///< Without followers that have not yet answered this leader.
  std::int64_t snapshots = 0;
  std::int64_t probed = 0;
  std::int64_t paused = 0;
};

struct LeaderGauges {
  NodeId id;
  std::int64_t stores = 1;
  std::int64_t leases = 0;
  FollowerGauges followers;
};

/// What the Raft gauges show. catch_up.cpp decides what that means.
struct RaftBacklog {
  std::vector<LeaderGauges> leaders;
  FollowerGauges sum;           ///< Without the learners whose snapshots are seen to arrive.
  std::int64_t held_bytes = 0;  ///< In the leaders' send queues.
  std::set<NodeId> receivers;   ///< Of a snapshot that is not known to be for a learner.
  std::set<NodeId> queueing;    ///< Snapshots wait there, and have no bytes yet to tell them by.
  std::set<NodeId> overloaded;
  std::vector<NodeId> unread;          ///< Nodes of which some or all Raft gauges are not known.
  std::set<std::string_view> missing;  ///< The gauges that are absent beside others of a node.
  bool has_flow_states = true;  ///< False: a release that does not count followers by their state.
  bool uses_status = false;
  bool lacks_rates = false;   ///< Only the next reading can show how busy the nodes are.
  bool may_be_moves = false;  ///< Only the next reading can show what the snapshots are for.
  WallTime counted_after = WallTime::max();  ///< Of the oldest gauges.
};

/// `progress` are of the same readings, and `nodes` tell the releases. Pure.
[[nodiscard]] RaftBacklog measure_backlog(const std::vector<NodeView>& nodes,
                                          const std::set<NodeId>& present,
                                          const ProgressByFollower& progress,
                                          const Readings& readings, WallTime now);

}  // namespace faultline::observe
