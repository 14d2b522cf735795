#include "chaosd/experiments/experiment.hpp"

#include <algorithm>
#include <map>
#include <utility>
#include "common/base/text.hpp"

namespace faultline::chaos {

namespace {

void end(Experiment& experiment, ExperimentState state, std::string reason, WallTime now) {
  experiment.state = state;
  experiment.reason = std::move(reason);
  experiment.next_run_at.reset();
  experiment.ended_at = now;
}

}  // namespace

void set_turns(Experiment& experiment, ForEachTargets turns) {
  std::map<std::pair<std::size_t, std::string>, std::string> accepted;
  for (std::size_t i = 0; i < std::min(experiment.steps.size(), experiment.accepted.size()); ++i) {
    accepted[{experiment.steps[i].written_as, experiment.steps[i].turn}] = experiment.accepted[i];
  }
  experiment.turns = std::move(turns);
  experiment.steps = expand(experiment.spec.steps, experiment.turns);
  experiment.accepted.clear();
  for (const auto& step : experiment.steps) {
    experiment.accepted.push_back(accepted[{step.written_as, step.turn}]);
  }
}

std::string joined(const std::vector<std::string>& reasons) {
  std::string text;
  for (const auto& reason : reasons) add_item(text, "; ", reason);
  return text;
}

std::string describe(const Experiment& experiment) {
  std::string text = "scenario " + experiment.spec.name + " (" + experiment.id + ") is " +
                     std::string{to_string(experiment.state)};
  if (const auto* const run = experiment.current()) {
    text += ", run " + std::to_string(run->number) + ", step " + std::to_string(run->step + 1) +
            " of " + std::to_string(experiment.steps.size());
    const bool has_turn =
        run->step < experiment.steps.size() && !experiment.steps[run->step].turn.empty();
    if (has_turn) text += " (" + experiment.steps[run->step].turn + ")";
  }
  if (!experiment.reason.empty()) text += ": " + experiment.reason;
  return text;
}

RunChecks checks_of(const Experiment& experiment, SteadyTime now) {
  if (!experiment.spec.client) return std::nullopt;
  const Client& client = experiment.client;
  auto checks = client.checks ? client.checks : experiment.spec.client->checks;
  if (!client.was_heard_within(api::kClientGoneAfter, now)) give_up_on(checks);
  return checks;
}

void miss_until(Experiment& experiment, WallTime now) {
  const auto& spec = experiment.spec;
  if (!experiment.next_run_at || *experiment.next_run_at >= now || !spec.schedule) return;
  const auto next =
      next_due(*spec.schedule, longest(experiment.steps), *experiment.next_run_at, now);
  const auto missed = next.missed + 1;
  experiment.missed += missed;
  experiment.next_run_at = next.at;
  experiment.reason = std::to_string(missed) + (missed == 1 ? " run was" : " runs were") +
                      " missed and will not be repeated";
}

void settle(Experiment& experiment, WallTime now) {
  const ExperimentRun* const last = experiment.last_run();
  if (is_over(experiment.state)) return;
  if (!experiment.wanted) {
    return end(experiment, ExperimentState::stopped, experiment.stop_reason, now);
  }
  if (!experiment.spec.schedule) {
    if (last == nullptr) return;  // Its only run is due.
    return end(experiment, last->state, last->reason, now);
  }
  experiment.state = ExperimentState::scheduled;
  const auto times = experiment.spec.schedule->times;
  if (!experiment.next_run_at || (times && experiment.runs_total >= *times)) {
    end(experiment, ExperimentState::done, "the schedule has ended", now);
  }
}

void recover(Experiment& experiment, bool lines_lost, WallTime now) {
  if (experiment.current() != nullptr) {
    ExperimentRun& run = experiment.runs.back();
    if (run.state == ExperimentState::running) {
      run.state = ExperimentState::stopping;
      run.ending = ExperimentState::aborted;
      run.reason = "chaosd was restarted";
    }
    // The run ends once its faults are undone; settle() then decides about the experiment.
    if (!is_over(experiment.state)) experiment.state = ExperimentState::stopping;
  }
  if (is_over(experiment.state)) {
    experiment.next_run_at.reset();
    if (!experiment.ended_at) experiment.ended_at = now;
    return;
  }
  if (lines_lost && experiment.wanted) {
    experiment.wanted = false;
    experiment.stop_reason = "parts of experiments.jsonl were lost, perhaps a request to stop it";
  }
  miss_until(experiment, now);
  if (experiment.current() != nullptr) return;
  if (experiment.wanted && !experiment.spec.schedule && experiment.runs.empty()) {
    return end(experiment, ExperimentState::aborted,
               "chaosd was restarted before the first run; nothing was done", now);
  }
  settle(experiment, now);
}

}  // namespace faultline::chaos
