#include "cli/commands/scenario_run.hpp"

#include <algorithm>
#include <functional>
#include <ranges>
#include <utility>

#include "cli/commands/consent.hpp"
#include "cli/commands/run_files.hpp"
#include "cli/faults/node_ids.hpp"
#include "cli/view/plan_text.hpp"
#include "cli/view/words.hpp"
#include "cli/workload/trial.hpp"
#include "common/base/printable.hpp"
#include "common/cluster/measured.hpp"
#include "common/cluster/membership.hpp"
#include "common/cluster/steady_state.hpp"
#include "common/report/checks.hpp"
#include "common/report/formats.hpp"
#include "common/report/sentences.hpp"
#include "common/report/tables.hpp"
#include "common/wire/json_write.hpp"

namespace faultline::cli {

namespace {

using namespace std::chrono_literals;
using api::ExperimentState;

constexpr std::chrono::seconds kRevertMargin{60};  ///< A drain cannot be called back.
constexpr std::chrono::minutes kReportMost{15};    ///< A report ends ten minutes after its faults.
constexpr std::chrono::seconds kReportBegins{15};  ///< The exporter learns of a run within seconds.
constexpr std::int64_t kNodesForQuorum = 3;        ///< With fewer, no range can lose a replica.

SteadyTime from_now(milliseconds time) { return std::chrono::steady_clock::now() + time; }
bool is_past(SteadyTime time) { return std::chrono::steady_clock::now() > time; }

RunEnd failed(RunEnd result, ExitCode code, std::string trouble) {
  result.code = code;
  result.trouble = std::move(trouble);
  return result;
}

/// Returns how many nodes the cluster has, with those that chaosd knows and that may still join.
std::int64_t size_of(const ClusterSnapshot& state) {
  return std::max(std::ranges::count_if(state.nodes, is_member), std::ssize(state.targets));
}

/// Fails if the cluster has too few nodes ever to reach the scenario's steady state.
Status check_size(const Scenario& scenario, const ClusterSnapshot& state) {
  const auto steady = scenario.steady_state();
  const auto size = size_of(state);
  const auto refuse = [&](const std::string& name, const std::string& needs) {
    return in_terms_of_file(scenario, {ErrorCode::conflict,
                                       "the steady state cannot be reached: " + name + " needs " +
                                           needs + ", and the cluster has " + counted(size, "node"),
                                       "/steady_state"});
  };
  if (!state.cluster.nodes_known) return kDone;
  if (steady.nodes_up > size) return refuse("nodes_up", counted(*steady.nodes_up, "node"));
  if (const auto spare = steady.can_lose_nodes.value_or(0); needed_to_survive(spare) > size)
    return refuse("can_lose_nodes", counted(needed_to_survive(spare), "node"));
  if (const auto most = steady.ranges_underreplicated;
      most && state.ranges_underreplicated > most && size < kNodesForQuorum &&
      !state.verdict.lacks.empty())
    return refuse("ranges_underreplicated", counted(kNodesForQuorum, "node"));
  return kDone;
}

/// The part of the steady state that a cluster may be too small for. chaosd checks all of it when a
/// run begins.
Status check_node_counts(const Scenario& scenario, const ClusterSnapshot& state) {
  const auto needed = scenario.steady_state().nodes_up.value_or(0);
  const auto up = state.cluster.nodes_up;
  if (up < needed) {
    const auto advice = std::ssize(state.nodes) < needed
                            ? "try `faultline demo --nodes " + std::to_string(needed) + "`"
                            : "see `faultline status`";
    return Error{ErrorCode::conflict, "it needs " + counted(needed, "node") + " up, not " +
                                          std::to_string(up) + "; " + advice};
  }
  const auto spare = scenario.steady_state().can_lose_nodes;
  if (state.verdict.can_lose_nodes >= spare) return kDone;
  return Error{ErrorCode::conflict, "it needs a cluster that is known to survive the loss of " +
                                        counted(spare.value_or(0), "node") +
                                        "; see `faultline status`"};
}

/// Returns why the scenario's steady state does not hold in `state`, or an empty string if it
/// holds. chaosd decides that again when the run begins. The function is pure.
std::string why_not_steady(const Scenario& scenario, const ClusterSnapshot& state) {
  return faultline::why_not_steady(scenario.steady_state(),
                                   {state.cluster.nodes_up, state.verdict.can_lose_nodes,
                                    state.ranges_unavailable, state.ranges_underreplicated});
}

/// Returns a sentence on the nodes that have yet to catch up, or "" if the exporter names none.
std::string why_not_caught_up(Session& session) {
  const auto state = session.exporter().state();
  return state ? state->healing.catch_up.sentence : "";
}

/// Returns whether the cluster has all its nodes up, but cannot lose one although it is large
/// enough. A new cluster is so until its ranges have been replicated.
bool may_be_new(Session& session) {
  const auto state = session.exporter().state();
  return state && state->cluster.nodes_up == std::ranges::count_if(state->nodes, is_member) &&
         size_of(*state) >= kNodesForQuorum && state->verdict.can_lose_nodes.value_or(0) == 0;
}

/// For who asks only whether it is possible: a forecast waits for signs of life, for seconds.
constexpr bool kNoForecast = false;

Result<client::Received<api::ExperimentPlan>> plans_from(Session& session, const Scenario& scenario,
                                                         bool with_forecast = true) {
  auto plans = session.chaosd().plan_experiment(scenario.order, with_forecast);
  if (plans) return plans;
  return in_terms_of_file(scenario, plans.error());
}

/// Prints the caveats of a scenario that limits the time of a rebuilding. Returns false if chaosd
/// cannot plan the scenario yet.
bool warn_of_rebuilding(Session& session, const Scenario& scenario) {
  if (!scenario.experiment.expect.rebuilt_within) return true;
  const auto plans = plans_from(session, scenario, kNoForecast);
  if (!plans) return false;
  for (const auto& step : plans->steps) {
    if (!step.plan) continue;
    for (const auto& caveat : step.plan->caveats) session.say(caveat_text(caveat));
  }
  return true;
}

/// Returns the checks with what they have printed. None passes unless the run's record says so.
std::vector<report::Check> as_recorded(std::vector<report::Check> own,
                                       const report::Report& report) {
  for (auto [one, recorded] : std::views::zip(own, report::checks_of(report))) {
    if (one.state != YesNo::yes || recorded.state != YesNo::cannot_tell) continue;
    one.state = YesNo::cannot_tell;
    one.sentence += ", but chaosd did not learn that in time";
  }
  return own;
}

/// Says which alerts the scenario takes for pages, if it expects any.
void tell_pages(Session& session, const Scenario& scenario) {
  const auto& all = scenario.experiment.expect.alerts;
  if (!all) return;
  const auto first = std::ranges::find_if(*all, [](const auto& one) { return one.pages == true; });
  if (first == all->end()) return;
  const auto view = session.exporter().alerts(first->selected(), 3s);
  if (view && !view->selections.empty() && !view->selections.front().pages.empty())
    session.say(view->selections.front().pages + " To choose others, use --pages LABEL=VALUE.");
}

}  // namespace

RunEnd ScenarioRunner::dry_run(const Scenario& scenario) {
  RunEnd end{kOk, scenario.path, "this was a dry run; nothing was broken"};
  session_.say("Plan of " + printable(scenario.path) + ": " + scenario.experiment.name);
  const auto plan = plans_from(session_, scenario);
  if (!plan) return {exit_code_of(plan.error()), scenario.path, plan.error().message};
  end.plan = plan->document;
  tell_pages(session_, scenario);
  std::string text = workload::definition_text(scenario.application);
  if (!scenario.application.first_command().empty()) text += "Commands need --allow-commands.\n";
  std::size_t number = 0;
  std::string refusal;
  bool asks = false;
  for (const auto& step : plan->steps) {
    text += "\n" + session_.paint()(Tone::strong, step_title(step, ++number)) + "\n";
    if (!step.plan) continue;
    text += plan_text(*step.plan, needs_consent(*step.plan), session_.paint());
    if (refusal.empty() && is_refused(*step.plan)) refusal = refusal_text(*step.plan);
    asks = asks || needs_consent(*step.plan);
  }
  if (asks && !scenario.accept.empty()) {
    text += "\nThe scenario accepts " + listed(scenario.accept) + ".\n";
  }
  if (const auto state = session_.exporter().state()) {
    const auto why = why_not_steady(scenario, *state);
    const auto fits = check_size(scenario, *state);
    if (!fits) text += "\nIt would not run: " + fits.error().message + ".\n";
    if (fits && !why.empty()) text += "\nIt would wait first: " + why + ".\n";
  }
  session_.say(text);
  end.is_skipped = refusal.empty();
  if (refusal.empty()) return end;
  end.code = kCouldNotRun;
  end.trouble = "chaosd would refuse it: " + refusal;
  return end;
}

Status ScenarioRunner::check(const Scenario& scenario) {
  await_probe(scenario);
  if (auto ids = await_node_ids(session_, scenario.order, &interrupt_); !ids) return ids;
  const auto plans = plans_from(session_, scenario, kNoForecast);
  // A target that is down now may be up at its turn.
  const bool may_pass = plans || (plans.error().code == ErrorCode::conflict &&
                                  !plans.error().field.ends_with("/kind"));
  if (!may_pass) return plans.error();
  return check_expectations(scenario);
}

Status ScenarioRunner::check_now(const Scenario& scenario) {
  const auto state = session_.exporter().state();
  if (!state) return state.error();
  if (auto enough = check_node_counts(scenario, *state); !enough) return enough;
  const auto plans = plans_from(session_, scenario, kNoForecast);
  if (!plans) return plans.error();
  for (const auto& step : plans->steps) {
    if (step.plan && is_refused(*step.plan)) {
      return Error{ErrorCode::conflict, refusal_text(*step.plan)};
    }
  }
  if (auto alone = check_alone(); !alone) return alone;
  return check_expectations(scenario);
}

Status ScenarioRunner::check_expectations(const Scenario& scenario) {
  const auto state = session_.exporter().state();
  if (!state) return state.error();
  if (std::ranges::count(state->sources, "containers", &SourceHealth::name) == 0) {
    return Error{ErrorCode::unavailable,
                 "this exporter does not report faults; start it with --chaosd.address, or "
                 "use `faultline up --containers`"};
  }
  const Measured measured = measured_in(*state);
  const auto* need = unmet_need(scenario.experiment.expect, measured);
  if (need == nullptr) return kDone;
  const std::string name = need->name;
  if (measured.probe_enabled) {
    return Error{
        ErrorCode::unavailable,
        name + " cannot be checked yet: the probe has not begun to write; see `faultline doctor`"};
  }
  const auto sentence = name + " cannot be checked: " + need->lack +
                        "; add --probe to `faultline up`, or --collector.probe to the exporter";
  return in_terms_of_file(scenario, {ErrorCode::invalid, sentence, "/expect/" + name});
}

void ScenarioRunner::await_probe(const Scenario& scenario) {
  const SteadyTime deadline = from_now(options_.steady_timeout);
  for (bool waiting = false; !interrupt_.seen() && !is_past(deadline); interrupt_.wait(500ms)) {
    const auto state = session_.exporter().state();
    if (!state) return;
    const Measured measured = measured_in(*state);
    if (!measured.probe_enabled || unmet_need(scenario.experiment.expect, measured) == nullptr)
      return;
    if (!std::exchange(waiting, true)) session_.say("Waiting: the probe has not begun to write");
  }
}

Status ScenarioRunner::check_alone() {
  const auto open = session_.chaosd().open_experiments();
  if (!open) return open.error();
  for (const auto& one : open->experiments) {
    if (one.state != ExperimentState::running && one.state != ExperimentState::stopping) continue;
    return Error{ErrorCode::conflict, "scenario " + one.name + " (" + one.id + ") is " +
                                          one.state.spelling +
                                          "; wait until it ends, or stop it with `faultline heal`"};
  }
  return kDone;
}

Status ScenarioRunner::await_last_run() {
  if (auto alone = check_alone(); !alone) return alone;
  const SteadyTime deadline = from_now(options_.steady_timeout);
  for (bool waiting = false; !interrupt_.seen(); interrupt_.wait(1s)) {
    const auto state = session_.exporter().state();
    const auto last = state ? state->judgement.incident : std::nullopt;
    if (!last || last->closed_at || last->of_run != true) return kDone;
    const auto why = "the run " + last->id + " has not been judged yet";
    if (is_past(deadline)) return Error{ErrorCode::conflict, why + "; see `faultline status`"};
    if (!std::exchange(waiting, true)) session_.say("Waiting: " + why);
  }
  return Error{ErrorCode::conflict, "interrupted"};
}

Status ScenarioRunner::agree(const Scenario& scenario, const std::vector<api::Plan>& plans) const {
  const auto by_scenario = [&](const auto& plan) { return is_accepted(plan, scenario.accept); };
  if (options_.yes || std::ranges::all_of(plans, by_scenario)) return kDone;
  return consent(plans, session_.paint(), interrupt_, "add --yes to run it anyway");
}

Result<client::Received<ClusterSnapshot>> ScenarioRunner::await_steady(const Scenario& scenario) {
  if (auto alone = check_alone(); !alone) return alone.error();
  const SteadyTime deadline = from_now(options_.steady_timeout);
  for (bool waiting = false; !interrupt_.seen(); interrupt_.wait(1s)) {
    auto state = session_.exporter().state();
    auto why = state ? why_not_steady(scenario, *state) : state.error().message;
    if (why.empty() && !state->cluster.cluster_id)
      why = "the exporter has not read its cluster yet";
    if (why.empty()) return state;
    if (is_past(deadline)) {
      return in_terms_of_file(scenario, {ErrorCode::conflict, why, state ? "/steady_state" : ""});
    }
    if (!std::exchange(waiting, true)) session_.say("Waiting: " + why);
  }
  return Error{ErrorCode::conflict, "interrupted"};
}

Result<client::Received<api::ExperimentRecord>> ScenarioRunner::begin(
    const Scenario& scenario, const workload::WorkloadRunner& trial) {
  if (auto alone = check_alone(); !alone) return alone.error();
  auto order = scenario.order;
  client::add_client(order, heartbeat_of(trial.declared()));
  bool has_accepted = false;
  bool has_warned = false;
  const SteadyTime deadline = from_now(options_.steady_timeout);
  bool waiting = false;
  while (true) {
    if (auto goes_on = trial.may_go_on(); !goes_on) return goes_on.error();
    if (const auto behind = why_not_caught_up(session_); !behind.empty() && !is_past(deadline)) {
      if (!std::exchange(waiting, true)) session_.say("Waiting: " + behind);
      interrupt_.wait(1s);
      continue;
    }
    const bool may_become_safe = !has_accepted && !is_past(deadline) && may_be_new(session_);
    has_warned = has_warned || warn_of_rebuilding(session_, scenario);
    auto created = session_.chaosd().create_experiment(order, interrupt_.descriptor());
    if (created) return created;
    if (session_.chaosd().is_result_unknown()) {
      return Error{ErrorCode::timeout, unknown_result_text("the run", created.error(), interrupt_)};
    }
    const Error error = in_terms_of_file(scenario, created.error());
    const auto to_accept = session_.chaosd().plans_to_accept();
    // An exporter that has just started does not know yet which node has a role.
    const auto& field = created.error().field;
    const bool not_steady = error.code == ErrorCode::conflict &&
                            (field.starts_with("/steady_state") || field.starts_with("/expect/") ||
                             field.ends_with("/select/role") || field.ends_with("/revert_when"));
    if (!to_accept && !not_steady) return error;
    if (is_past(deadline) && (not_steady || has_accepted)) return error;
    if (to_accept && !may_become_safe) {
      if (auto agreed = agree(scenario, to_accept->plans); !agreed) return agreed.error();
      client::accept_plan(order, to_accept->plan_hash);
      has_accepted = true;
      continue;
    }
    if (!std::exchange(waiting, true))
      session_.say("Waiting: " +
                   (to_accept ? "the cluster cannot lose a node yet" : created.error().message));
    interrupt_.wait(1s);
  }
}

Result<workload::SqlAccess> ScenarioRunner::prepare(const Scenario& scenario) {
  const auto first = session_.exporter().state();
  if (auto fits = first ? check_size(scenario, *first) : Status{kDone}; !fits) return fits.error();
  if (auto judged = await_last_run(); !judged) return judged.error();
  Result<workload::SqlAccess> access = workload::SqlAccess{};
  if (!scenario.application.empty()) {
    const auto state = await_steady(scenario);
    access = state ? session_.context().sql_access(*state) : state.error();
  }
  if (!access) return access;
  const auto is_one_cluster = session_.context().check();
  return is_one_cluster ? access : is_one_cluster.error();
}

RunEnd ScenarioRunner::run(const Scenario& scenario) {
  session_.say("Running " + scenario.path + ": " + scenario.experiment.name);
  tell_pages(session_, scenario);
  const auto access = prepare(scenario);
  const auto say = [this](const std::string& line) {
    session_.say(clock_text(SystemClock{}.wall()) + "  " + line);
  };
  workload::WorkloadRunner trial{scenario.application, access ? *access : workload::SqlAccess{},
                                 session_.book(), interrupt_, say};
  const Status ready = access ? trial.prepare() : access.error();
  RunEnd end{kInterrupted, scenario.path, "interrupted; nothing was broken"};
  if (ready) {
    end = run_faults(scenario, trial);
  } else if (!interrupt_.seen()) {
    const auto code = access ? kCouldNotRun : exit_code_of(access.error());
    end = failed(end, code, ready.error().message + "; nothing was broken");
  }
  end.checks = trial.results();
  if (heartbeats_) heartbeats_->report(end.checks);
  heartbeats_.reset();
  // A check that fails before the first fault says nothing about the faults.
  const bool has_failed = std::ranges::any_of(end.checks, [&](const report::Check& one) {
    return one.state == YesNo::no && (ready || one.kind == report::CheckKind::workload);
  });
  if (has_failed && end.code == kCouldNotRun) end.code = kNo;
  return end;
}

/// Prints a line of progress. A line that arrives late gets the time of the line before it, so
/// that the printed times run forwards.
void ScenarioRunner::say_at(WallTime at, const std::string& sentence) {
  said_at_ = std::max(said_at_, at);
  session_.say(clock_text(said_at_) + "  " + printable(sentence));
}

/// Prints the new lines of the run's story. chaosd has told of the faults themselves.
void ScenarioRunner::tell_story(const std::string& run) {
  if (!is_past(story_due_)) return;
  const auto state = session_.exporter().state();
  // An exporter that hangs must not keep us from following chaosd.
  story_due_ = from_now(state ? 1s : 15s);
  if (!state || !state->judgement.incident || state->judgement.incident->id != run) return;
  const auto& story = state->judgement.incident->story;
  for (auto& told = lines_told_[run]; told < story.size(); ++told) {
    const auto& line = story[told];
    if (line.code != LineCode::fault_began && line.code != LineCode::fault_ended)
      say_at(line.at, line.sentence);
  }
}

RunEnd ScenarioRunner::run_faults(const Scenario& scenario, workload::WorkloadRunner& trial) {
  RunEnd result{kOk, scenario.path, ""};
  const auto created = begin(scenario, trial);
  if (!created) {
    const Error& error = created.error();
    if (error.code == ErrorCode::timeout) {
      return failed(result, interrupt_.seen() ? kInterrupted : kNotReverted, error.message);
    }
    if (interrupt_.seen()) return failed(result, kInterrupted, "interrupted; nothing was broken");
    return failed(result, exit_code_of(error), error.message);
  }
  heartbeats_.emplace(session_.chaosd().connection(), created->id);
  trial.watch();
  const SteadyTime began = from_now(0s);
  ChaosWatch watch{session_.chaosd(), interrupt_, std::bind_front(&ScenarioRunner::say_at, this)};
  api::ExperimentRecord experiment = *created;
  const auto outcome = watch.until_over(experiment, from_now(longest_run(*created) + kRevertMargin),
                                        [&] { tell_story(created->id + ".1"); });
  switch (outcome.end) {
    case ChaosWatch::End::interrupted:
      trial.interrupt();
      result = revert(result, experiment, watch);
      return with_report_so_far(result, created->id + ".1", trial);
    case ChaosWatch::End::late:
      return failed(result, kNotReverted,
                    "a fault may still be active" +
                        (outcome.trouble.empty() ? "" : ": " + outcome.trouble) +
                        "; run `faultline heal`");
    case ChaosWatch::End::done: break;
  }
  return conclude(result, experiment, std::chrono::ceil<milliseconds>(from_now(0s) - began), trial);
}

RunEnd ScenarioRunner::revert(const RunEnd& result, api::ExperimentRecord& experiment,
                              ChaosWatch& watch) {
  interrupt_.reset();
  session_.say("Interrupted: reverting every fault");
  if (const auto asked = session_.chaosd().stop_experiment(experiment.id); !asked) {
    return failed(result, kNotReverted,
                  asked.error().message + "; each fault stays until its deadline");
  }
  switch (watch.until_over(experiment, from_now(kRevertMargin)).end) {
    case ChaosWatch::End::done:
      return failed(result, kInterrupted, "interrupted; every fault is reverted");
    case ChaosWatch::End::interrupted:
      return failed(result, kInterrupted,
                    "interrupted; chaosd continues to revert, see `faultline status`");
    case ChaosWatch::End::late: break;
  }
  return failed(result, kNotReverted,
                "not everything was reverted within 60 s; chaosd keeps trying, see "
                "`faultline status`");
}

RunEnd ScenarioRunner::conclude(RunEnd result, const api::Experiment& experiment, milliseconds took,
                                workload::WorkloadRunner& trial) {
  if (!experiment.last_run) {
    return failed(result, kCouldNotRun, "it did not run: " + experiment.reason);
  }
  const api::ExperimentRun& last = *experiment.last_run;
  const auto ending = report::ending_words(last.state.spelling, last.reason);
  if (last.state == ExperimentState::refused) return failed(result, kCouldNotRun, ending);
  session_.say(std::string{"Waiting until the cluster has healed"} +
               (experiment.expect.alerts ? ", and Prometheus has evaluated its rules" : ""));
  const auto id = experiment.id + "." + std::to_string(std::max<std::int64_t>(last.number, 1));
  auto report = await_report(id, report::Stage::checking);
  if (report) {
    trial.finish(report->healed_at);
    if (heartbeats_) heartbeats_->report(trial.results());
    if (!report->closed_at) report = await_report(id, report::Stage::judged);
  }
  if (!report && interrupt_.seen()) {
    trial.interrupt();
    return with_report_so_far(failed(result, kInterrupted, "interrupted; every fault is reverted"),
                              id, trial);
  }
  if (!report) {
    const auto from = last.started_at.value_or(WallTime{});
    const auto sentence = "nothing is known about the run, from +0 s to " +
                          report::offset_text(took) + ": " + report.error().message;
    result.unseen = {{from, from + took, UnseenPart::everything, sentence}};
    return failed(result, kCouldNotRun, "cannot tell: " + sentence);
  }
  report::add_checks(*report, as_recorded(trial.results(), *report));
  const YesNo said = report::result_of(*report);
  result.unseen = report->unseen;
  result.report = std::move(report).value();
  if (result.report->checks && interrupt_.seen()) {
    return failed(result, kInterrupted, "interrupted; every fault is reverted");
  }
  if (said == YesNo::no) return failed(result, kNo, "");
  if (last.state != ExperimentState::done) return failed(result, kCouldNotRun, ending);
  if (said != YesNo::yes && said != YesNo::nothing_checked) result.code = kCouldNotRun;
  return result;
}

RunEnd ScenarioRunner::with_report_so_far(RunEnd result, const std::string& id,
                                          workload::WorkloadRunner& trial) {
  // The exporter hears within moments that the faults have ended. Before, its report is wrong.
  const SteadyTime deadline = from_now(3s);
  interrupt_.reset();
  while (!interrupt_.is_repeated() && !is_past(deadline)) {
    const auto text = session_.exporter().report_text(id, 3s);
    auto report = text ? report::read_report(*text) : text.error();
    const auto has_ended = [](const auto& fault) { return !is_open(fault.state); };
    if (!report || report->faults.empty() || !std::ranges::all_of(report->faults, has_ended)) {
      interrupt_.wait(200ms);
      continue;
    }
    report::mark_interrupted(*report);
    report::add_checks(*report, trial.results());
    result.unseen = report->unseen;
    result.report = std::move(report).value();
    break;
  }
  return result;
}

Result<report::Report> ScenarioRunner::await_report(const std::string& id, report::Stage stage) {
  const SteadyTime deadline = from_now(kReportMost);
  SteadyTime back_by = from_now(options_.exporter_timeout);
  SteadyTime known_by = from_now(kReportBegins);
  for (bool away = false; !interrupt_.seen() && !is_past(deadline); interrupt_.wait(1s)) {
    const auto text = session_.exporter().report_text(id, kReportPatience);
    if (!text && text.error().code != ErrorCode::not_found) {
      if (is_past(back_by)) return text.error();
      if (!std::exchange(away, true)) session_.say("Waiting: " + text.error().message);
      known_by = from_now(kReportBegins);
      continue;
    }
    away = false;
    back_by = from_now(options_.exporter_timeout);
    if (!text) {
      if (!is_past(known_by)) continue;
      return Error{ErrorCode::not_found,
                   "the exporter has no report " + id +
                       "; it forgets runs when it is restarted without --recorder.dir"};
    }
    tell_story(id);
    auto report = report::read_report(*text);
    if (!report || report->closed_at) return report;
    if (report->experiment && report->experiment->stage >= stage) return report;
    known_by = from_now(kReportBegins);
  }
  return Error{ErrorCode::timeout,
               "the exporter did not close its report within " + duration_text(kReportMost)};
}

}  // namespace faultline::cli
