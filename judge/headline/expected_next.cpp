#include "judge/headline/expected_next.hpp"

#include <algorithm>
#include <utility>

#include "common/cluster/node_names.hpp"
#include "common/cluster/node_status.hpp"
#include "common/report/sentences.hpp"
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
    const auto name = node_name(lost.node_id);
    const auto add = [&](WallTime at, LineCode code, const std::string& text) {
      lines.push_back({at, code, Tone::none, text, {lost.node_id}});
    };
    const auto starts_at = *lost.dead_at - kTypicalHeadStart;
    if (starts_at > snapshot.at && lost.left == lost.replicas &&
        counts.to_come() > counts.in_doubt.value_or(0)) {
      add(starts_at, LineCode::copying, "Re-replication of " + name + " expected");
    }
    add(*lost.dead_at, LineCode::node_dead, name + " will be declared dead");
  }
  if (counts.done_at > snapshot.at) {
    const bool is_whole = counts.rebuilt + counts.to_come() == counts.total;
    lines.push_back({*counts.done_at, LineCode::rebuilt, Tone::none,
                     is_whole ? "Full replication expected" : "Re-replication will stall"});
  }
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
    const bool stays_down = std::ranges::any_of(snapshot.nodes, [&](const NodeView& node) {
      return std::ranges::contains(line.nodes, node.id) && node.status.gone && !node.status.ours;
    });
    // "Is connected again" would read as if that had happened.
    if (cuts_connections(last) || stays_down)
      line.sentence = "The " + std::string{row_of(last.kind).words.noun} + " ends";
    if (!ends_as_planned(last, snapshot)) {
      line.code = LineCode::fault_overdue;
      line.tone = Tone::risk;
      line.sentence = "Cannot tell when the " + report::describe(last) +
                      " ends: " + (last.reason.empty() ? "chaosd does not respond" : last.reason);
    }
    for (const auto& step : snapshot.outlook) {
      if (!std::ranges::contains(step.faults, last.id) || step.ranges_unavailable >= lost) continue;
      lost = step.ranges_unavailable;
      line.count = lost;
      line.sentence +=
          lost == 0 ? ", quorum expected"
                    : ", " + report::count(lost, "range", "ranges") + " still without quorum";
    }
    lines.push_back(std::move(line));
  }
  const auto& healing = snapshot.healing;
  if (const auto& rebuild = snapshot.judgement.rebuild; rebuild && rebuild->stays_down) {
    add_rebuilding(lines, snapshot);
  } else if (healing.state != HealingState::healed && healing.done_at > snapshot.at &&
             snapshot.reservations.empty()) {
    // That forecast expects a node to stay away, which a reserved one does not.
    lines.push_back(
        {*healing.done_at, LineCode::replicas_back, Tone::none, "All replicas expected"});
  }
  std::ranges::stable_sort(lines, {}, &StoryLine::at);
  return lines;
}

}  // namespace faultline::judge
