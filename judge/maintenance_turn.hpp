#pragma once

#include <cstdint>
#include <optional>

#include "common/cluster/snapshot.hpp"

namespace faultline::judge {

/// Says why a node is part of a maintenance now, from the weakest reason to the strongest. `left`
/// means that its run is silent, and `let_go` that a gate that only warns has let its pod stop.
enum class TurnClaim : std::uint8_t { none, left, waits, let_go, reserved };

/// Holds what is known of one node's restart.
struct MaintenanceTurn {
  MaintenanceNode shown;
  WallTime old_start;  ///< A start time later than this means that the node has restarted.
  TurnClaim claim = TurnClaim::none;
  std::optional<WallTime> restart_seen_at = {};
  bool has_gap = false;  ///< Part of the turn was not seen, so it has no durations.
};

/// Returns whether the node is up, but not yet known to have the writes that it missed.
[[nodiscard]] bool is_catching_up(const NodeView& node, const ClusterSnapshot& snapshot);

/// Returns `turn`, updated with the state of `node` in `snapshot`. Pure.
[[nodiscard]] MaintenanceTurn follow_turn(MaintenanceTurn turn, const NodeView& node,
                                          const ClusterSnapshot& snapshot);

}  // namespace faultline::judge
