#include "common/cluster/node_status.hpp"

#include <algorithm>

#include "common/cluster/explanations.hpp"
#include "common/cluster/links.hpp"
#include "common/cluster/membership.hpp"
#include "common/cluster/node_history.hpp"
#include "common/cluster/timings.hpp"

namespace faultline {

namespace {

bool has_fault(const NodeView& node, const ClusterSnapshot& snapshot, Share share, bool open) {
  return std::any_of(snapshot.faults.begin(), snapshot.faults.end(), [&](const FaultView& fault) {
    return row_of(fault.kind).share == share && is_on(fault, node) &&
           (!open || fault.state == FaultState::active);
  });
}

/// Returns whether the node is isolated by a fault, or cannot connect to most other nodes.
bool is_cut_off(const NodeView& node, const ClusterSnapshot& snapshot) {
  const auto lost = std::ranges::count(node.connectivity.peers, LinkState::cut, &PeerLink::state);
  return (lost > 0 && lost * 2 >= snapshot.cluster.nodes_expected) ||
         has_fault(node, snapshot, Share::isolation, true);
}

/// Returns whether the node's process is new. A node that was paused still has its old process.
bool has_just_started(const NodeView& node, const ClusterSnapshot& snapshot) {
  const auto& container = node.container;
  return container.state == ContainerState::running && container.since &&
         snapshot.at - *container.since < timings::kReturnTakesMax &&
         !has_fault(node, snapshot, Share::freeze, false);
}

/// Returns whether the current process has been live. The liveness record that the old process left
/// expires soon, so a record that expired later was renewed by the current process.
bool was_live_since_start(const NodeView& node, WallTime now) {
  const auto& liveness = node.liveness;
  const WallTime start = node.container.since.value_or(WallTime{});
  const auto expires_at = as_wall(liveness.expires_at);
  return (liveness.epoch && liveness.since > start) ||
         (expires_at > start + timings::kRecordHoldsMax && expires_at <= now);
}

NodeCode code_by_liveness(const NodeView& node) {
  switch (node.liveness.state) {
    case Liveness::dead: return NodeCode::dead;
    case Liveness::draining: return NodeCode::draining;
    case Liveness::decommissioning: return NodeCode::leaving;
    case Liveness::decommissioned: return NodeCode::decommissioned;
    case Liveness::unknown: return NodeCode::unknown;
    case Liveness::suspect: return is_live(node) ? NodeCode::back : NodeCode::suspect;
    case Liveness::live: return NodeCode::live;
  }
  return NodeCode::unknown;
}

NodeCode code_of(const NodeView& node, const ClusterSnapshot& snapshot) {
  const auto by_liveness = code_by_liveness(node);
  if (by_liveness == NodeCode::decommissioned) return by_liveness;
  // A node that is up although its container has ended was matched to the wrong container.
  const auto container = node.up == true ? ContainerState::unknown : node.container.state;
  if (container == ContainerState::paused) return NodeCode::paused;
  if (container == ContainerState::restarting) return NodeCode::restarting;
  if (has_exited(container)) return NodeCode::down;
  if (is_cut_off(node, snapshot)) return NodeCode::cut_off;
  if (node.up == true) return by_liveness;
  if (has_just_started(node, snapshot) && node.process.state != ProcessState::unknown &&
      !was_live_since_start(node, snapshot.at)) {
    return NodeCode::starting;
  }
  if (by_liveness == NodeCode::dead) return by_liveness;
  if (node.process.state == ProcessState::unresponsive) return NodeCode::silent;
  if (node.process.state == ProcessState::unreachable && node.up == false) return NodeCode::down;
  return by_liveness;
}

/// Returns when a node that is gone went. Its liveness record tells that even if it was before our
/// start, but only to within some seconds, so we prefer what we saw in those seconds.
std::optional<WallTime> time_of_loss(const NodeView& node, WallTime now) {
  const auto expires_at = as_wall(node.liveness.expires_at);
  if (!expires_at || node.liveness.epoch == 0) return std::nullopt;
  auto since = std::min(*expires_at, now);
  const auto consider = [&](bool has_ended, const std::optional<WallTime>& at) {
    if (has_ended && at >= *expires_at - timings::kRecordExpiredAfter) since = std::min(since, *at);
  };
  consider(node.process.state != ProcessState::reachable, node.process.since);
  consider(node.container.state != ContainerState::running, node.container.since);
  return since;
}

/// Returns the links that are cut. Those of an active fault count before the nodes notice them.
std::set<LinkPair> dividing_links(const ClusterSnapshot& snapshot) {
  std::set<LinkPair> cuts;
  for (const auto& fault : snapshot.faults) {
    if (fault.state == FaultState::active && ends_as_planned(fault, snapshot))
      cuts.merge(links_cut_by(fault, snapshot.nodes));
  }
  for (const auto& cut : real_cuts(snapshot)) cuts.emplace(cut.a, cut.b);
  return cuts;
}

}  // namespace

bool is_live(const NodeView& node) {
  const auto& liveness = node.liveness;
  return liveness.state == Liveness::live ||
         (liveness.state == Liveness::suspect && liveness.next_state == Liveness::live);
}

bool is_gone(const NodeView& node, bool is_settling) {
  const auto by_liveness = code_by_liveness(node);
  const bool given_up = by_liveness == NodeCode::suspect || by_liveness == NodeCode::dead;
  return node.up == false || (!node.up && given_up && !is_settling);
}

bool is_on(const FaultView& fault, const NodeView& node) {
  if (spares_node(fault.kind)) return false;
  return fault.node_id ? fault.node_id == node.id : fault.target == node.container.name;
}

bool may_hinder(const FaultView& fault, const NodeView& node, std::optional<bool> writes_succeed) {
  constexpr milliseconds kLivenessShows = timings::kRecordExpiredAfter + milliseconds{1'000};
  const NodeEffect effect = row_of(fault.kind).effect;
  if (!is_open(fault.state) || !is_on(fault, node)) return false;
  if (effect == NodeEffect::stops || effect == NodeEffect::cuts) return false;  // Those show.
  if (effect == NodeEffect::stalls) return true;
  return !writes_succeed.value_or(effect != NodeEffect::drops &&
                                  fault.expires_at - fault.created_at >= kLivenessShows);
}

bool ends_as_planned(const FaultView& fault, const ClusterSnapshot& snapshot) {
  const bool silent = std::ranges::any_of(snapshot.sources, [](const SourceHealth& source) {
    return source.name == "containers" && (!source.ok || source.stale);
  });
  return !silent && !fault.overdue && fault.state != FaultState::revert_failed;
}

NodeStatus status_of(const NodeView& node, const ClusterSnapshot& snapshot) {
  NodeStatus status;
  status.code = code_of(node, snapshot);
  status.gone = is_gone(node, snapshot.verdict.state == VerdictState::settling);
  if (status.gone) status.gone_since = time_of_loss(node, snapshot.at);
  status.unsure = !status.gone && (!node.up || status.code == NodeCode::cut_off);
  const auto is_on_it = [&](const FaultView& fault) { return is_on(fault, node); };
  if (std::ranges::none_of(snapshot.faults, is_on_it)) return status;
  auto judged = node;
  judged.status = status;
  status.ours = std::ranges::any_of(snapshot.faults, [&](const FaultView& fault) {
    return accounts_for(fault, judged, snapshot);
  });
  return status;
}

void set_statuses(ClusterSnapshot& snapshot) {
  for (auto& node : snapshot.nodes) node.status = status_of(node, snapshot);
  const auto sides = sides_of(snapshot);
  for (const auto& side : sides) {
    // The others are cut off from the largest side, even if nodes that are down leave it too small.
    if (side.size() > sides[1].size()) continue;
    for (auto& node : snapshot.nodes) {
      if (!std::ranges::contains(side, node.id)) continue;
      node.status.code = NodeCode::cut_off;
      node.status.unsure = !node.status.gone;
    }
  }
}

bool is_majority(const std::vector<NodeId>& side, const ClusterSnapshot& snapshot) {
  return std::ssize(side) * 2 > std::ranges::count_if(snapshot.nodes, is_member);
}

Sides sides_of(const ClusterSnapshot& snapshot) {
  const auto cuts = dividing_links(snapshot);
  if (cuts.empty()) return {};
  Sides sides;
  for (const auto& node : snapshot.nodes) {
    if (!may_be_running(node)) continue;
    const auto reaches = [&](NodeId other) { return !cuts.contains(std::minmax(node.id, other)); };
    std::vector<NodeId>* own = nullptr;
    for (auto& side : sides) {
      const auto reached = std::ranges::count_if(side, reaches);
      if (reached == 0) continue;
      if (own != nullptr || reached < std::ssize(side)) return {};
      own = &side;
    }
    (own != nullptr ? *own : sides.emplace_back()).push_back(node.id);
  }
  std::ranges::stable_sort(sides, [](const auto& a, const auto& b) { return a.size() > b.size(); });
  return sides.size() < 2 ? Sides{} : sides;
}

std::set<NodeId> nodes_out_of_reach(const ClusterSnapshot& snapshot) {
  return ids_where<std::set>(snapshot.nodes, [](const NodeView& node) {
    return node.status.gone || node.status.code == NodeCode::cut_off;
  });
}

std::set<NodeId> reserved_nodes(const ClusterSnapshot& snapshot) {
  std::set<NodeId> nodes;
  for (const auto& one : snapshot.reservations) nodes.insert(one.nodes.begin(), one.nodes.end());
  return nodes;
}

}  // namespace faultline
