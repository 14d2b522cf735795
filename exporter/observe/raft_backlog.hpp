#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <vector>

#include "exporter/observe/quorum.hpp"
#include "exporter/observe/readings.hpp"

namespace faultline::observe {

/// What followers lack, by the Raft gauges. A leader counts for all its followers together, and
/// that includes the learners of a rebalancing and the replicas on nodes that are down.
struct RaftBacklog {
  std::optional<std::int64_t> snapshots;  ///< Without those for learners.
  std::optional<std::int64_t> entries;    ///< Empty also while replicas are down.
  std::int64_t stalled = 0;               ///< Followers that are probed or paused.
  /// Leaders that count more than load and rebalancing explain.
  std::set<NodeId> reported_by;
  std::set<NodeId> receivers;   ///< Of a snapshot for a replica that they have already.
  std::vector<NodeId> unread;   ///< Nodes whose Raft gauges are not known.
  bool is_masked = false;       ///< It is large, and replicas that are down may explain that.
  bool has_flow_states = true;  ///< False: a release that does not count followers by their state.
  bool uses_status = false;
  WallTime counted_after = WallTime::max();  ///< Of the oldest gauges.
};

/// `present`: the nodes whose gauges count. `any_down`: some replicas are elsewhere. Pure.
[[nodiscard]] RaftBacklog measure_backlog(const std::set<NodeId>& present, bool any_down,
                                          const Readings& readings, const StoreOwners& owners,
                                          WallTime now);

}  // namespace faultline::observe
