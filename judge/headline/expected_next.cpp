#include "judge/headline/expected_next.hpp"

#include <algorithm>
#include <utility>

#include "common/cluster/node_status.hpp"
#include "judge/headline/headline_words.hpp"
#include "judge/headline/situation.hpp"
#include "judge/words.hpp"

namespace faultline::judge {

namespace {

/// Adds for each node when its re-replication starts and when it is declared dead, and the end of
/// the copying once its rate has been measured.
void add_rebuilding(std::vector<StoryLine>& lines, const ClusterSnapshot& snapshot) {
  // The allocator counts from the store's last gossip, which is 6 to 19 s before liveness expires.
  constexpr milliseconds kTypicalHeadStart{12'000};
  if (!snapshot.healing.replacement) return;
  const Replacement& counts = *snapshot.healing.replacement;
  for (const auto& lost : counts.lost) {
    const auto* node = find_node(snapshot.nodes, lost.node_id);
    const bool is_dead = node != nullptr && node->status.code == NodeCode::dead;
    if (lost.back_at || lost.dead_at <= snapshot.at || is_dead) continue;
    const auto starts_at = *lost.dead_at - kTypicalHeadStart;
    if (starts_at > snapshot.at && lost.left == lost.replicas &&
        counts.to_come() > counts.in_doubt.value_or(0)) {
      lines.push_back({starts_at, LineCode::copying, Tone::none, "", {lost.node_id}});
    }
    lines.push_back({*lost.dead_at, LineCode::node_dead, Tone::none, "", {lost.node_id}});
  }
  if (counts.done_at > snapshot.at)
    lines.push_back({*counts.done_at, LineCode::rebuilt, Tone::none, ""});
}

}  // namespace

std::vector<StoryLine> expected_next(const ClusterSnapshot& snapshot) {
  std::vector<StoryLine> lines;
  auto open = open_faults(snapshot, {});
  std::ranges::stable_sort(open, {}, &FaultView::expires_at);
  auto lost = snapshot.ranges_unavailable.value_or(0);
  for (const auto& group : groups_of(open)) {
    const auto& last = *group.back();
    auto line = line_of(group, LineCode::fault_ended, last.expires_at, snapshot.nodes);
    if (!ends_as_planned(last, snapshot)) {
      line.code = LineCode::fault_overdue;
      line.tone = Tone::risk;
    }
    for (const auto& step : snapshot.outlook) {
      if (!std::ranges::contains(step.faults, last.id) || step.ranges_unavailable >= lost) continue;
      lost = step.ranges_unavailable;
      line.count = lost;
    }
    lines.push_back(std::move(line));
  }
  const auto& healing = snapshot.healing;
  if (const auto& rebuild = snapshot.judgement.rebuild; rebuild && rebuild->stays_down) {
    add_rebuilding(lines, snapshot);
  } else if (healing.state != HealingState::healed && healing.done_at > snapshot.at &&
             snapshot.reservations.empty()) {
    // That forecast expects a node to stay away, which a reserved one does not.
    lines.push_back({*healing.done_at, LineCode::replicas_back, Tone::none, ""});
  }
  for (auto& line : lines) line.sentence = expected_words(line, snapshot);
  std::ranges::stable_sort(lines, {}, &StoryLine::at);
  return lines;
}

}  // namespace faultline::judge
