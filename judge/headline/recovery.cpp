#include "judge/headline/recovery.hpp"

#include <algorithm>

#include "common/cluster/membership.hpp"

namespace faultline::judge {

std::vector<NodeId> Recovery::next(const ClusterSnapshot& snapshot, const Headline& shown,
                                   const Reconnection& reconnection, bool is_quorum_lost) {
  bool is_any_away = false;
  for (const auto& node : snapshot.nodes) {
    const auto code = node.status.code;
    // A process that has just been started may refuse connections for a moment.
    const bool is_starting =
        code == NodeCode::starting || (code == NodeCode::down && rejoining_.contains(node.id) &&
                                       node.container.state == ContainerState::running);
    const bool returns = is_starting || code == NodeCode::back || code == NodeCode::live ||
                         std::ranges::count(reconnection.nodes(), node.id) > 0;
    // Healthy nodes are suspect while the liveness range recovers.
    const bool is_lost = node.status.gone && code != NodeCode::suspect;
    if (returns && away_.erase(node.id) > 0) {
      rejoining_.insert(node.id);
      since_ = snapshot.at;
      follows_outage_ = shown.code >= HeadlineCode::quorum_suspected;
    } else if (!returns && (is_lost || code == NodeCode::cut_off)) {
      if (away_.insert(node.id).second) follows_outage_ = has_ended_outage_ = false;
      rejoining_.erase(node.id);
    }
    is_any_away = is_any_away || (is_member(node) && away_.contains(node.id));
  }
  if (is_over(snapshot, shown)) rejoining_.clear();
  has_ended_outage_ =
      !rejoining_.empty() && (has_ended_outage_ || (follows_outage_ && !is_quorum_lost));
  if (is_any_away && !has_ended_outage_) return {};
  return {rejoining_.begin(), rejoining_.end()};
}

bool Recovery::is_over(const ClusterSnapshot& snapshot, const Headline& shown) const {
  constexpr milliseconds kRecoveryMax{30'000};
  const auto is_new = [&](const FaultView& fault) { return fault.created_at > since_; };
  if (std::chrono::abs(snapshot.at - since_) > kRecoveryMax ||
      std::ranges::any_of(snapshot.faults, is_new))
    return true;
  // The fault that has caused the loss stays open until its node is live.
  if (shown.code == HeadlineCode::fault_open)
    return std::ranges::count(snapshot.faults, FaultState::active, &FaultView::state) > 0;
  // The cluster serves without some other node.
  if (shown.code == HeadlineCode::node_down && !shown.unsure && shown.tone != Tone::hurt)
    return std::ranges::none_of(shown.nodes, [&](NodeId id) { return rejoining_.contains(id); });
  return shown.code < HeadlineCode::not_known || shown.code == HeadlineCode::stale_reads;
}

}  // namespace faultline::judge
