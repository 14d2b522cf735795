#include "cli/commands/run_preview.hpp"

#include <filesystem>

#include "cli/commands/consent.hpp"
#include "cli/launch/folders.hpp"
#include "cli/launch/run_record.hpp"
#include "cli/view/plan_text.hpp"
#include "cli/view/words.hpp"
#include "common/base/printable.hpp"
#include "common/cluster/steady_state.hpp"
#include "common/net/names_file.hpp"

namespace faultline::cli {

namespace {

bool is_lacking_here(const Error& error) {
  const auto& field = error.field;
  if (error.code == ErrorCode::unsupported) return true;
  if (error.code == ErrorCode::conflict) return field.ends_with("/kind");
  if (error.code == ErrorCode::not_found) {
    return contains(field, "/node_id") || contains(field, "/peers");
  }
  return error.code == ErrorCode::invalid && (field.starts_with("/expect/") || field == "/abort" ||
                                              field.ends_with("/select/locality"));
}

}  // namespace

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

RunEnd dry_run(Session& session, ScenarioRunner& runner, const Scenario& scenario) {
  RunEnd end{kOk, scenario.path, "this was a dry run; nothing was broken"};
  session.say("Plan of " + printable(scenario.path) + ": " + scenario.experiment.name);
  const auto plan = runner.plan(scenario);
  if (!plan) return {exit_code_of(plan.error()), scenario.path, plan.error().message};
  end.plan = plan->document;
  std::string text = workload::definition_text(scenario.application);
  if (!scenario.application.first_command().empty()) text += "Commands need --allow-commands.\n";
  std::size_t number = 0;
  std::string refusal;
  bool asks = false;
  for (const auto& step : plan->steps) {
    text += "\n" + session.paint()(Tone::strong, step_title(step, ++number)) + "\n";
    if (!step.plan) continue;
    text += plan_text(*step.plan, needs_consent(*step.plan), session.paint());
    if (refusal.empty() && is_refused(*step.plan)) refusal = refusal_text(*step.plan);
    asks = asks || needs_consent(*step.plan);
  }
  if (asks && !scenario.accept.empty()) {
    text += "\nThe scenario consents to " + listed(scenario.accept) + ".\n";
  }
  if (const auto state = session.exporter().state()) {
    const auto why = why_not_steady(scenario, *state);
    if (!why.empty()) text += "\nIt would wait first: " + why + ".\n";
  }
  session.say(text);
  end.is_skipped = refusal.empty();
  if (refusal.empty()) return end;
  end.code = kCouldNotRun;
  end.trouble = "chaosd would refuse it: " + refusal;
  return end;
}

std::string why_not_steady(const Scenario& scenario, const ClusterSnapshot& state) {
  return faultline::why_not_steady(scenario.steady_state(),
                                   {state.cluster.nodes_up, state.verdict.can_lose_nodes,
                                    state.ranges_unavailable, state.ranges_underreplicated});
}

std::string why_not_caught_up(Session& session) {
  const auto state = session.exporter().state();
  return state ? state->healing.catch_up.sentence : "";
}

Result<std::optional<launch::RunRecord>> use_names_of_running_faultline() {
  const auto meant =
      launch::meant_run(launch::announced_runs(launch::temporary_prefix(launch::own_variable)));
  const auto run = meant ? *meant : std::nullopt;
  std::error_code ignored;
  if (!run || !std::filesystem::exists(run->folder + "/container-names", ignored)) return run;
  const auto names = net::use_names_file(run->folder + "/container-names");
  return names ? Result{run} : names.error();
}

Result<workload::SqlAccess> find_sql_access(const std::vector<std::string>& arguments) {
  const auto running = use_names_of_running_faultline();
  if (!running) return running.error();
  const auto& run = *running;
  // A workload that is meant for the demo must not reach the cluster of COCKROACH_URL.
  const bool is_demo = run && run->command == "demo";
  return workload::SqlAccess::create(arguments, !is_demo || !arguments.empty());
}

}  // namespace faultline::cli
