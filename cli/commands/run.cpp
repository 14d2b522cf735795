#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <memory>
#include <vector>

#include "cli/commands/commands.hpp"
#include "cli/commands/flags.hpp"
#include "cli/commands/run_files.hpp"
#include "cli/commands/scenario_run.hpp"
#include "cli/program/output_file.hpp"
#include "cli/program/program.hpp"
#include "cli/scenario/scenario_file.hpp"
#include "cli/view/report_text.hpp"
#include "common/base/printable.hpp"
#include "common/base/text.hpp"
#include "common/base/url_secrets.hpp"

namespace faultline::cli {

namespace {

using nlohmann::json;

struct RunRequest {
  std::vector<std::string> files;
  std::string junit;
  std::string report;
  std::vector<std::string> locality;
  std::vector<std::string> pages;
  int repeat = 1;
  bool allow_commands = false;
  bool dry_run = false;
  bool skip_unsupported = false;
  ScenarioRunner::Options options;
};

/// Whether it can be written, and is no scenario: `--junit scenarios/*.yaml` must not cost one.
Status check_output(const RunRequest& request, const std::string& path) {
  std::error_code ignored;
  const auto is_it = [&](const auto& file) {
    return std::filesystem::equivalent(file, path, ignored);
  };
  if (path.ends_with(".yaml") || path.ends_with(".yml") ||
      std::ranges::any_of(request.files, is_it)) {
    return Error{ErrorCode::invalid, "will not write " + path + ": it looks like a scenario"};
  }
  return path.empty() ? Status{kDone} : check_writable(path);
}

/// Whether they are one file, which need not exist yet. A device can take both outputs.
bool is_one_file(const std::string& one, const std::string& other) {
  namespace fs = std::filesystem;
  if (one.empty() || other.empty() || one.starts_with("/dev/")) return false;
  std::error_code error;
  const auto whole = [&](const std::string& path) {
    return fs::weakly_canonical(fs::absolute(path, error), error);
  };
  return fs::equivalent(one, other, error) || (whole(one) == whole(other) && !error);
}

/// With `session` the HTML file can replay the run.
Status write_outputs(const RunRequest& request, const std::vector<RunEnd>& runs, Session* session) {
  const auto write = [&](const std::string& path, const auto& make_text) {
    const auto usable = check_output(request, path);
    return usable && !path.empty() ? write_file(path, make_text()) : usable;
  };
  const auto junit = write(request.junit, [&] { return runs_junit(runs); });
  const auto html = write(request.report, [&] {
    return request.report.ends_with(".md") ? run_markdown(worst_of(runs))
                                           : run_html(worst_of(runs), session);
  });
  return junit ? html : junit;
}

std::vector<RunEnd> not_run(const RunRequest& request, ExitCode code, const std::string& why) {
  std::vector<RunEnd> runs;
  runs.reserve(request.files.size());
  for (const auto& file : request.files) runs.push_back({code, file, why});
  if (runs.empty()) runs.push_back({code, "faultline run", why});
  return runs;
}

/// Writes the files for scenarios that have not run, and returns the JSON.
json write_not_run(const RunRequest& request, ExitCode code, const std::string& why) {
  const auto runs = not_run(request, code, why);
  (void)write_outputs(request, runs, nullptr);
  return runs_json(runs);
}

PlanOrder planner_of(Session& session) {
  return [&session](const json& order) -> Status {
    const auto plan = session.chaosd().plan_experiment(order, /*with_forecast=*/false);
    return plan ? Status{kDone} : plan.error();
  };
}

/// All files are read before anything is broken.
Result<std::vector<Scenario>> read_all(Session& session, const RunRequest& request) {
  RunRequest earlier = request;
  for (auto* path : {&earlier.report, &earlier.junit}) {
    if (auto usable = check_output(request, *path); !usable) return usable.error();
    std::error_code ignored;
    if (!std::filesystem::is_regular_file(*path, ignored)) path->clear();
  }
  // The files of an earlier run must not stay, even if this program is killed.
  const auto begun = not_run(earlier, kCouldNotRun, "faultline run has begun, and has not ended");
  if (auto written = write_outputs(earlier, begun, nullptr); !written)
    return Error{ErrorCode::unavailable, written.error().message};
  if (is_one_file(request.junit, request.report)) {
    return Error{ErrorCode::invalid, "--junit and --report name the same file; give each its own"};
  }
  std::vector<Scenario> scenarios;
  for (const auto& file : request.files) {
    const auto path = scenario_path(file, Installation::of_this_program());
    auto scenario =
        path ? read_scenario(*path, ErrorPlace::shown, planner_of(session)) : path.error();
    if (!scenario) return scenario.error();
    if (auto moved = move_to(*scenario, request.locality); !moved) return moved.error();
    if (auto chosen = choose_pages(*scenario, request.pages); !chosen) return chosen.error();
    scenarios.push_back(std::move(scenario).value());
  }
  for (const auto& scenario : scenarios) {
    const auto usable = check_application(scenario, request.allow_commands || request.dry_run);
    if (!usable) return usable.error();
  }
  return scenarios;
}

bool is_lacking_here(const Error& error) {
  const auto& field = error.field;
  if (error.code == ErrorCode::unsupported) return true;
  if (error.code == ErrorCode::conflict) return field.ends_with("/kind");
  if (error.code == ErrorCode::not_found) {
    return field.contains("/node_id") || field.contains("/peers");
  }
  return error.code == ErrorCode::invalid && (field.starts_with("/expect/") || field == "/abort" ||
                                              field.ends_with("/select/locality"));
}

/// Returns what this cluster or chaosd lacks for the scenario, or an empty string. `checked` is the
/// result of ScenarioRunner::check. A mistake in the file, an unreachable daemon and a node that is
/// down do not count.
std::string why_unsupported(Session& session, const Scenario& scenario, const Status& checked) {
  const auto needed = scenario.steady_state().nodes_up.value_or(0);
  const auto state = session.exporter().state();
  const auto nodes = state ? std::ssize(state->nodes) : 0;
  if (nodes > 0 && nodes < needed) {
    return scenario.path + ": it needs " + counted(needed, "node") + ", and the cluster has " +
           std::to_string(nodes);
  }
  if (checked) return "";
  // If no cluster is known, every node seems to be missing, which says nothing about the scenario.
  return nodes > 0 && is_lacking_here(checked.error()) ? checked.error().message : "";
}

/// For each scenario why it is skipped, or nothing.
Result<std::vector<std::string>> check_all(Session& session, ScenarioRunner& runner,
                                           const RunRequest& request,
                                           const std::vector<Scenario>& scenarios) {
  std::vector<std::string> reasons;
  for (const auto& scenario : scenarios) {
    const auto known = runner.check(scenario);
    reasons.push_back(request.skip_unsupported ? why_unsupported(session, scenario, known) : "");
    if (!known && reasons.back().empty())
      return with_other_mistakes(scenario, known.error(), planner_of(session));
  }
  return reasons;
}

int finish_runs(Session& session, const RunRequest& request, const std::vector<RunEnd>& runs) {
  const RunEnd& worst = worst_of(runs);
  const auto written = write_outputs(request, runs, &session);
  if (written && worst.report && !request.report.empty()) {
    session.say((runs.size() > 1 ? "Report of the worst run, " + worst.scenario : "Report") + ": " +
                request.report);
  }
  session.print("", runs_json(runs));
  const int code = std::ranges::max_element(runs, {}, &RunEnd::code)->code;
  return written ? code : std::max(code, fail(kCouldNotRun, written.error().message));
}

void say_how_it_ended(const Session& session, const RunEnd& end) {
  if (end.is_skipped) {
    session.say((end.plan ? "Not run: " : "Skipped ") + printable(without_secrets(end.trouble)));
    return;
  }
  if (end.report) {
    session.say("\n" + verdict_text(*end.report, session.paint()));
  } else if (!end.checks.empty()) {
    session.say("\n" + user_checks_text(end.checks, session.paint()));
  }
  if (!end.trouble.empty()) fail(end.code, end.trouble);
}

int run_all(Session& session, const RunRequest& request) {
  Interrupt interrupt;
  const auto give_up = [&](const Error& error) -> int {
    session.print("", write_not_run(request, exit_code_of(error), error.message));
    if (error.field != kListOfMistakes) return fail(error);
    std::fprintf(stderr, "faultline: %s\n", error.message.c_str());
    return exit_code_of(error);
  };
  const auto scenarios = read_all(session, request);
  if (!scenarios) return give_up(scenarios.error());
  note_several_zones(session.cluster(), request.locality);
  ScenarioRunner runner{session, interrupt, request.options};
  const auto skipped = check_all(session, runner, request, *scenarios);
  if (!skipped) return give_up(skipped.error());
  session.name_cluster();
  std::vector<RunEnd> runs;
  std::vector<RunEnd> left_out;
  const auto goes_on = [&] {
    return runs.empty() || (runs.back().code != kInterrupted && runs.back().code != kNotReverted);
  };
  for (std::size_t i = 0; i < scenarios->size(); ++i) {
    const Scenario& scenario = (*scenarios)[i];
    if (!goes_on()) {
      left_out.push_back({kCouldNotRun, scenario.path,
                          "it was not run, because of how " + runs.back().scenario + " ended"});
      left_out.back().title = scenario.experiment.name;
      continue;
    }
    RunEnd skip{kOk, scenario.path, (*skipped)[i]};
    skip.is_skipped = !skip.trouble.empty();
    const int times = skip.is_skipped || request.dry_run ? 1 : request.repeat;
    for (int run = 0; run < times && goes_on(); ++run) {
      runs.push_back(skip.is_skipped   ? skip
                     : request.dry_run ? runner.dry_run(scenario)
                                       : runner.run(scenario));
      runs.back().title = scenario.experiment.name;
      say_how_it_ended(session, runs.back());
    }
  }
  runs.insert(runs.end(), left_out.begin(), left_out.end());
  return finish_runs(session, request, runs);
}

}  // namespace

void add_run(Program& program) {
  const auto request = std::make_shared<RunRequest>();
  auto& command = program.add("run", "Run scenarios, and say whether their expectations were met",
                              [request](Session& session) { return run_all(session, *request); });
  command
      .add_option("FILE", request->files,
                  "Scenarios: files, or names from `faultline scenarios`, as lose-one-node")
      ->required();
  command
      .add_option("--report", request->report,
                  "Write the report of the worst run as HTML, or to FILE.md as Markdown")
      ->type_name("FILE");
  command.add_option("--junit", request->junit, "Write the results as JUnit XML")
      ->type_name("FILE");
  command
      .add_option("--repeat", request->repeat,
                  "Run each scenario this many times; the worst result counts")
      ->type_name("N")
      ->check(CLI::Range(1, 1000));
  add_locality(command, request->locality,
               "Break this zone or region in place of the scenario's, such as region=eu");
  command
      .add_option(
          "--pages", request->pages,
          "In an alert drill: which alerts count as paging alerts, such as severity=warning. Can "
          "be repeated")
      ->type_name("LABEL=VALUE")
      ->delimiter(',')
      ->allow_extra_args(false);
  command.add_flag("--yes", request->options.yes, "Do not ask, even if ranges lose quorum");
  command.add_flag("--allow-commands", request->allow_commands,
                   "Let scenarios run their workload and commands on this machine");
  command.add_flag("--dry-run", request->dry_run,
                   "Print the plan of every step; break nothing and run nothing");
  command.add_flag("--skip-unsupported", request->skip_unsupported,
                   "Skip scenarios that need a fault, a node or a probe that is not here");
  add_duration(command, "--steady-timeout", request->options.steady_timeout,
               "How long to wait for the probe, and for the steady state (60s)");
  add_duration(command, "--exporter-timeout", request->options.exporter_timeout,
               "How long to wait for an unreachable exporter after a run (60s)");
  program.cluster_flags().add_cluster_to(command, "For the SQL of the workload and the checks");
  command.footer(
      "Ctrl-C reverts every fault and waits for that. The files are written however the run\n"
      "ends.\n"
      "It exits with 0 if all expectations and checks are met or there are none, with 1 if one\n"
      "is not met, with 2 for invalid input, with 3 if it cannot tell or could not run, and\n"
      "with 4 if a fault may still be active.\n"
      "--output json: {runs: [{scenario, exit_code, result, trouble, unseen, report}]}, as in\n"
      "schema/report.schema.json; with a workload or checks also checks, with --dry-run plan.");
  program.on_failure(command, [request, &command](ExitCode code, const std::string& why) {
    // After an error of usage the flags may not have reached the request.
    const auto given = [&](const char* flag) {
      const auto& values = command.get_option(flag)->results();
      return values.empty() ? std::string{} : values.back();
    };
    request->junit = given("--junit");
    request->report = given("--report");
    return write_not_run(*request, code, why);
  });
}

}  // namespace faultline::cli
