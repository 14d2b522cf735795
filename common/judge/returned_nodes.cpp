#include "common/judge/returned_nodes.hpp"

#include <algorithm>

#include "common/judge/node_status.hpp"
#include "common/judge/partition.hpp"

namespace faultline::judge {

void ReturnedNodes::follow(const ClusterSnapshot& snapshot) {
  std::erase_if(stopped_at_, [&](const auto& one) {
    return snapshot.at < one.second || snapshot.at - one.second >= kGaugesShowCutFor;
  });
  for (const auto& node : snapshot.nodes) {
    const bool is_stopped = !can_be_on_a_side(node) || node.status.code == NodeCode::starting;
    if (node.status.gone && is_stopped) stopped_at_[node.id] = snapshot.at;
  }
  if (snapshot.judgement.tables_with_quorum == Availability::available) {
    lost_ = snapshot.judgement.ranges_without_quorum;
    gone_ = nodes_out_of_reach(snapshot);
  }
}

bool ReturnedNodes::has_no_new_trouble(const ClusterSnapshot& snapshot) const {
  const auto& computed = snapshot.verdict.computed;
  const Count lost = computed.ranges_unavailable;
  if (!computed.valid || !lost || !lost_ || lost > lost_) return false;
  const auto is_explained = [&](const NodeView& node) {
    const auto& status = node.status;
    if (status.code == NodeCode::decommissioned || !(status.gone || status.unsure)) return true;
    // A range that has regained its quorum needs a node that returned, so that must be sure.
    return gone_.contains(node.id) && (status.gone || lost == lost_);
  };
  const auto is_old = [&](const Cut& cut) {
    return stopped_at_.contains(cut.a) || stopped_at_.contains(cut.b);
  };
  const auto only_stops = [](const FaultView& fault) {
    return !is_open(fault.state) || stops_node(fault.kind) || fault.kind == FaultKind::restart;
  };
  return !snapshot.judgement.partition && std::ranges::all_of(snapshot.nodes, is_explained) &&
         std::ranges::all_of(snapshot.connectivity.cuts, is_old) &&
         std::ranges::all_of(snapshot.faults, only_stops);
}

void ReturnedNodes::keep_known(ClusterSnapshot& snapshot, const Sample& sample) {
  follow(snapshot);
  returned_.clear();
  auto& judgement = snapshot.judgement;
  const Count lost = snapshot.verdict.computed.ranges_unavailable;
  const bool agrees = sample.quorum == Quorum::settling || sample.without_quorum == lost;
  if (judgement.tables_with_quorum != Availability::unknown || !agrees ||
      !has_no_new_trouble(snapshot)) {
    return;
  }
  for (const auto& node : snapshot.nodes) {
    if (stopped_at_.contains(node.id) && !node.status.gone) returned_.push_back(node.id);
  }
  if (returned_.empty()) return;
  judgement.ranges_without_quorum = lost;
  judgement.writes->front().with_quorum = WriteOutcome::commits;
  judgement.tables_with_quorum = Availability::available;
}

}  // namespace faultline::judge
