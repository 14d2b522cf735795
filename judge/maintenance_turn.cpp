#include "judge/maintenance_turn.hpp"

#include <algorithm>
#include <string>

#include "common/cluster/node_history.hpp"
#include "common/report/sentences.hpp"

namespace faultline::judge {

namespace {

/// Records when the node went down, came back and caught up. A short restart may show only in the
/// node's start time, which may arrive after the node is back.
void time_turn(MaintenanceTurn& turn, const NodeView& node, const ClusterSnapshot& snapshot) {
  auto& shown = turn.shown;
  if (node.status.gone) {
    shown.down_at = shown.down_at.value_or(snapshot.at);
    shown.back_at = shown.caught_up_at = std::nullopt;
    return;
  }
  if (node.up != true || (!shown.down_at && !turn.restart_seen_at)) return;
  shown.back_at = shown.back_at.value_or(snapshot.at);
  const auto& catch_up = snapshot.healing.catch_up;
  const bool may_be_meant = catch_up.is_awaited() && catch_up.nodes.empty();
  if (is_catching_up(node, snapshot) || may_be_meant || node.status.unsure) {
    shown.caught_up_at.reset();
  } else if (turn.restart_seen_at) {
    shown.caught_up_at = shown.caught_up_at.value_or(snapshot.at);
  } else {
    shown.down_at = shown.back_at = std::nullopt;  // The node was only paused or cut off.
  }
}

NodeStage stage_of_turn(const MaintenanceTurn& turn, bool is_behind) {
  const auto& shown = turn.shown;
  if (shown.caught_up_at) return NodeStage::restarted;
  if (shown.back_at) return NodeStage::catching_up;
  if (shown.down_at) return NodeStage::down;
  if (turn.restart_seen_at && !shown.began_at)
    return is_behind ? NodeStage::catching_up : NodeStage::restarted;
  if (turn.claim == TurnClaim::reserved) return NodeStage::reserved;
  return turn.claim == TurnClaim::waits ? NodeStage::waiting : NodeStage::none;
}

std::string text_of_turn(const MaintenanceTurn& turn) {
  const auto& shown = turn.shown;
  std::string times;
  const auto add = [&](std::optional<WallTime> from, std::optional<WallTime> to, const char* what) {
    if (!from || !to || from == to || turn.has_gap) return;
    times += (times.empty() ? ": " : ", ") + report::duration(*to - *from) + what;
  };
  add(shown.down_at, shown.back_at, " down");
  add(shown.back_at, shown.caught_up_at, " catching up");
  if (shown.stage == NodeStage::none) return "not restarted";
  if (shown.stage == NodeStage::catching_up) return "catching up";
  return std::string{to_string(shown.stage)} + times;
}

}  // namespace

bool is_catching_up(const NodeView& node, const ClusterSnapshot& snapshot) {
  return !node.status.gone && std::ranges::count(snapshot.healing.catch_up.nodes, node.id) > 0;
}

MaintenanceTurn follow_turn(MaintenanceTurn turn, const NodeView& node,
                            const ClusterSnapshot& snapshot) {
  if (!turn.restart_seen_at && has_restarted(turn.old_start, node.started_at))
    turn.restart_seen_at = snapshot.at;
  // A node may stop again while it is reserved. Later trouble is not part of the maintenance.
  if (turn.shown.began_at && (!turn.shown.caught_up_at || turn.claim == TurnClaim::reserved))
    time_turn(turn, node, snapshot);
  turn.shown.stage = stage_of_turn(turn, is_catching_up(node, snapshot));
  turn.shown.text = text_of_turn(turn);
  return turn;
}

}  // namespace faultline::judge
