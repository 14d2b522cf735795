#include "judge/nodes/reconnection.hpp"

#include <algorithm>
#include <chrono>

#include "common/cluster/links.hpp"
#include "common/cluster/membership.hpp"
#include "common/cluster/node_history.hpp"
#include "common/cluster/node_status.hpp"
#include "judge/words.hpp"

namespace faultline::judge {

namespace {

/// Liveness and the stores' counts of ranges may show a node as away for this long after its
/// return.
constexpr milliseconds kRangeGaugesLag = 2 * timings::kGaugesCountedEvery;

bool is_one_of(NodeId node, const std::vector<NodeId>& nodes) {
  return std::ranges::find(nodes, node) != nodes.end();
}

/// Returns whether a fault that cuts connections is being undone, or was a moment ago.
bool a_cut_is_ending(const ClusterSnapshot& snapshot) {
  return std::ranges::any_of(snapshot.faults, [&](const FaultView& fault) {
    const bool has_ended =
        fault.ended_at && std::chrono::abs(snapshot.at - *fault.ended_at) < 2 * kTogether;
    return cuts_connections(fault) && (fault.state == FaultState::reverting || has_ended);
  });
}

/// Returns the status of a node that is seen to work, whatever its connections still count.
NodeStatus status_without_cuts(NodeView node, const ClusterSnapshot& snapshot) {
  node.connectivity = {};
  return status_of(node, snapshot);
}

}  // namespace

void Reconnection::follow(ClusterSnapshot& snapshot, const Sides& sides) {
  if (!sides.empty()) {
    // Faults that end together are undone one at a time. Ignore the sides that appear meanwhile.
    if (sides != cut_.sides && !cut_.sides.empty() && !cut_.ended_at && a_cut_is_ending(snapshot))
      return;
    cut_ = {};
    cut_.sides = sides;
    cut_.seen_at = snapshot.at;
    return;
  }
  if (cut_.sides.empty()) return;
  if (!cut_.ended_at) {
    cut_.ended_at = snapshot.at;
    for (const auto& side : cut_.sides) {
      if (!is_majority(side, snapshot))
        cut_.cut_off.insert(cut_.cut_off.end(), side.begin(), side.end());
    }
    std::ranges::sort(cut_.cut_off);
    cut_.awaited = cut_.cut_off;
  }
  if (!goes_on(snapshot)) {
    cut_ = {};
    return;
  }
  for (auto& node : snapshot.nodes) {
    if (!is_one_of(node.id, cut_.cut_off)) continue;
    // While liveness could not be read, a node that died long ago may have been put on a side.
    if (node.liveness.state == Liveness::dead && node.process.state != ProcessState::reachable) {
      std::erase(cut_.cut_off, node.id);
      std::erase(cut_.awaited, node.id);
      continue;
    }
    if (is_back(node, snapshot)) std::erase(cut_.awaited, node.id);
    if (is_one_of(node.id, cut_.awaited)) {
      mark_cut_off(node);
    } else if (node.up == true) {
      node.status = status_without_cuts(node, snapshot);
    }
  }
}

bool Reconnection::goes_on(const ClusterSnapshot& snapshot) const {
  if (snapshot.at < cut_.seen_at || !may_still_reconnect(cut_.seen_at, snapshot.at)) return false;
  const auto side_of = [&](NodeId id) {
    return std::ranges::find_if(cut_.sides, [&](const auto& side) { return is_one_of(id, side); });
  };
  const auto has_stopped = [&](const NodeView& node) {
    return side_of(node.id) != cut_.sides.end() && !may_be_running(node);
  };
  const auto is_new = [&](const Cut& cut) {
    return !is_one_of(cut.a, cut_.cut_off) && !is_one_of(cut.b, cut_.cut_off);
  };
  const bool is_ending = a_cut_is_ending(snapshot);
  const auto is_trouble = [&](const FaultView& fault) {
    return is_open(fault.state) &&
           (fault.created_at > cut_.seen_at || (cuts_connections(fault) && !is_ending));
  };
  // Sides also vanish when the gauges that showed them cannot be read.
  const bool end_was_seen =
      snapshot.at != cut_.ended_at || is_ending || snapshot.connectivity.valid;
  return end_was_seen && std::ranges::none_of(snapshot.nodes, has_stopped) &&
         std::ranges::none_of(possible_cuts(snapshot), is_new) &&
         std::ranges::none_of(snapshot.faults, is_trouble);
}

/// Returns whether the node is live and the probe's writes through it have succeeded since the cut
/// ended. Without the probe, or if they keep failing for another reason, its gauges must show its
/// connections.
bool Reconnection::is_back(const NodeView& node, const ClusterSnapshot& snapshot) const {
  constexpr std::chrono::seconds kWritesShowWithin{5};
  if (node.up != true) return false;
  const auto& writes = node.clients;
  if (writes.valid && writes.at >= cut_.ended_at && writes.rate > 0 && writes.errors == 0)
    return true;
  const auto failing =
      std::ranges::count_if(failing_links(snapshot.connectivity),
                            [&](const Cut& cut) { return cut.a == node.id || cut.b == node.id; });
  return node.status.code != NodeCode::cut_off && failing * 2 < snapshot.cluster.nodes_expected &&
         (!writes.valid || snapshot.at - *cut_.ended_at >= kWritesShowWithin);
}

void Reconnection::keep_known(ClusterSnapshot& snapshot, const Sample& sample,
                              const NodeHistories& histories) {
  auto& judgement = snapshot.judgement;
  auto& outcome = judgement.writes->front().with_quorum;
  auto& tables = judgement.tables_with_quorum;
  const auto& computed = snapshot.verdict.computed;
  if (cut_.ended_at) {
    const Count lost = sample.without_quorum || !computed.valid ? sample.without_quorum
                                                                : computed.ranges_unavailable;
    if (commits_after_cut(snapshot, sample, lost)) {
      outcome = WriteOutcome::commits;
      if (lost == cut_.lost) judgement.ranges_without_quorum = lost;
    }
    if (outcome == WriteOutcome::commits)
      tables = cut_.awaited.empty() ? Availability::available : Availability::one_side;
  } else if (judgement.partition && outcome == WriteOutcome::commits &&
             cut_.seen_at == snapshot.at) {
    cut_.lost = judgement.ranges_without_quorum;
  }
  if (tables == Availability::available) {
    certain_lost_ = judgement.ranges_without_quorum;
    certain_gone_ = nodes_out_of_reach(snapshot);
  }
  resumed_.clear();
  if (tables == Availability::unknown) resumed_ = back_from_stop(snapshot, sample, histories);
  if (resumed_.empty()) return;
  judgement.ranges_without_quorum = computed.ranges_unavailable;
  outcome = WriteOutcome::commits;
  tables = Availability::available;
}

bool Reconnection::commits_after_cut(const ClusterSnapshot& snapshot, const Sample& sample,
                                     Count lost) const {
  // A range can regain quorum only through a node that was cut off, so that node must be live.
  const auto is_in_doubt = [&](const NodeView& node) {
    if (is_one_of(node.id, cut_.awaited))
      return lost != cut_.lost && !(cut_.lost && node.up.has_value());
    return node.status.unsure && is_member(node);
  };
  const bool is_no_worse =
      lost && (cut_.lost ? lost <= cut_.lost : sample.without_quorum.has_value());
  return is_no_worse && sample.quorum != Quorum::suspected &&
         std::ranges::none_of(snapshot.nodes, is_in_doubt);
}

/// Returns the nodes that were stopped recently and are back, if nothing else is in doubt. The
/// range descriptors then decide which ranges have quorum.
std::vector<NodeId> Reconnection::back_from_stop(const ClusterSnapshot& snapshot,
                                                 const Sample& sample,
                                                 const NodeHistories& histories) const {
  const auto& computed = snapshot.verdict.computed;
  const Count lost = computed.ranges_unavailable;
  const bool agrees = sample.quorum == Quorum::settling || sample.without_quorum == lost;
  if (!agrees || !computed.valid || !lost || !certain_lost_ || lost > certain_lost_) return {};
  std::vector<NodeId> back;
  for (const auto& node : snapshot.nodes) {
    const auto& status = node.status;
    // A range can regain quorum only through a node that returned, so that node must be surely up.
    const bool is_explained = !is_member(node) || (certain_gone_.contains(node.id) &&
                                                   (status.gone || lost == certain_lost_));
    if ((status.gone || status.unsure) && !is_explained) return {};
    if (!status.gone && histories.at(node.id).stopped_at > snapshot.at - kRangeGaugesLag)
      back.push_back(node.id);
  }
  const auto only_stops = [](const FaultView& fault) {
    return !is_open(fault.state) || spares_node(fault.kind) ||
           row_of(fault.kind).effect == NodeEffect::stops;
  };
  const bool is_all = !snapshot.judgement.partition && possible_cuts(snapshot).empty() &&
                      std::ranges::all_of(snapshot.faults, only_stops);
  return is_all ? back : std::vector<NodeId>{};
}

}  // namespace faultline::judge
