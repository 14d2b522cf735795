#include "chaosd/experiments/experiment_service.hpp"

#include <algorithm>
#include <utility>

#include "chaosd/experiments/expected_alerts.hpp"
#include "chaosd/experiments/rebuilding.hpp"
#include "chaosd/store/digest.hpp"
#include "common/cluster/measured.hpp"

namespace faultline::chaos {

namespace {

std::string pointer(const char* list, std::size_t index) {
  return "/" + std::string{list} + "/" + std::to_string(index);
}

/// Of all plans that the caller accepts.
std::string hash_of(const std::vector<std::optional<Plan>>& plans) {
  std::string text;
  for (const auto& plan : plans) text += plan ? plan->plan_hash + "\n" : "";
  return short_hash(text);
}

Error not_judged(const std::string& expectation) {
  return {ErrorCode::invalid,
          expectation +
              " cannot be evaluated: the exporter does not measure clients; start it with "
              "--collector.probe, or leave it out",
          "/expect/" + expectation};
}

Error not_judged_yet(const std::string& expectation) {
  return {ErrorCode::conflict,
          expectation + " cannot be evaluated yet: the probe has not begun to write; try again",
          "/expect/" + expectation};
}

/// A node that chaosd cannot reach is no mistake in a step that names none.
Error in_step(Error error, const ExperimentStep& step) {
  error.field = pointer("steps", step.written_as) + error.field;
  if (step.turn.empty() || error.code == ErrorCode::invalid) return error;
  const bool no_target = error.code == ErrorCode::not_found && !error.field.ends_with("/peers");
  if (no_target) error.code = ErrorCode::unsupported;
  error.message = "for " + step.turn + ": " + error.message;
  return error;
}

Status check_count(std::size_t faults) {
  if (faults <= ExperimentService::kRecordsMost) return kDone;
  return Error{ErrorCode::invalid,
               "one run has " + std::to_string(faults) + " faults; make it " +
                   std::to_string(ExperimentService::kRecordsMost) + " or fewer",
               "/steps"};
}

}  // namespace

Status ExperimentService::check_conditions(const ExperimentSpec& spec) const {
  std::vector<std::string> queries;
  std::vector<std::string> fields;
  for (std::size_t i = 0; i < spec.abort.size(); ++i) {
    const std::string at = pointer("abort", i);
    if (const auto* const query = std::get_if<QueryCondition>(&spec.abort[i].of)) {
      queries.push_back(query->query);
      fields.push_back(at + "/promql");
    } else if (!is_present(sources_.exporter)) {
      const bool is_verdict = std::holds_alternative<VerdictCondition>(spec.abort[i].of);
      const std::string name = is_verdict ? "verdict" : "ranges_unavailable";
      return Error{ErrorCode::invalid,
                   name + " needs an exporter; start chaosd with --exporter.address",
                   at + "/" + name};
    }
  }
  if (queries.empty()) return kDone;
  if (sources_.prometheus == nullptr) {
    return Error{ErrorCode::invalid,
                 "promql needs Prometheus; start chaosd with --prometheus.address", fields.front()};
  }
  const auto answers = sources_.prometheus->ask(queries);
  for (std::size_t i = 0; i < answers.size(); ++i) {
    // Only the query must be right now; whether Prometheus answers is checked when the run begins.
    if (answers[i] || answers[i].error().code != ErrorCode::invalid) continue;
    return Error{ErrorCode::invalid, "promql cannot be used: " + answers[i].error().message,
                 fields[i]};
  }
  return kDone;
}

/// Whether the steady state holds, and the expectations can be judged. The steady state of a
/// scheduled run is checked when it begins.
Status ExperimentService::check_cluster(const ExperimentSpec& spec) const {
  if (!spec.steady_state && unmet_need(spec.expect, Measured{}) == nullptr) return kDone;
  if (!is_present(sources_.exporter)) {
    if (!spec.steady_state) return kDone;  // An exporter may watch chaosd all the same.
    return Error{ErrorCode::invalid,
                 "steady_state needs an exporter; start chaosd with --exporter.address",
                 "/steady_state"};
  }
  const auto state = sources_.exporter->state();
  if (const auto* need = state ? unmet_need(spec.expect, state->measured) : nullptr) {
    if (!state->measured.probe_enabled) return not_judged(need->name);
    if (!spec.schedule) return not_judged_yet(need->name);
  }
  if (!spec.steady_state || spec.schedule) return kDone;
  const std::string why = why_not_steady(*spec.steady_state, state);
  if (why.empty()) return kDone;
  return Error{ErrorCode::conflict, why, "/steady_state"};
}

/// A schedule must have room for the longest run. The limit of a day is only for faults and pauses:
/// healing rarely takes its whole timeout, and a large cluster has hundreds of them.
Status ExperimentService::check_times(const std::optional<Schedule>& schedule,
                                      const std::vector<ExperimentStep>& steps) const {
  const auto takes = longest(steps);
  std::chrono::seconds healing{0};
  for (const auto& step : steps) healing += step.heal_timeout.value_or(std::chrono::seconds{0});
  const auto up_to = [](std::chrono::seconds time) {
    return "one run takes up to " + std::to_string(time.count()) + " s";
  };
  if (takes - healing > kRunMost) {
    return Error{ErrorCode::invalid, up_to(takes - healing) + "; make it 24 hours or less",
                 "/steps"};
  }
  if (!schedule) return kDone;
  const std::string one_run = up_to(takes) + (healing.count() > 0 ? " with each timeout_s" : "");
  if (schedule->every < takes) {
    return Error{ErrorCode::invalid,
                 "every_s is " + std::to_string(schedule->every.count()) + ", but " + one_run +
                     "; use that or more",
                 "/schedule/every_s"};
  }
  if (!first_due(*schedule, takes, service_.now())) {
    return Error{ErrorCode::invalid,
                 one_run +
                     ", which does not fit into this schedule; widen window, or move "
                     "not_after_ms",
                 "/schedule"};
  }
  return kDone;
}

Result<ForEachTargets> ExperimentService::turns_now(const ExperimentSpec& spec) const {
  if (!needs_cluster(spec.steps)) return ForEachTargets{};
  if (is_present(sources_.exporter)) return turns_of(spec.steps, sources_.exporter->state());
  return turns_of(spec.steps,
                  Error{ErrorCode::unsupported, "start chaosd with --exporter.address"});
}

/// A mistake in any step comes before what is only not possible now.
Result<std::vector<std::optional<Plan>>> ExperimentService::plans_of(
    const std::vector<ExperimentStep>& steps, bool with_forecast) const {
  std::size_t faults = 0;
  for (const auto& step : steps) faults += step.faults.size();
  if (auto few = check_count(faults); !few) return few.error();
  const SteadyTime deadline = service_.steady_now() + kPlanMost;
  std::vector<std::optional<Plan>> plans(steps.size());
  const Plan* before = nullptr;
  std::optional<Error> not_now;
  std::size_t targets = 0;
  for (std::size_t i = 0; i < steps.size(); ++i) {
    const ExperimentStep& step = steps[i];
    if (step.faults.empty()) continue;
    if (service_.steady_now() > deadline) {
      return not_now.value_or(Error{ErrorCode::unavailable,
                                    "nothing was done: the exporter responds too slowly to plan " +
                                        std::to_string(steps.size()) + " steps in " +
                                        std::to_string(kPlanMost.count()) + " s; try again"});
    }
    auto plan = with_forecast ? guard_.plan(order_of(step), before)
                              : guard_.plan_order(order_of(step), Guard::Forecast::none);
    if (plan) {
      targets += plan->targets.size();
      before = &plans[i].emplace(std::move(plan).value());
    } else if (plan.error().code != ErrorCode::conflict || plan.error().field.ends_with("/kind")) {
      return in_step(plan.error(), step);
    } else if (!not_now) {
      not_now = in_step(plan.error(), step);
    }
  }
  if (not_now) return *not_now;
  if (auto few = check_count(targets); !few) return few.error();
  return plans;
}

Result<ExperimentAdmission> ExperimentService::plan(const ExperimentSpec& spec,
                                                    bool with_forecast) const {
  const auto conditions = check_conditions(spec);
  if (conditions) return plan_steps(spec, with_forecast);
  Error error = conditions.error();
  // Without Prometheus no query was looked at, so no single condition is to blame.
  if (sources_.prometheus == nullptr) error.field = "/abort";
  return error;
}

Result<ExperimentAdmission> ExperimentService::plan_steps(const ExperimentSpec& spec,
                                                          bool with_forecast) const {
  auto turns = turns_now(spec);
  if (!turns) return turns.error();
  auto steps = expand(spec.steps, *turns);
  auto plans = plans_of(steps, with_forecast);
  if (!plans) return plans.error();
  if (auto times = check_times(spec.schedule, steps); !times) return times.error();
  const auto rebuilds = check_rebuilding(spec.expect, steps, *plans, sources_.exporter);
  if (!rebuilds) return rebuilds.error();
  // What may pass is no reason to refuse a plan or a schedule.
  const auto alerts = check_expected_alerts(spec.expect, sources_.exporter);
  if (!alerts && alerts.error().code != ErrorCode::conflict) return alerts.error();
  std::string hash = hash_of(*plans);
  return ExperimentAdmission{std::move(turns).value(), std::move(steps), std::move(plans).value(),
                             std::move(hash)};
}

Result<ExperimentAdmission> ExperimentService::create(const ExperimentSpec& spec,
                                                      const std::string& body,
                                                      const std::optional<OnceKey>& once,
                                                      const SenderCheck& sender) {
  if (auto begin = service_.may_begin(); !begin) return begin.error();
  if (auto conditions = check_conditions(spec); !conditions) return conditions.error();
  if (auto steady = check_cluster(spec); !steady) return steady.error();
  if (!spec.schedule) {
    const auto alerts = check_expected_alerts(spec.expect, sources_.exporter);
    if (!alerts) return alerts.error();
  }
  auto planned = plan_steps(spec, true);
  if (!planned) return planned;
  ExperimentAdmission admission = std::move(planned).value();
  Experiment experiment;
  bool has_risks = false;
  for (const auto& plan : admission.plans) {
    const std::size_t step = experiment.accepted.size();
    if (plan && plan->guard.verdict == GuardVerdict::refuse) {
      return Error{
          ErrorCode::conflict,
          name_of(admission.steps, step) + " is not possible now: " + joined(plan->guard.reasons),
          pointer("steps", admission.steps[step].written_as)};
    }
    const bool needs_acceptance = plan && plan->guard.verdict == GuardVerdict::needs_acceptance;
    experiment.accepted.push_back(needs_acceptance ? plan->plan_hash : "");
    has_risks = has_risks || needs_acceptance;
  }
  if (has_risks && spec.accept_plan != admission.hash) return admission;
  experiment.turns = admission.turns;
  experiment.steps = admission.steps;
  experiment.id = "e-" + service_.run() + "-" + std::to_string(next_++);
  experiment.body = body;
  experiment.once = once;
  experiment.spec = spec;
  experiment.created_at = service_.now();
  experiment.next_run_at =
      spec.schedule ? first_due(*spec.schedule, longest(experiment.steps), experiment.created_at)
                    : experiment.created_at;
  if (auto waits = sender(); !waits) return waits.error();
  if (spec.client) experiment.client.heard_at = service_.steady_now();
  if (auto added = book_.add(experiment); !added) return added.error();
  admission.experiment = std::move(experiment);
  return admission;
}

Result<std::optional<Experiment>> ExperimentService::asked_before(const OnceKey& once) const {
  const WallTime since = service_.now() - kKeyKeptFor;
  for (auto& experiment : book_.all()) {
    if (!experiment.once || experiment.once->name != once.name) continue;
    if (experiment.created_at < since) continue;
    if (experiment.once->digest != once.digest) {
      return Error{ErrorCode::invalid,
                   "this Idempotency-Key was used for another call; use a new one",
                   "/Idempotency-Key"};
    }
    add_records(experiment);
    return std::optional{std::move(experiment)};
  }
  return std::optional<Experiment>{};
}

Result<Experiment> ExperimentService::stop(const std::string& id, const std::string& reason) {
  const auto was = book_.find(id);
  auto stopped = book_.want_off(id, reason);
  // The runner does the same, but may be waiting for the exporter now.
  if (was && was->current() != nullptr) {
    (void)ledger_.request_undo_of(id, "its experiment ends: " + reason);
  }
  if (stopped) add_records(*stopped);
  return stopped;
}

Status ExperimentService::stop_all(const std::string& reason) {
  Status outcome = kDone;
  for (const auto& experiment : book_.open_ones()) {
    const auto stopped = book_.want_off(experiment.id, reason);
    if (!stopped) outcome = stopped.error();
  }
  return outcome;
}

void ExperimentService::add_records(Experiment& experiment) const {
  if (experiment.current() == nullptr) return;
  (void)refresh(experiment.runs.back(), experiment.id, ledger_);
}

Result<Experiment> ExperimentService::find(const std::string& id) const {
  auto found = book_.find(id);
  if (!found) return Error{ErrorCode::not_found, "unknown experiment " + id};
  add_records(*found);
  return std::move(*found);
}

std::vector<Experiment> ExperimentService::list(bool open_only) const {
  return open_only ? book_.open_ones() : book_.all();
}

std::vector<Experiment> ExperimentService::recent() const {
  const WallTime since = service_.now() - std::chrono::minutes{1};
  auto recent = book_.all();
  std::erase_if(recent, [&](const Experiment& one) {
    return !one.is_open() && one.ended_at.value_or(since) < since &&
           !one.client.was_heard_within(std::chrono::minutes{1}, service_.steady_now());
  });
  return recent;
}

}  // namespace faultline::chaos
