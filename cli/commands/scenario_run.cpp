#include "cli/commands/scenario_run.hpp"

#include <algorithm>
#include <utility>

#include "cli/application/trial.hpp"
#include "cli/commands/consent.hpp"
#include "cli/commands/flags.hpp"
#include "cli/commands/run_files.hpp"
#include "cli/commands/run_preview.hpp"
#include "cli/faults/node_ids.hpp"
#include "cli/view/json_at.hpp"
#include "cli/view/plan_text.hpp"
#include "cli/view/words.hpp"
#include "common/report/checks.hpp"
#include "common/report/formats.hpp"
#include "common/report/tables.hpp"

namespace faultline::cli {

namespace {

using namespace std::chrono_literals;
using nlohmann::json;

constexpr const char* kExperiments = "/api/chaos/v1/experiments";
constexpr std::chrono::seconds kRevertMargin{60};  ///< A drain cannot be called back.
constexpr std::chrono::minutes kReportMost{15};    ///< A report ends ten minutes after its faults.
constexpr std::chrono::seconds kReportBegins{15};  ///< The exporter learns of a run within seconds.

SteadyTime from_now(milliseconds time) { return std::chrono::steady_clock::now() + time; }
bool is_past(SteadyTime time) { return std::chrono::steady_clock::now() > time; }

RunEnd failed(RunEnd result, ExitCode code, std::string trouble) {
  result.code = code;
  result.trouble = std::move(trouble);
  return result;
}

/// The part of the steady state that a cluster may be too small for. chaosd checks all of it when a
/// run begins.
Status check_node_counts(const Scenario& scenario, const json& state) {
  const auto needed = number_at(scenario.order, "steady_state/nodes_up").value_or(0);
  const auto up = number_at(state, "cluster/nodes_up").value_or(0);
  if (up < needed) {
    const auto advice = std::ssize(list_at(state, "nodes")) < needed
                            ? "try `faultline demo --nodes " + std::to_string(needed) + "`"
                            : "see `faultline status`";
    return Error{ErrorCode::conflict, "it needs " + counted(needed, "node") + " up, not " +
                                          std::to_string(up) + "; " + advice};
  }
  const auto spare = number_at(scenario.order, "steady_state/can_lose_nodes");
  if (number_at(state, "verdict/can_lose_nodes") >= spare) return kDone;
  return Error{ErrorCode::conflict, "it needs a cluster that is known to survive the loss of " +
                                        counted(spare.value_or(0), "node") +
                                        "; see `faultline status`"};
}

/// For who asks only whether it is possible: a forecast waits for signs of life, for seconds.
constexpr const char* kNoForecast = "?forecast=0";

Result<json> plans_from(Session& session, const Scenario& scenario, const std::string& query) {
  auto plans = session.chaosd().post("/api/chaos/v1/experiment-plans" + query, scenario.order,
                                     kPlanPatience);
  if (plans) return plans;
  return in_terms_of_file(scenario, plans.error());
}

}  // namespace

Result<json> ScenarioRunner::plan(const Scenario& scenario) {
  return plans_from(session_, scenario, "");
}

Status ScenarioRunner::check(const Scenario& scenario) {
  json faults = json::array();
  for (const auto& step : list_at(scenario.order, "steps")) {
    for (const auto& fault : list_at(step, "faults")) faults.push_back(fault);
  }
  if (auto ids = await_node_ids(session_, faults, &interrupt_); !ids) return ids;
  const auto plans = plans_from(session_, scenario, kNoForecast);
  // A target that is down now may be up at its turn.
  if (!plans && plans.error().code != ErrorCode::conflict) return plans.error();
  return check_expectations(scenario);
}

Status ScenarioRunner::check_now(const Scenario& scenario) {
  const auto state = session_.exporter().get("/api/v1/state");
  if (!state) return state.error();
  if (auto enough = check_node_counts(scenario, *state); !enough) return enough;
  const auto plans = plans_from(session_, scenario, kNoForecast);
  if (!plans) return plans.error();
  for (const auto& step : list_at(*plans, "steps")) {
    const auto why = refusal_of(at(step, "plan"));
    if (!why.empty()) return Error{ErrorCode::conflict, why};
  }
  if (auto alone = check_alone(); !alone) return alone;
  return check_expectations(scenario);
}

Status ScenarioRunner::check_expectations(const Scenario& scenario) {
  const auto state = session_.exporter().get("/api/v1/state");
  if (!state) return state.error();
  const auto& sources = list_at(*state, "sources");
  const auto has_source = [&](std::string_view name) {
    return std::any_of(sources.begin(), sources.end(),
                       [&](const json& source) { return text_at(source, "name") == name; });
  };
  if (!has_source("containers")) {
    return Error{ErrorCode::unavailable,
                 "this exporter does not report faults; start it with --chaosd.address, or "
                 "use `faultline up --containers`"};
  }
  const json& expect = at(scenario.order, "expect");
  const auto refuse = [&](const std::string& name, const std::string& what) {
    if (has_source("probe")) {
      return Error{ErrorCode::unavailable,
                   name +
                       " cannot be checked yet: the probe has not begun to write; try again, "
                       "or see `faultline doctor`"};
    }
    return in_terms_of_file(scenario,
                            {ErrorCode::invalid,
                             name + " cannot be checked: there " + what +
                                 "; add --probe to `faultline up`, or --collector.probe to "
                                 "the exporter",
                             "/expect/" + name});
  };
  const bool has_probe = is_true_at(*state, "ledger/on");
  if (expect.contains("writes_lost") && !has_probe) {
    return refuse("writes_lost", "is no ledger of writes");
  }
  for (const char* name : {"stale_reads", "p99_ms", "writes_failed_percent"}) {
    if (expect.contains(name) && !has_probe) return refuse(name, "is no probe that writes");
  }
  if (expect.contains("clients_back_within_s") && !has_probe && !has_source("metrics")) {
    return refuse("clients_back_within_s", "are no client figures");
  }
  return kDone;
}

Status ScenarioRunner::check_alone() {
  const auto open = session_.chaosd().get(kExperiments);
  if (!open) return open.error();
  for (const auto& one : list_at(*open, "experiments")) {
    const auto state = text_at(one, "state");
    if (state != "running" && state != "stopping") continue;
    return Error{ErrorCode::conflict, "experiment " + text_at(one, "id") + " (" +
                                          text_at(one, "name") + ") is " + state +
                                          "; wait until it ends, or stop it with `faultline heal`"};
  }
  return kDone;
}

Status ScenarioRunner::agree(const Scenario& scenario, const json& plans) const {
  const auto accepted = [&](const json& risk) {
    const auto kind = text_at(risk, "kind");
    const auto& all = scenario.accept;
    return kind == "lease_loss" || kind == "under_replication" ||
           std::find(all.begin(), all.end(), kind) != all.end();
  };
  const bool all = std::all_of(plans.begin(), plans.end(), [&](const json& plan) {
    const json& risks = list_at(plan, "risks");
    return std::all_of(risks.begin(), risks.end(), accepted);
  });
  if (all || options_.yes) return kDone;
  return consent(plans, session_.paint(), interrupt_,
                 "add `accept` to " + scenario.path + ", or --yes, to run it all the same");
}

Result<json> ScenarioRunner::await_steady(const Scenario& scenario) {
  if (auto alone = check_alone(); !alone) return alone.error();
  const SteadyTime deadline = from_now(options_.steady_timeout);
  for (bool waiting = false; !interrupt_.seen(); interrupt_.wait(1s)) {
    auto state = session_.exporter().get("/api/v1/state");
    const auto why = state ? why_not_steady(scenario, *state) : state.error().message;
    if (why.empty()) return state;
    if (is_past(deadline)) {
      return in_terms_of_file(scenario, {ErrorCode::conflict, why, state ? "/steady_state" : ""});
    }
    if (!std::exchange(waiting, true)) session_.say("Waiting: " + why);
  }
  return Error{ErrorCode::conflict, "interrupted"};
}

Result<json> ScenarioRunner::begin(const Scenario& scenario, const application::Trial& trial) {
  if (auto alone = check_alone(); !alone) return alone.error();
  json order = scenario.order;
  const SteadyTime deadline = from_now(options_.steady_timeout);
  bool waiting = false;
  while (true) {
    if (auto goes_on = trial.may_go_on(); !goes_on) return goes_on.error();
    if (const auto behind = why_not_caught_up(session_); !behind.empty() && !is_past(deadline)) {
      if (!std::exchange(waiting, true)) session_.say("Waiting: " + behind);
      interrupt_.wait(1s);
      continue;
    }
    auto created = session_.chaosd().post(kExperiments, order, kPlanPatience);
    if (created) return created;
    const Error error = in_terms_of_file(scenario, created.error());
    const json problem = session_.chaosd().last_problem();
    const bool wants_consent = text_at(problem, "code") == "plan_not_accepted";
    // An exporter that has just started does not know yet which node has a role.
    const auto& field = created.error().field;
    const bool not_steady = error.code == ErrorCode::conflict &&
                            (field.starts_with("/steady_state") || field.ends_with("/select/role"));
    if (!wants_consent && !not_steady) return error;
    if (is_past(deadline) && (not_steady || order.contains("accept_plan"))) return error;
    if (wants_consent) {
      if (auto agreed = agree(scenario, list_at(problem, "plans")); !agreed) return agreed.error();
      order["accept_plan"] = text_at(problem, "plan_hash");
      continue;
    }
    if (!std::exchange(waiting, true)) session_.say("Waiting: " + created.error().message);
    interrupt_.wait(1s);
  }
}

RunEnd ScenarioRunner::run(const Scenario& scenario) {
  session_.say("Running " + scenario.path + ": " + text_at(scenario.order, "name"));
  auto access = options_.sql;
  Status ready = kDone;
  if (!scenario.application.empty()) {
    const auto state = await_steady(scenario);
    if (state) access.find_nodes(*state);
    if (!state) ready = state.error();
  }
  const auto say = [this](const std::string& line) {
    session_.say(clock_text(SystemClock{}.wall()) + "  " + line);
  };
  application::Trial trial{scenario.application, access, session_.book(), interrupt_, say};
  if (ready) ready = trial.prepare();
  RunEnd end{kInterrupted, scenario.path, "interrupted; nothing was broken"};
  if (ready) {
    end = run_faults(scenario, trial);
  } else if (!interrupt_.seen()) {
    end = failed(end, kCouldNotRun, ready.error().message + "; nothing was broken");
  }
  end.checks = trial.results();
  // A check that fails before the first fault says nothing about the faults.
  const bool has_failed = std::ranges::any_of(end.checks, [&](const report::Check& one) {
    return one.state == report::CheckState::failed &&
           (ready || one.kind == report::CheckKind::workload);
  });
  if (has_failed && end.code == kCouldNotRun) end.code = kNo;
  return end;
}

RunEnd ScenarioRunner::run_faults(const Scenario& scenario, application::Trial& trial) {
  RunEnd result{kOk, scenario.path, ""};
  const auto created = begin(scenario, trial);
  if (!created) {
    const Error& error = created.error();
    if (error.code == ErrorCode::timeout) {
      return failed(result, kNotReverted,
                    error.message +
                        "; it may run all the same: see `faultline status`, or run "
                        "`faultline heal`");
    }
    if (interrupt_.seen()) return failed(result, kInterrupted, "interrupted; nothing was broken");
    return failed(result, exit_code_of(error), error.message);
  }
  trial.watch();
  const SteadyTime began = from_now(0s);
  RunWatch watch{session_.chaosd(), interrupt_, *created, [this](const json& event) {
                   const auto time = from_ms(number_at(event, "at_ms").value_or(0));
                   session_.say(clock_text(time) + "  " + text_at(event, "sentence"));
                 }};
  const auto outcome = watch.until_over(from_now(longest_run(*created) + kRevertMargin));
  switch (outcome.end) {
    case RunWatch::End::interrupted:
      trial.interrupt();
      result = revert(result, text_at(*created, "id"), watch);
      return with_report_so_far(result, text_at(*created, "id") + ".1", trial);
    case RunWatch::End::late:
      return failed(result, kNotReverted,
                    "a fault may not be reverted" +
                        (outcome.trouble.empty() ? "" : ": " + outcome.trouble) +
                        "; run `faultline heal`");
    case RunWatch::End::over: break;
  }
  return conclude(result, outcome.experiment, std::chrono::ceil<milliseconds>(from_now(0s) - began),
                  trial);
}

RunEnd ScenarioRunner::revert(RunEnd result, const std::string& id, RunWatch& watch) {
  interrupt_.reset();
  session_.say("Interrupted: reverting every fault");
  if (const auto asked = session_.chaosd().remove(std::string{kExperiments} + "/" + id); !asked) {
    return failed(result, kNotReverted,
                  asked.error().message + "; each fault stays until its deadline");
  }
  switch (watch.until_over(from_now(kRevertMargin)).end) {
    case RunWatch::End::over:
      return failed(result, kInterrupted, "interrupted; every fault is reverted");
    case RunWatch::End::interrupted:
      return failed(result, kInterrupted,
                    "interrupted; chaosd goes on reverting, see `faultline status`");
    case RunWatch::End::late: break;
  }
  return failed(result, kNotReverted,
                "not everything was reverted within 60 s; chaosd keeps trying, see "
                "`faultline status`");
}

RunEnd ScenarioRunner::conclude(RunEnd result, const json& experiment, milliseconds took,
                                application::Trial& trial) {
  const auto state = text_at(experiment, "last_run/state");
  const auto reason = text_at(experiment, "last_run/reason");
  if (at(experiment, "last_run").is_null()) {
    return failed(result, kCouldNotRun, "it did not run: " + text_at(experiment, "reason"));
  }
  if (state == "refused") return failed(result, kCouldNotRun, "the run was refused: " + reason);
  const auto number = number_at(experiment, "last_run/number").value_or(1);
  session_.say("Waiting until the cluster has healed");
  const auto id = text_at(experiment, "id") + "." + std::to_string(number);
  auto report = await_report(id);
  if (!report && interrupt_.seen()) {
    trial.interrupt();
    return with_report_so_far(failed(result, kInterrupted, "interrupted; every fault is reverted"),
                              id, trial);
  }
  if (!report) {
    const auto from = from_ms(number_at(experiment, "last_run/started_at_ms").value_or(0));
    const auto sentence = "nothing is known of the whole run, from +0 s to " +
                          report::offset_text(took) + ": " + report.error().message;
    result.unseen = {{from, from + took, UnseenPart::everything, sentence}};
    return failed(result, kCouldNotRun, "cannot tell: " + sentence);
  }
  trial.finish(report->healed_at);
  report::add_checks(*report, trial.results());
  const RunResult said = report::result_of(*report);
  result.unseen = report->unseen;
  result.report = std::move(report).value();
  if (result.report->checks && interrupt_.seen()) {
    return failed(result, kInterrupted, "interrupted; every fault is reverted");
  }
  if (said == RunResult::failed) return failed(result, kNo, "");
  if (state != "done") return failed(result, kCouldNotRun, "the run was " + state + ": " + reason);
  if (said != RunResult::passed && said != RunResult::nothing_checked) result.code = kCouldNotRun;
  return result;
}

RunEnd ScenarioRunner::with_report_so_far(RunEnd result, const std::string& id,
                                          application::Trial& trial) {
  // The exporter hears within moments that the faults have ended. Before, its report is wrong.
  const SteadyTime deadline = from_now(3s);
  interrupt_.reset();
  while (!interrupt_.is_repeated() && !is_past(deadline)) {
    const auto text = session_.exporter().get_text("/api/v1/reports/" + id, 3s);
    auto report = text ? report::read_report(*text) : text.error();
    const auto has_ended = [](const auto& fault) { return !is_open(fault.state); };
    if (!report || report->faults.empty() || !std::ranges::all_of(report->faults, has_ended)) {
      interrupt_.wait(200ms);
      continue;
    }
    mark_interrupted(*report);
    report::add_checks(*report, trial.results());
    result.unseen = report->unseen;
    result.report = std::move(report).value();
    break;
  }
  return result;
}

Result<report::Report> ScenarioRunner::await_report(const std::string& id) {
  const SteadyTime deadline = from_now(kReportMost);
  SteadyTime back_by = from_now(options_.exporter_timeout);
  SteadyTime known_by = from_now(kReportBegins);
  for (bool away = false; !interrupt_.seen() && !is_past(deadline); interrupt_.wait(1s)) {
    const auto text = session_.exporter().get_text("/api/v1/reports/" + id, kReportPatience);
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
    auto report = report::read_report(*text);
    // An earlier release has no result, and closes a report when it stops running.
    if (!report || report->closed_at) return report;
    if (!report->result && report->state != report::State::running) return report;
    known_by = from_now(kReportBegins);
  }
  return Error{ErrorCode::timeout,
               "the exporter did not close its report within " + duration_text(kReportMost)};
}

}  // namespace faultline::cli
