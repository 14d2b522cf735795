#include "chaosd/experiments/experiment_runner.hpp"

#include <algorithm>
#include <functional>
#include <set>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "chaosd/experiments/expected_alerts.hpp"
#include "common/cluster/judgement.hpp"
#include "common/report/sentences.hpp"

namespace faultline::chaos {

namespace {

std::string at_step(const Experiment& experiment, std::size_t step) {
  return name_of(experiment.steps, step) + ": ";
}

/// Of a run that goes on; empty: nothing.
void say_waits_for(Experiment& experiment, const std::string& reason) {
  experiment.reason = experiment.runs.back().reason = reason;
}

bool is_of_current_step(const FaultView& fault, const ExperimentRun& run) {
  return fault.experiment && fault.experiment->step == static_cast<std::int64_t>(run.step) + 1;
}

/// A fault that failed, or that was undone before its deadline. `is_step_reverted` says that the
/// current step has reverted its own faults.
std::string ended_early(const std::vector<FaultRecord>& faults, const ExperimentRun& run,
                        bool is_step_reverted, const Now& now) {
  for (const auto& record : faults) {
    const FaultView& view = record.view;
    const auto name = "the " + report::describe(view);
    if (view.has_lost_node()) return name + ": " + view.unconfirmed;
    if (is_open(view.state)) continue;
    if (view.state == FaultState::failed) return name + " failed: " + view.reason;
    if (!is_of_current_step(view, run) || is_step_reverted || row_of(view.kind).ends_at_once ||
        deadline_passed(record, now)) {
      continue;
    }
    return name + " ended before its deadline: " + view.reason;
  }
  return "";
}

std::string not_accepted(const Plan& plan) {
  return "the plan is not one that was accepted: " + joined(plan.guard.reasons);
}

bool all_over(const ExperimentRun& run) {
  return std::ranges::none_of(run.records,
                              [](const FaultView& fault) { return is_open(fault.state); });
}

}  // namespace

std::vector<FaultView*> refresh(ExperimentRun& run, const std::string& experiment,
                                const Ledger& ledger) {
  for (const auto& fault : ledger.records_of_run(experiment, run.number)) {
    const bool known = std::ranges::count(run.records, fault.view.id, &FaultView::id) > 0;
    if (!known) run.records.push_back(fault.view);
  }
  std::vector<FaultView*> missing;
  for (FaultView& record : run.records) {
    if (!is_open(record.state)) continue;
    const auto found = ledger.record_of(record.id);
    if (!found) {
      missing.push_back(&record);
      continue;
    }
    const FaultView before = std::exchange(record, found->view);
    // A fault that was found by its mark lacks these.
    record.experiment = before.experiment;
    if (!record.node_id) record.node_id = before.node_id;
    if (!record.forecast) record.forecast = before.forecast;
    if (record.detail.empty()) record.detail = before.detail;
  }
  return missing;
}

void ExperimentRunner::step() {
  state_.reset();
  prometheus_silent_.reset();
  for (auto& experiment : book_.open_ones()) {
    if (experiment.current() != nullptr) {
      advance(std::move(experiment));
    } else if (!experiment.wanted) {
      settle(experiment, clock_.now().wall);
      keep(experiment);
    } else if (experiment.next_run_at &&
               (!experiment.spec.schedule || *experiment.next_run_at <= clock_.now().wall)) {
      // Without a schedule it is due at once, also if the clock was set back since the request.
      begin(std::move(experiment));
    }
  }
}

void ExperimentRunner::run(const std::stop_token& stop) {
  while (!stop.stop_requested()) {
    step();
    book_.wait(stop, kEvery);
  }
  step();
}

ExperimentRunner::Progress& ExperimentRunner::progress_of(const Experiment& experiment) {
  return progress_
      .try_emplace(experiment.id, Progress{AbortWatch{experiment.spec.abort}, {}, {}, {}})
      .first->second;
}

void ExperimentRunner::keep(const Experiment& experiment) {
  const auto kept = book_.put(experiment);
  if (!kept) {
    log_.warn("cannot record the state of an experiment",
              {{"experiment", experiment.id}, {"error", kept.error().message}});
  }
}

/// Expands the steps for the cluster as it is now. They are planned before the first one is
/// injected; each is planned again at its turn.
std::string ExperimentRunner::why_not_begin(Experiment& experiment) {
  if (const auto begin = service_.may_begin(); !begin) return begin.error().message;
  const auto& spec = experiment.spec;
  if (spec.steady_state) {
    const std::string not_steady = why_not_steady(*spec.steady_state, cluster());
    if (!not_steady.empty()) return not_steady;
  }
  const std::string met = AbortWatch::why_not_begin(look(spec.abort));
  if (!met.empty()) return met;
  if (const auto alerts = check_expected_alerts(spec.expect, sources_.exporter); !alerts)
    return alerts.error().message;
  if (needs_cluster(spec.steps)) {
    auto turns = turns_of(spec.steps, cluster());
    if (!turns) return turns.error().message;
    set_turns(experiment, std::move(turns).value());
    // A cluster that has grown takes longer.
    const WallTime due = *experiment.next_run_at;
    if (spec.schedule && first_due(*spec.schedule, longest(experiment.steps), due) != due) {
      return "with the nodes that the cluster has now, the run does not fit into its schedule";
    }
  }
  const SteadyTime until = clock_.now().steady + kPlanAheadMost;
  std::vector<std::optional<Plan>> plans(experiment.steps.size());
  const Plan* before = nullptr;
  for (std::size_t i = 0; i < experiment.steps.size() && clock_.now().steady <= until; ++i) {
    if (experiment.steps[i].faults.empty()) continue;
    const auto plan = guard_.plan(order_of(experiment.steps[i]), before);
    if (!plan) return at_step(experiment, i) + plan.error().message;
    before = &plans[i].emplace(*plan);
    const std::string& accepted = experiment.accepted[i];
    if (plan->guard.verdict == GuardVerdict::refuse) {
      return at_step(experiment, i) + joined(plan->guard.reasons);
    }
    if (plan->guard.verdict == GuardVerdict::needs_acceptance && accepted != plan->plan_hash) {
      return at_step(experiment, i) +
             (accepted.empty() ? "the plan now needs acceptance: "
                               : "the plan is not the one that was accepted: ") +
             joined(plan->guard.reasons);
    }
  }
  const auto rebuilds = check_rebuilding(spec.expect, experiment.steps, plans, sources_.exporter);
  return rebuilds ? "" : rebuilds.error().message;
}

void ExperimentRunner::begin(Experiment experiment) {
  if (service_.closed()) return;  // The next run of chaosd counts it as missed.
  const WallTime now = clock_.now().wall;
  const auto& spec = experiment.spec;
  const bool late = now - *experiment.next_run_at > kLateMost;
  if (late && spec.schedule) {
    miss_until(experiment, now);
    settle(experiment, now);
    return keep(experiment);
  }
  if (!late && !may_inject(experiment)) return;
  ExperimentRun run;
  run.number = experiment.runs_total + 1;
  run.started_at = now;
  run.reason = late ? "it could not begin in time" : why_not_begin(experiment);
  const WallTime due = *experiment.next_run_at;
  experiment.next_run_at.reset();
  if (spec.schedule) {
    experiment.next_run_at =
        next_due(*spec.schedule, longest(experiment.steps), due, clock_.now().wall).at;
  }
  experiment.runs_total += 1;
  experiment.reason.clear();
  if (!run.reason.empty()) {
    run.state = ExperimentState::refused;
    run.ended_at = clock_.now().wall;
    keep_run(experiment, std::move(run));
    settle(experiment, clock_.now().wall);
    return keep(experiment);
  }
  experiment.state = ExperimentState::running;
  keep_run(experiment, std::move(run));
  progress_.erase(experiment.id);
  // Nothing is begun that is not on disk, or that was stopped meanwhile. If the disk refuses, the
  // next step tries again until the run is late.
  if (const auto begun = book_.put(experiment); !begun) {
    return log_.warn("cannot begin a run",
                     {{"experiment", experiment.id}, {"error", begun.error().message}});
  }
  inject(experiment);
}

void ExperimentRunner::inject(Experiment& experiment) {
  ExperimentRun& run = experiment.runs.back();
  const auto rest = std::exchange(progress_of(experiment).rest, std::nullopt);
  say_waits_for(experiment, "");
  InjectOrder order = order_of(experiment.steps[run.step]);
  if (order.faults.empty()) {
    (void)has_rested(experiment);  // Says what it waits for.
    return;
  }
  order.experiment = {experiment.id, run.number, static_cast<std::int64_t>(run.step) + 1};
  const std::string& accepted = experiment.accepted[run.step];
  if (!accepted.empty()) order.accept_plan = accepted;
  const auto refusal = begin_step(progress_of(experiment), order);
  const auto unaccepted = refusal ? *refusal : std::nullopt;
  if (unaccepted && rest && waits_for_evidence(experiment, *rest, *unaccepted)) return;
  progress_of(experiment).rebuild = {};
  progress_of(experiment).is_step_reverted = false;
  std::string why_not = refusal ? "" : refusal.error().message;
  if (unaccepted) why_not = not_accepted(*unaccepted);
  (void)refresh(run, experiment.id, ledger_);
  if (!why_not.empty()) {
    const bool nothing_done = run.records.empty();
    return stop(experiment, nothing_done ? ExperimentState::refused : ExperimentState::aborted,
                at_step(experiment, run.step) + why_not);
  }
  keep(experiment);
  // A request to stop that came while the guard was busy did not see these faults.
  const auto now = book_.find(experiment.id);
  if (now && !now->wanted) stop(experiment, ExperimentState::stopped, now->stop_reason);
}

/// Faults that begin at different times are first planned as if they were all in effect at once,
/// because that is the plan which was accepted.
Result<std::optional<Plan>> ExperimentRunner::begin_step(Progress& progress, InjectOrder order) {
  if (std::ranges::all_of(order.faults, [](const auto& one) { return one.after_s == 0; })) {
    const auto done = guard_.inject(order);
    if (!done) return done.error();
    return done->faults.empty() ? std::optional{done->plan} : std::nullopt;
  }
  const auto whole = guard_.plan(order);
  if (!whole) return whole.error();
  if (whole->guard.verdict == GuardVerdict::refuse)
    return Error{ErrorCode::conflict, joined(whole->guard.reasons)};
  if (whole->guard.verdict == GuardVerdict::needs_acceptance) {
    if (order.accept_plan != whole->plan_hash) return std::optional{*whole};
    order.part_of = *whole;
  }
  progress.delayed = std::move(order);
  progress.step_began = clock_.now().steady;
  return std::optional<Plan>{};
}

/// Injects the next faults of the step when they are due. The cluster may still be reacting to the
/// faults before them, so an obstacle or a new risk ends the run only after kLateMost.
void ExperimentRunner::inject_delayed(Experiment& experiment) {
  Progress& progress = progress_of(experiment);
  InjectOrder order = progress.delayed;
  const std::chrono::seconds after{
      std::ranges::min_element(order.faults, {}, &FaultRequest::after_s)->after_s};
  const SteadyTime due = progress.step_began + after;
  if (clock_.now().steady < due || !may_inject(experiment)) return;
  const auto is_due = [&](const FaultRequest& one) { return one.after_s == after.count(); };
  std::erase_if(order.faults, std::not_fn(is_due));
  const auto done = guard_.inject(order);
  ExperimentRun& run = experiment.runs.back();
  (void)refresh(run, experiment.id, ledger_);
  if (done && !done->faults.empty()) {
    std::erase_if(progress.delayed.faults, is_due);
    progress.step_began = clock_.now().steady - after;
    return keep(experiment);
  }
  const bool may_pass = done || done.error().code == ErrorCode::conflict;
  if (may_pass && clock_.now().steady - due < kLateMost) return;
  stop(experiment, run.records.empty() ? ExperimentState::refused : ExperimentState::aborted,
       at_step(experiment, run.step) + (done ? not_accepted(done->plan) : done.error().message));
}

/// It takes some seconds to see whether the nodes of the step before have caught up. The run stays
/// at the end of that step meanwhile.
bool ExperimentRunner::waits_for_evidence(Experiment& experiment, Rest rest, const Plan& plan) {
  constexpr std::chrono::seconds kWaitMost{90};
  const SteadyTime now = clock_.now().steady;
  rest.held_since = rest.held_since.value_or(now);
  if (!plan.awaits_raft_gauges || now - *rest.held_since >= kWaitMost) return false;
  experiment.runs.back().step -= 1;
  progress_of(experiment).rest = rest;
  say_waits_for(experiment, "waiting before the next step: " + joined(plan.guard.reasons));
  keep(experiment);
  return true;
}

bool ExperimentRunner::may_inject(const Experiment& experiment) const {
  return !experiment.spec.client ||
         experiment.client.was_heard_within(kClientIsThereFor, clock_.now().steady);
}

std::string ExperimentRunner::why_abort(const Experiment& experiment) {
  if (const auto begin = service_.may_begin(); !begin) return begin.error().message;
  const Now now = clock_.now();
  if (experiment.spec.client &&
      !experiment.client.was_heard_within(api::kClientGoneAfter, now.steady))
    return "the command that started it has stopped responding";
  const ExperimentRun& run = experiment.runs.back();
  Progress& progress = progress_of(experiment);
  const std::string early = ended_early(ledger_.records_of_run(experiment.id, run.number), run,
                                        progress.is_step_reverted, now);
  if (!early.empty()) return early;
  if (experiment.spec.abort.empty() ||
      (progress.looked_at && now.steady - *progress.looked_at < kLookEvery)) {
    return "";
  }
  progress.looked_at = now.steady;
  return progress.watch.judge(look(experiment.spec.abort), clock_.now().steady);
}

void ExperimentRunner::advance(Experiment experiment) {
  ExperimentRun& run = experiment.runs.back();
  (void)refresh(run, experiment.id, ledger_);
  if (run.state == ExperimentState::stopping) return stop(experiment, run.ending, run.reason);
  if (!experiment.wanted) {
    return stop(experiment, ExperimentState::stopped, experiment.stop_reason);
  }
  const std::string why = why_abort(experiment);
  if (!why.empty()) return stop(experiment, ExperimentState::aborted, why);
  if (!progress_of(experiment).delayed.faults.empty()) return inject_delayed(experiment);
  if (!all_over(run)) return revert_if_served(experiment);
  if (!has_rested(experiment)) return;
  if (run.step + 1 == experiment.steps.size()) {
    say_waits_for(experiment, "");
    run.ending = ExperimentState::done;
    return finish(experiment);
  }
  if (!may_inject(experiment)) return;
  run.step += 1;
  inject(experiment);
}

/// This only ever shortens a fault. Its deadline in the journal holds whatever the exporter says.
void ExperimentRunner::revert_if_served(const Experiment& experiment) {
  const auto when = experiment.steps[experiment.runs.back().step].revert_when;
  Progress& progress = progress_of(experiment);
  if (!when || progress.is_step_reverted) return;
  const SteadyTime now = clock_.now().steady;
  if (progress.step_looked_at && now - *progress.step_looked_at < kLookEvery) return;
  progress.step_looked_at = now;
  const bool rebuilds = when == RevertWhen::rebuilt;
  progress.is_step_reverted =
      rebuilds ? is_rebuilt(experiment) : !alerts_of_step(experiment).needs_faults;
  if (!progress.is_step_reverted) return;
  (void)ledger_.request_undo_of(experiment.id, rebuilds
                                                   ? "re-replication has finished"
                                                   : "the expected alerts have been evaluated");
}

bool ExperimentRunner::is_rebuilt(const Experiment& experiment) {
  const ExperimentRun& run = experiment.runs.back();
  std::set<NodeId> nodes;
  for (const FaultView& fault : run.records) {
    if (!is_of_current_step(fault, run) || !keeps_node_down(fault.kind)) continue;
    if (fault.state != FaultState::active || !fault.node_id) return false;
    nodes.insert(*fault.node_id);
  }
  RebuildWatch& watch = progress_of(experiment).rebuild;
  const SteadyTime now = clock_.now().steady;
  watch.observe(nodes, cluster(), now);
  return watch.is_done();
}

AlertProgress ExperimentRunner::alerts_of_step(const Experiment& experiment) {
  const ExperimentRun& run = experiment.runs.back();
  return progress_of_step(experiment.id + "." + std::to_string(run.number),
                          static_cast<std::int64_t>(run.step) + 1, cluster());
}

/// After the last step, it is the report that waits.
bool ExperimentRunner::waits_for_alerts(Experiment& experiment, Rest& rest) {
  const std::size_t step = experiment.runs.back().step;
  if (experiment.steps[step].revert_when != RevertWhen::alerts_decided ||
      step + 1 == experiment.steps.size() || rest.alerts_decided_at)
    return false;
  const SteadyTime now = clock_.now().steady;
  if (rest.looked_at && now - *rest.looked_at < kLookEvery) return true;
  rest.looked_at = now;
  if (now - rest.since >= kAlertsAwaitedMax || !alerts_of_step(experiment).needs_time) {
    rest.alerts_decided_at = now;
    return false;
  }
  if (const std::string reason = "waiting for Prometheus alerts"; experiment.reason != reason) {
    say_waits_for(experiment, reason);
    keep(experiment);
  }
  return true;
}

bool ExperimentRunner::has_rested(Experiment& experiment) {
  const ExperimentStep& step = experiment.steps[experiment.runs.back().step];
  const SteadyTime now = clock_.now().steady;
  auto& rest = progress_of(experiment).rest;
  if (!rest) {
    rest = Rest{now};
    if (step.wait.count() > 0) {
      say_waits_for(experiment, "waiting for " + std::to_string(step.wait.count()) + " s");
    }
    keep(experiment);
  }
  if (now - rest->since < step.wait || waits_for_alerts(experiment, *rest)) return false;
  const auto waited_until = rest->alerts_decided_at.value_or(rest->since + step.wait);
  return !step.heal_timeout || has_healed(experiment, *rest, waited_until + *step.heal_timeout);
}

/// Not knowing is not healed. A cluster that has healed by the deadline gets the time to prove it.
bool ExperimentRunner::has_healed(Experiment& experiment, Rest& rest, SteadyTime deadline) {
  const SteadyTime now = clock_.now().steady;
  if (rest.looked_at && now - *rest.looked_at < kLookEvery) return false;
  rest.looked_at = now;
  const std::string missing = why_not_healed(cluster());
  rest.healed_since =
      missing.empty() ? std::optional{rest.healed_since.value_or(now)} : std::nullopt;
  if (rest.healed_since && now - *rest.healed_since >= kWellFor) return true;
  if (!missing.empty() && now >= deadline) {
    const std::size_t step = experiment.runs.back().step;
    stop(experiment, ExperimentState::aborted,
         at_step(experiment, step) + "the cluster has not healed within " +
             std::to_string(experiment.steps[step].heal_timeout->count()) + " s: " + missing);
    return false;
  }
  const std::string reason =
      "waiting until the cluster has healed" + (missing.empty() ? "" : ": " + missing);
  const bool may_tell = !rest.told_at || now - *rest.told_at >= kTellEvery;
  if (reason != experiment.reason && may_tell) {
    rest.told_at = now;
    say_waits_for(experiment, reason);
    keep(experiment);
  }
  return false;
}

/// Called at each step until all faults are undone.
void ExperimentRunner::stop(Experiment& experiment, ExperimentState ending,
                            const std::string& why) {
  ExperimentRun& run = experiment.runs.back();
  if (run.state == ExperimentState::running) {
    log_.warn("a run ends early", {{"experiment", experiment.id},
                                   {"run", run.number},
                                   {"ending", to_string(ending)},
                                   {"reason", why}});
    run.state = ExperimentState::stopping;
    run.ending = ending;
    run.reason = why;
    if (!is_over(experiment.state)) experiment.state = ExperimentState::stopping;
    experiment.reason = why;
    keep(experiment);
  }
  (void)ledger_.request_undo_of(experiment.id, "its experiment ends: " + run.reason);
  give_up_lost(experiment, refresh(run, experiment.id, ledger_));
  if (all_over(run)) finish(experiment);
}

/// A fault that is missing in the ledger and has no mark either would keep the run open for ever.
void ExperimentRunner::give_up_lost(Experiment& experiment, const std::vector<FaultView*>& lost) {
  Progress& progress = progress_of(experiment);
  const Now now = clock_.now();
  if (lost.empty()) return progress.lost_since.reset();
  if (!progress.lost_since) progress.lost_since = now.steady;
  if (now.steady - *progress.lost_since < kLostAfter) return;
  for (FaultView* const record : lost) {
    record->state = FaultState::failed;
    record->reason = "it is missing in the journal, and no mark of it was found";
    record->ended_at = now.wall;
  }
}

void ExperimentRunner::finish(Experiment& experiment) {
  ExperimentRun& run = experiment.runs.back();
  const WallTime now = clock_.now().wall;
  run.state = run.ending;
  run.ended_at = now;
  progress_.erase(experiment.id);
  if (!is_over(experiment.state)) {
    experiment.reason.clear();
    miss_until(experiment, now);
    settle(experiment, now);
  }
  keep(experiment);
}

// The part of ExperimentRunner that queries the exporter and Prometheus.

std::vector<Result<QueryAnswer>> ExperimentRunner::ask_prometheus(
    const std::vector<std::string>& queries) {
  if (queries.empty()) return {};
  if (sources_.prometheus == nullptr) {
    const Error missing{ErrorCode::unavailable, "no Prometheus is configured"};
    return {queries.size(), Result<QueryAnswer>{missing}};
  }
  if (prometheus_silent_) return {queries.size(), Result<QueryAnswer>{*prometheus_silent_}};
  auto answers = sources_.prometheus->ask(queries);
  for (const auto& answer : answers) {
    if (answer) continue;
    // Only these two errors mean that Prometheus is silent; others concern one query. A failed
    // connection is `unavailable`, and may have taken as long as a timeout.
    const ErrorCode code = answer.error().code;
    if (code == ErrorCode::timeout || code == ErrorCode::unavailable) {
      prometheus_silent_ = answer.error();
    }
  }
  return answers;
}

const Result<ClusterState>& ExperimentRunner::cluster() {
  if (!state_) {
    state_ =
        is_present(sources_.exporter)
            ? sources_.exporter->state()
            : Error{ErrorCode::unavailable, "no exporter watches the targets (--exporter.address)"};
  }
  return *state_;
}

std::vector<Finding> ExperimentRunner::look(const std::vector<AbortCondition>& conditions) {
  std::vector<std::string> queries;
  for (const auto& condition : conditions) {
    const auto* const query = std::get_if<QueryCondition>(&condition.of);
    if (query != nullptr) queries.push_back(query->query);
  }
  const Error unused{ErrorCode::unavailable, ""};
  const auto answers = ask_prometheus(queries);
  auto answer = answers.begin();
  std::vector<Finding> findings;
  findings.reserve(conditions.size());
  for (const auto& condition : conditions) {
    const bool is_query = std::holds_alternative<QueryCondition>(condition.of);
    findings.push_back(is_query ? evaluate(condition, unused, *answer++)
                                : evaluate(condition, cluster(), unused));
  }
  return findings;
}

}  // namespace faultline::chaos
