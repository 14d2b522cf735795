#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string_view>
#include <vector>

#include "common/base/clock.hpp"
#include "common/cluster/snapshot.hpp"
#include "exporter/observe/readings/readings.hpp"

namespace faultline::observe {

/// Tracks what a node has applied and received as a follower. Only the growth of its counters shows
/// how busy the node is, and whether its snapshots make up for missed writes or move replicas.
struct FollowerProgress {
  ObserverTime counted_after;
  bool is_first = true;  ///< There was no earlier reading of this process.
  std::int64_t applied = 0;
  std::int64_t bytes = 0;           ///< The bytes of all snapshots received.
  std::int64_t recovery_bytes = 0;  ///< The bytes of snapshots for replicas that are behind.
  double applied_per_second = 0;
  bool recovers = false;  ///< `recovery_bytes` grew in the last reading.
  std::optional<ObserverTime> moved_at =
      {};  ///< When only `bytes` last grew, if that was recently.
};
using ProgressByFollower = std::map<NodeId, FollowerProgress>;

/// Returns the progress of each node in `present`, updated with the latest gauges. Pure.
[[nodiscard]] ProgressByFollower update_follower_progress(const ProgressByFollower& before,
                                                          const std::set<NodeId>& present,
                                                          const Readings& readings,
                                                          ObserverTime now);

/// Holds a leader's gauges about its followers. They are totals that name no follower, and they
/// include the learners of a rebalancing and the replicas on nodes that are down.
struct FollowerGauges {
  std::int64_t entries = 0;  ///< Excludes followers that have not yet answered this leader.
  std::int64_t snapshots = 0;
  std::int64_t probed = 0;
  std::int64_t paused = 0;
};

/// Holds the Raft gauges of one node in its role as a leader.
struct LeaderGauges {
  NodeId id;
  std::int64_t stores = 1;
  std::int64_t leases = 0;
  FollowerGauges followers;
};

/// Says how many bytes one leader has queued for all of its followers.
struct SendQueue {
  NodeId leader;
  std::int64_t stores = 1;
  std::int64_t bytes = 0;
  ObserverTime reported_at;
};

/// Holds what the Raft gauges of all nodes show. catch_up.cpp decides what that means.
struct RaftBacklog {
  std::vector<LeaderGauges> leaders;
  FollowerGauges sum;          ///< Excludes the learners whose snapshots are seen to arrive.
  std::set<NodeId> receivers;  ///< Nodes that receive a snapshot not known to be for a learner.
  std::set<NodeId> queueing;   ///< Nodes with queued snapshots, whose purpose is not known yet.
  std::set<NodeId> overloaded;
  std::vector<SendQueue> queues;       ///< Those that are not empty.
  std::vector<NodeId> unread;          ///< Nodes with some or all Raft gauges unknown.
  std::set<std::string_view> missing;  ///< Gauges that a node lacks although it reports others.
  bool has_every_node = true;          ///< False if some node has given no gauges at all.
  std::int64_t underreplicated = 0;
  bool has_flow_states = true;  ///< False if a release does not count followers by their state.
  bool uses_status = false;
  bool lacks_rates = false;   ///< Only the next reading can show how busy the nodes are.
  bool may_be_moves = false;  ///< Only the next reading can show what the snapshots are for.
  ObserverTime counted_after = ObserverTime::max();  ///< All gauges were updated after this time.
  ObserverTime reported_at = ObserverTime::max();    ///< When the oldest page or status was made.
};

/// Sums up the Raft gauges. `progress` is from the same readings; `nodes` gives versions. Pure.
[[nodiscard]] RaftBacklog measure_backlog(const std::vector<NodeView>& nodes,
                                          const std::set<NodeId>& present,
                                          const ProgressByFollower& progress,
                                          const Readings& readings, ObserverTime now);

}  // namespace faultline::observe
