#pragma once

#include <map>
#include <optional>

#include "common/cluster/snapshot.hpp"

namespace faultline {

/// Holds what is remembered of one node's past. The functions below are pure, so the snapshots of a
/// recording give the same history as they did live.
struct NodeHistory {
  /// The latest seen so far, because another gateway may still gossip the earlier process.
  std::optional<ClusterTime> started_at = {};

  /// The last states that were not unknown.
  ProcessState process = ProcessState::unknown;
  Liveness liveness = Liveness::unknown;
  /// True if the same process has run, reachable and without a fault, since the node was last live.
  bool is_untouched = false;
};

using NodeHistories = std::map<NodeId, NodeHistory>;

/// Returns whether a node has restarted: both start times are known, and `seen_start` is later. All
/// code uses this one rule.
[[nodiscard]] inline bool has_restarted(std::optional<ClusterTime> known_start,
                                        std::optional<ClusterTime> seen_start) {
  return known_start && seen_start && *seen_start > *known_start;
}

/// Returns `history` updated with the node as the next snapshot shows it.
[[nodiscard]] NodeHistory follow_node(NodeHistory history, const NodeView& node);

/// Returns true unless the node's status or process shows that it is stopped or paused.
[[nodiscard]] bool may_be_running(const NodeView& node);

}  // namespace faultline
