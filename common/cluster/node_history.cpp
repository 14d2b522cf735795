#include "common/cluster/node_history.hpp"

#include <algorithm>

#include "common/cluster/membership.hpp"

namespace faultline {

NodeHistory follow_node(NodeHistory history, const NodeView& node) {
  if (node.process.state != ProcessState::unknown) history.process = node.process.state;
  if (node.liveness.state != Liveness::unknown) history.liveness = node.liveness.state;

  const auto& status = node.status;
  const bool only_expired =
      node.process.state == ProcessState::reachable && status.code != NodeCode::cut_off;
  const bool is_touched = status.ours || (status.gone && !only_expired);
  const bool ran_on = history.is_untouched && !has_restarted(history.started_at, node.started_at);
  history.is_untouched = !is_touched && (ran_on || status.code == NodeCode::live);
  history.started_at = std::max(history.started_at, node.started_at);
  return history;
}

bool may_be_running(const NodeView& node) {
  const auto code = node.status.code;
  const auto process = node.process.state;
  // A node that our fault has cut off stops being a member once its replicas are rebuilt.
  const bool counts = is_member(node) || (node.status.ours && process == ProcessState::reachable);
  return code != NodeCode::down && code != NodeCode::paused && code != NodeCode::restarting &&
         (code != NodeCode::dead || !has_exited(node.container.state)) && counts &&
         !is_silent(node.process);
}

}  // namespace faultline
