#include "cli/commands/run_preview.hpp"

#include <filesystem>

#include "cli/launch/folders.hpp"
#include "cli/launch/run_record.hpp"
#include "cli/view/json_at.hpp"
#include "cli/view/plan_text.hpp"
#include "cli/view/words.hpp"
#include "common/cluster/steady_state.hpp"
#include "common/net/names_file.hpp"

namespace faultline::cli {

namespace {

using nlohmann::json;

bool is_lacking_here(const Error& error) {
  const auto& field = error.field;
  if (error.code == ErrorCode::unsupported) return true;
  if (error.code == ErrorCode::not_found) {
    return contains(field, "/node_id") || contains(field, "/peers");
  }
  return error.code == ErrorCode::invalid && (field.starts_with("/expect/") || field == "/abort" ||
                                              field.ends_with("/select/locality"));
}

std::string planned_step_text(const json& step, std::size_t number, Paint paint) {
  const auto seconds = [](const json& object, const char* key) {
    return duration_text(std::chrono::seconds{number_at(object, key).value_or(0)});
  };
  std::string parts;
  const auto add = [&](const std::string& part, const char* joint) {
    parts += (parts.empty() ? "" : joint) + part;
  };
  for (const auto& fault : list_at(step, "faults")) {
    add(text_at(fault, "kind") + " for " + seconds(fault, "duration_s"), " and ");
  }
  if (number_at(step, "wait_s") > 0) add("wait " + seconds(step, "wait_s"), ", then ");
  if (!text_at(step, "until").empty()) {
    add("wait until healed, at most " + seconds(step, "timeout_s"), ", then ");
  }
  const auto turn = text_at(step, "turn");
  const auto title = "Step " + std::to_string(number) + (turn.empty() ? "" : " (" + turn + ")");
  const json& plan = at(step, "plan");
  return "\n" + paint(Tone::strong, title + ": " + parts) + "\n" +
         (plan.is_null() ? "" : plan_text(plan, paint));
}

}  // namespace

std::string why_unsupported(Session& session, const Scenario& scenario, const Status& checked) {
  const auto needed = number_at(scenario.order, "steady_state/nodes_up").value_or(0);
  const auto state = session.exporter().get("/api/v1/state");
  const auto nodes = state ? std::ssize(list_at(*state, "nodes")) : 0;
  if (nodes > 0 && nodes < needed) {
    return scenario.path + ": it needs " + counted(needed, "node") + ", and the cluster has " +
           std::to_string(nodes);
  }
  if (checked) return "";
  // Without a cluster every node is missing.
  return nodes > 0 && is_lacking_here(checked.error()) ? checked.error().message : "";
}

RunEnd dry_run(Session& session, ScenarioRunner& runner, const Scenario& scenario) {
  RunEnd end{kOk, scenario.path, "this was a dry run; nothing was broken"};
  session.say("Plan of " + printable(scenario.path) + ": " + text_at(scenario.order, "name"));
  const auto plan = runner.plan(scenario);
  if (!plan) return {exit_code_of(plan.error()), scenario.path, plan.error().message};
  end.plan = *plan;
  std::string text = application::definition_text(scenario.application);
  if (!scenario.application.first_command().empty()) text += "Commands need --allow-commands.\n";
  std::size_t number = 0;
  std::string refusal;
  bool asks = false;
  for (const auto& step : list_at(*plan, "steps")) {
    text += planned_step_text(step, ++number, session.paint());
    if (refusal.empty()) refusal = refusal_of(at(step, "plan"));
    asks = asks || needs_consent(at(step, "plan"));
  }
  if (asks && !scenario.accept.empty()) {
    text += "\nThe scenario consents to " + listed(scenario.accept) + ".\n";
  }
  if (const auto state = session.exporter().get("/api/v1/state")) {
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

std::string why_not_steady(const Scenario& scenario, const json& state) {
  const json& wanted = at(scenario.order, "steady_state");
  return faultline::why_not_steady(
      {number_at(wanted, "nodes_up"), number_at(wanted, "can_lose_nodes"),
       number_at(wanted, "ranges_without_quorum"), number_at(wanted, "ranges_underreplicated")},
      {number_at(state, "cluster/nodes_up"), number_at(state, "verdict/can_lose_nodes"),
       number_at(state, "ranges_unavailable"), number_at(state, "ranges_underreplicated")});
}

std::string why_not_caught_up(Session& session) {
  const auto state = session.exporter().get("/api/v1/state");
  return state ? text_at(*state, "healing/catch_up/sentence") : "";
}

Result<application::SqlAccess> find_sql_access(const std::vector<std::string>& arguments) {
  const auto meant =
      launch::meant_run(launch::announced_runs(launch::temporary_prefix(launch::own_variable)));
  const auto run = meant ? *meant : std::nullopt;
  std::error_code ignored;
  if (run && std::filesystem::exists(run->folder + "/container-names", ignored)) {
    if (auto names = net::use_names_file(run->folder + "/container-names"); !names) {
      return names.error();
    }
  }
  // A workload that is meant for the demo must not reach the cluster of COCKROACH_URL.
  const bool is_demo = run && run->command == "demo";
  return application::SqlAccess::create(arguments, !is_demo || !arguments.empty());
}

}  // namespace faultline::cli
