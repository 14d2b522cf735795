#include "cli/maintenance/steady_yes.hpp"

#include <algorithm>
#include <chrono>
#include <optional>
#include <utility>

#include "cli/client/node_choice.hpp"
#include "cli/view/words.hpp"
#include "common/base/printable.hpp"
#include "common/base/text.hpp"
#include "common/cluster/timings.hpp"

namespace faultline::cli {

namespace {

constexpr milliseconds kAskEvery{1'000};
/// A yes waits until the nodes have renewed their liveness records, which they do within this time.
constexpr milliseconds kConfirmingTakes = timings::kRecordHoldsMax;
constexpr milliseconds kRepeatAfter{30'000};

/// Returns whether a new node could satisfy the choice. An ambiguous or empty choice stays wrong.
bool names_missing_node(const ClusterSnapshot& state, const std::vector<std::string>& names,
                        const std::vector<std::string>& locality) {
  if (!check_no_urls(names)) return false;
  const auto named = named_nodes(state);
  for (const auto& name : names) {
    if (const auto found = find_named(named, name); !found)
      return found.error().code == ErrorCode::not_found;
  }
  return !locality.empty();
}

/// Returns whether nodes are evidently missing: there are too few for three replicas, gossip has
/// not described a node yet, or chaosd has a target without a node.
bool lacks_nodes(const ClusterSnapshot& state) {
  constexpr std::size_t kUsualReplicas = 3;
  return state.nodes.size() < kUsualReplicas ||
         std::ranges::any_of(
             state.nodes,
             [](const NodeView& node) { return node.up != false && node.address.empty(); }) ||
         std::ranges::any_of(state.targets,
                             [](const TargetView& target) { return !target.node_id; });
}

}  // namespace

milliseconds StableYesWait::waited(SteadyTime now) const {
  return std::chrono::floor<milliseconds>(now - began_);
}

bool StableYesWait::is_decisive(SteadyTime asked) const {
  // The evidence for an answer dates from between the question and the answer.
  return stable_.count() == 0 || (yes_since_ && asked - *yes_since_ >= stable_);
}

milliseconds StableYesWait::patience(SteadyTime now) const {
  // A limit that is too short for any evidence still gets one whole question.
  if (!answer_) return milliseconds::max();
  return std::max(limit_ - waited(now), yes_since_ ? kConfirmingTakes : kAskEvery);
}

milliseconds StableYesWait::pause(SteadyTime now) const {
  auto pause = std::min(kAskEvery, limit_ - waited(now));
  if (yes_since_) {
    pause = std::min(pause, stable_ - std::chrono::floor<milliseconds>(now - *yes_since_));
  }
  return std::max(pause, milliseconds{0});
}

void StableYesWait::end_at_limit(SteadyTime asked) {
  is_over_ = true;
  const auto limit = "Waited " + duration_text(limit_);
  if (!yes_since_) {
    const auto& note = answer_->note;
    answer_->note = limit + (note.empty() ? "" : "; " + note);
    return;
  }
  const auto held = std::chrono::floor<milliseconds>(std::max(asked, *yes_since_) - *yes_since_);
  answer_->answer = YesNo::cannot_tell;
  answer_->reason =
      "it has been safe for only " + duration_text(held) + " of " + duration_text(stable_);
  answer_->wait_for = limit_ > stable_ ? "Ask again with a longer --wait"
                                       : "Ask again with a --wait that is longer than --stable";
  answer_->note = limit;
}

std::string StableYesWait::hear(CanIAnswer answer, SteadyTime asked, SteadyTime now) {
  const bool is_late = waited(now) >= limit_;
  const auto word = answer.answer;
  // The limit has cut this question short, so the previous answer says more.
  const bool is_cut = is_late && word == YesNo::cannot_tell && answer_ && answer.pending;
  if (!is_cut) {
    answer_ = std::move(answer);
    yes_since_ = word == YesNo::yes ? std::optional{yes_since_.value_or(now)} : std::nullopt;
    is_over_ = yes_since_ && is_decisive(asked);
  }
  const bool is_useless = answer_->waiting_is_useless;
  useless_since_ = is_useless ? std::optional{useless_since_.value_or(now)} : std::nullopt;
  if (is_useless && now - *useless_since_ >= kRefusalIsSureAfter) {
    is_over_ = true;
    add_item(answer_->note, ". ", "Waiting longer does not help");
  }
  // The yes has lasted long enough only during this question, so one more question decides.
  const bool needs_one_more = !is_cut && yes_since_ && is_decisive(now);
  if (is_late && !is_over_ && !needs_one_more) end_at_limit(asked);
  if (is_over_) return "";

  const auto line =
      yes_since_
          ? "Yes for now; waiting until it has been safe for " + duration_text(stable_)
          : "Waiting: " + printable(answer_->reason) + (is_useless ? ". " + answer_->wait_for : "");
  if (std::exchange(said_, line) == line && now - said_at_ < kRepeatAfter) return "";
  said_at_ = now;
  return "[" + duration_text(waited(now)) + "] " + line + ".";
}

bool may_still_join(const ClusterSnapshot& state, const std::vector<std::string>& names,
                    const std::vector<std::string>& locality, milliseconds wait) {
  constexpr milliseconds kSlowStart{300'000};
  constexpr milliseconds kUsualStart{20'000};
  if (!names_missing_node(state, names, locality)) return false;
  if (state.nodes.empty()) return true;
  const bool is_incomplete = lacks_nodes(state);
  if (!is_incomplete && state.targets.size() >= state.nodes.size()) return false;
  // Where nothing seems to be missing, a mistyped name is refused before the wait is over.
  const auto patience = is_incomplete ? kSlowStart : std::min(kUsualStart, wait / 2);
  // The nodes' clocks may be ahead of the exporter's.
  const auto is_recent = [&](std::optional<WallTime> start) {
    return start > state.at - patience && start < state.at + patience;
  };
  return std::ranges::any_of(
             state.nodes,
             [&](const NodeView& node) { return is_recent(as_wall(node.started_at)); }) ||
         std::ranges::any_of(state.targets, [&](const TargetView& target) {
           return !target.node_id && is_recent(target.state_since);
         });
}

}  // namespace faultline::cli
