#pragma once

#include <cstdint>
#include <optional>

#include "common/cluster/snapshot.hpp"

namespace faultline::judge {

/// Why a node is part of a maintenance now, from the weakest reason to the strongest. `left`: its
/// run is silent. `let_go`: by a gate that only warns.
enum class TurnClaim : std::uint8_t { none, left, waits, let_go, reserved };

/// What is remembered of one node's restart.
struct MaintenanceTurn {
  MaintenanceNode shown;
  WallTime old_start;  ///< A later start is its restart.
  TurnClaim claim = TurnClaim::none;
  std::optional<WallTime> restart_seen_at = {};
  bool has_gap = false;  ///< A part of it was not seen, so it has no durations.
};

/// The node is up, and not known to have the writes that it missed.
[[nodiscard]] bool is_catching_up(const NodeView& node, const ClusterSnapshot& snapshot);

/// The turn after `snapshot` has shown its node like this. Pure.
[[nodiscard]] MaintenanceTurn follow_turn(MaintenanceTurn turn, const NodeView& node,
                                          const ClusterSnapshot& snapshot);

}  // namespace faultline::judge
