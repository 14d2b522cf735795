#include "common/judge/reconnection.hpp"

#include <algorithm>
#include <chrono>

#include "common/judge/node_status.hpp"
#include "common/judge/words.hpp"

namespace faultline::judge {

namespace {

bool is_one_of(NodeId node, const std::vector<NodeId>& nodes) {
  return std::ranges::find(nodes, node) != nodes.end();
}

/// Whether a fault that cuts connections is being undone, or was a moment ago.
bool a_cut_is_ending(const ClusterSnapshot& snapshot) {
  return std::ranges::any_of(snapshot.faults, [&](const FaultView& fault) {
    const bool has_ended =
        fault.ended_at && std::chrono::abs(snapshot.at - *fault.ended_at) < 2 * kTogether;
    return cuts_connections(fault) && (fault.state == FaultState::reverting || has_ended);
  });
}

NodeStatus status_without_cuts(NodeView node, const ClusterSnapshot& snapshot) {
  node.connectivity = {};
  return status_of(node, snapshot);
}

}  // namespace

void Reconnection::follow(ClusterSnapshot& snapshot, const Sides& sides) {
  if (!sides.empty()) {
    // Faults that end together are undone one after the other, with other sides between.
    if (sides != sides_ && !sides_.empty() && !ended_at_ && a_cut_is_ending(snapshot)) return;
    *this = {};
    sides_ = sides;
    seen_at_ = snapshot.at;
    return;
  }
  if (sides_.empty()) return;
  if (!ended_at_) {
    ended_at_ = snapshot.at;
    for (const auto& side : sides_) {
      if (!is_majority(side, snapshot)) cut_off_.insert(cut_off_.end(), side.begin(), side.end());
    }
    std::ranges::sort(cut_off_);
    awaited_ = cut_off_;
  }
  if (!goes_on(snapshot)) {
    *this = {};
    return;
  }
  for (auto& node : snapshot.nodes) {
    if (!is_one_of(node.id, cut_off_)) continue;
    if (is_back(node, snapshot.at)) std::erase(awaited_, node.id);
    if (is_one_of(node.id, awaited_)) {
      mark_cut_off(node);
    } else if (node.up == true) {
      node.status = status_without_cuts(node, snapshot);
    }
  }
}

bool Reconnection::goes_on(const ClusterSnapshot& snapshot) const {
  if (snapshot.at < seen_at_ || snapshot.at - seen_at_ >= kGaugesShowCutFor) return false;
  const auto side_of = [&](NodeId id) {
    return std::ranges::find_if(sides_, [&](const auto& side) { return is_one_of(id, side); });
  };
  const auto has_stopped = [&](const NodeView& node) {
    return side_of(node.id) != sides_.end() && !can_be_on_a_side(node);
  };
  const auto is_new = [&](const Cut& cut) {
    return !is_one_of(cut.a, cut_off_) && !is_one_of(cut.b, cut_off_);
  };
  const bool is_ending = a_cut_is_ending(snapshot);
  const auto is_trouble = [&](const FaultView& fault) {
    return is_open(fault.state) &&
           (fault.created_at > seen_at_ || (cuts_connections(fault) && !is_ending));
  };
  // Sides also vanish when the gauges that showed them cannot be read.
  const bool end_was_seen = snapshot.at != ended_at_ || is_ending || snapshot.connectivity.valid;
  return end_was_seen && std::ranges::none_of(snapshot.nodes, has_stopped) &&
         std::ranges::none_of(snapshot.connectivity.cuts, is_new) &&
         std::ranges::none_of(snapshot.faults, is_trouble);
}

/// It is live, and the probe's writes through it have succeeded since the end. Without the probe,
/// or if they go on failing for another reason, its gauges must show its connections.
bool Reconnection::is_back(const NodeView& node, WallTime now) const {
  constexpr std::chrono::seconds kWritesShowWithin{5};
  if (node.up != true) return false;
  const auto& writes = node.clients;
  if (writes.valid && writes.at >= ended_at_ && writes.rate > 0 && writes.errors == 0) return true;
  return node.status.code != NodeCode::cut_off &&
         (!writes.valid || now - *ended_at_ >= kWritesShowWithin);
}

void Reconnection::keep_known(ClusterSnapshot& snapshot, const Sample& sample) {
  auto& judgement = snapshot.judgement;
  auto& outcome = judgement.writes->front().with_quorum;
  if (!ended_at_) {
    const bool is_sure = judgement.partition && outcome == WriteOutcome::commits;
    if (is_sure && seen_at_ == snapshot.at) lost_ = judgement.ranges_without_quorum;
    return;
  }
  const auto& computed = snapshot.verdict.computed;
  const Count lost = sample.without_quorum || !computed.valid ? sample.without_quorum
                                                              : computed.ranges_unavailable;
  // A range that has regained its quorum needs a node that was cut off, so that must be live.
  const auto is_in_doubt = [&](const NodeView& node) {
    if (is_one_of(node.id, awaited_)) return lost != lost_ && !(lost_ && node.up.has_value());
    return node.status.unsure && node.status.code != NodeCode::decommissioned;
  };
  const bool is_no_worse = lost && (lost_ ? lost <= lost_ : sample.without_quorum.has_value());
  if (is_no_worse && sample.quorum != Quorum::suspected &&
      std::ranges::none_of(snapshot.nodes, is_in_doubt)) {
    outcome = WriteOutcome::commits;
    if (lost == lost_) judgement.ranges_without_quorum = lost;
  }
  if (outcome != WriteOutcome::commits) return;
  judgement.tables_with_quorum =
      awaited_.empty() ? Availability::available : Availability::one_side;
}

}  // namespace faultline::judge
