#include "chaosd/lifecycle/outcome.hpp"

#include <algorithm>
#include "common/base/duration_text.hpp"
#include "common/base/text.hpp"

namespace faultline::chaos {

namespace {

milliseconds in_effect(const FaultRecord& record, WallTime now) {
  if (!record.view.active_at) return milliseconds{0};
  return std::max(milliseconds{0}, record.view.ended_at.value_or(now) - *record.view.active_at);
}

std::string others(const Outcome& outcome) {
  std::string text;
  for (const auto& id : outcome.together_with) add_item(text, ", ", id.value);
  return text.empty() ? "" : "; active at the same time: " + text;
}

}  // namespace

void add_look(Outcome& outcome, const Result<ClusterState>& state) {
  if (!state) outcome.blind = state.error().message;
  if (!state || state->verdict == VerdictState::unknown) return;
  if (std::ranges::count(outcome.verdicts, state->verdict) == 0)
    outcome.verdicts.push_back(state->verdict);
  if (const auto can_lose = state->can_lose_nodes) {
    outcome.can_lose_nodes = std::min(*can_lose, outcome.can_lose_nodes.value_or(*can_lose));
  }
}

void add_figures(Outcome& outcome, const Result<FaultFigures>& figures) {
  if (!figures) {
    outcome.blind = figures.error().message;
    return;
  }
  outcome.blind.clear();
  outcome.ranges_unavailable = figures->ranges_unavailable;
  outcome.under_replicated = figures->under_replicated;
  outcome.grade = figures->grade;
  outcome.watched = figures->watched;
}

bool same_facts(Outcome a, const Outcome& b) {
  a.watched = b.watched;
  return a == b;
}

milliseconds unwatched(const FaultRecord& record, WallTime now) {
  const milliseconds watched = record.outcome ? record.outcome->watched : milliseconds{0};
  return std::max(milliseconds{0}, in_effect(record, now) - watched);
}

std::string score(const FaultRecord& record, WallTime now) {
  if (!record.view.active_at) return "";
  if (!record.plan) return "unknown: it was injected without a plan";
  if (!record.plan->quorum_lost) return "unknown: no forecast was recorded";
  if (!record.outcome || !record.outcome->ranges_unavailable) {
    return "unknown: the exporter did not report the ranges while the fault was in effect";
  }
  const Outcome& outcome = *record.outcome;
  const auto& grade = outcome.grade;
  const std::string both =
      " (ranges without quorum: " + std::to_string(*outcome.ranges_unavailable) + " seen, " +
      std::to_string(*record.plan->quorum_lost) + " forecast" + others(outcome) + ")";
  // The last report may be old.
  if (grade != "worse" && unwatched(record, now) > kUnwatchedMost) {
    return "unknown: the exporter reported during " +
           duration_text(outcome.watched, DurationForm::seconds) + " of " +
           duration_text(in_effect(record, now), DurationForm::seconds);
  }
  if (grade.empty() || grade == "unknown") return "unknown: the report has no grade" + both;
  const std::string so_far = is_open(record.view.state) ? " so far" : "";
  return grade + so_far + (grade == "as forecast" ? "" : both);
}

}  // namespace faultline::chaos
