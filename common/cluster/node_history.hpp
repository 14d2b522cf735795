#pragma once

#include <cstdint>
#include <map>
#include <optional>

#include "common/cluster/snapshot.hpp"

namespace faultline {

/// A period in which a node was stopped, paused or cut off, and so missed writes.
struct TimeAway {
  ObserverTime since;
  ObserverTime until;
  bool goes_on = false;
  /// False if the absence was so short that it explains a backlog but is no reason to expect one.
  bool needs_proof = false;
};

/// Holds what is remembered of one node's past. The functions below are pure, so the snapshots of a
/// recording give the same history as they did live.
struct NodeHistory {
  /// The highest values seen so far, because another gateway may still gossip the earlier process.
  std::optional<ClusterTime> started_at = {};
  std::optional<std::int64_t> epoch = {};
  /// The start time of the last read of gossip that suggested a restart.
  std::optional<SteadyTime> restart_suspected_at = {};
  /// The node's last absence; a restart counts as one. Code that sees the node caught up resets it.
  std::optional<TimeAway> away = {};

  /// The last states that were not unknown.
  ProcessState process = ProcessState::unknown;
  Liveness liveness = Liveness::unknown;
  std::optional<WallTime> stopped_at = {};  ///< When the node was last seen gone and not running.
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

/// Returns whether the start time or the liveness epoch has risen. A start raises the epoch, which
/// may be gossiped before the new start time. But other nodes also raise it when the record has
/// expired, so a higher epoch justifies doubt and never proves a restart.
[[nodiscard]] inline bool may_have_restarted(const NodeHistory& history,
                                             std::optional<ClusterTime> seen_start,
                                             std::optional<std::int64_t> seen_epoch) {
  return has_restarted(history.started_at, seen_start) ||
         (history.epoch && seen_epoch > history.epoch);
}

/// Returns `history` updated with the node as a snapshot taken at `now` shows it.
[[nodiscard]] NodeHistory follow_node(NodeHistory history, const NodeView& node, WallTime now);

/// Does the part of `follow_node` that needs only one row of gossip: the start time and the epoch.
[[nodiscard]] NodeHistory follow_start(NodeHistory history, std::optional<ClusterTime> seen_start,
                                       std::optional<std::int64_t> seen_epoch);

/// Returns true unless the node's status or process shows that it is stopped or paused.
[[nodiscard]] bool may_be_running(const NodeView& node);

}  // namespace faultline
