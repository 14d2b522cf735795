#include <string>
#include <vector>

#include <nlohmann/json.hpp>

#include "cli/commands/commands.hpp"
#include "cli/commands/scenario_run.hpp"
#include "cli/program/program.hpp"
#include "cli/scenario/scenario_library.hpp"
#include "cli/view/json_at.hpp"
#include "common/base/printable.hpp"
#include "common/base/url_secrets.hpp"

namespace faultline::cli {

namespace {

using nlohmann::json;

/// Without the file and the line, which are of no use in a list of shipped scenarios.
std::string without_place(const std::string& message, const std::string& path) {
  if (!message.starts_with(path + ":")) return message;
  return message.substr(message.find(' ', path.size()) + 1);
}

/// A line of the list. `can_run` is null unless both daemons answer.
json scenario_entry(const ShippedScenario& shipped, ScenarioRunner* runner) {
  json entry{{"name", shipped.name},
             {"file", shipped.path},
             {"title", ""},
             {"can_run", nullptr},
             {"reason", ""}};
  const auto scenario = read_scenario(shipped.path);
  if (scenario) entry["title"] = text_at(scenario->order, "name");
  if (scenario && runner == nullptr) return entry;
  const Status can = scenario ? runner->check_now(*scenario) : scenario.error();
  entry["can_run"] = can.has_value();
  if (!can) entry["reason"] = without_secrets(without_place(can.error().message, shipped.path));
  return entry;
}

std::string scenarios_text(const json& entries, Paint paint) {
  std::vector<std::vector<Cell>> rows{{{"SCENARIO"}, {"TITLE"}, {"RUNS HERE"}}};
  for (const auto& entry : entries) {
    Cell answer{"cannot tell", Tone::faint};
    if (is_true_at(entry, "can_run")) answer = {"yes", Tone::good};
    if (at(entry, "can_run") == false) answer = {"no: " + text_at(entry, "reason"), Tone::warning};
    rows.push_back({{text_at(entry, "name"), Tone::strong}, {text_at(entry, "title")}, answer});
  }
  return table(rows, paint);
}

int list_scenarios(Session& session) {
  const auto library = shipped_scenarios(Installation::of_this_program());
  if (!library) return fail(kCouldNotRun, library.error().message);
  auto asked = session.exporter().get("/api/v1/state");
  if (asked) asked = session.chaosd().get("/api/chaos/v1/capabilities");
  const std::string trouble = asked ? "" : printable(without_secrets(asked.error().message));
  Interrupt interrupt;
  ScenarioRunner runner{session, interrupt, {}};
  json entries = json::array();
  for (const auto& shipped : *library) {
    if (interrupt.seen()) return kInterrupted;
    entries.push_back(scenario_entry(shipped, asked ? &runner : nullptr));
  }
  const std::string last =
      asked ? "Run one with `faultline run NAME --report report.html`."
            : "Cannot tell which can run: " + trouble +
                  ".\nFaults need `faultline demo` or `faultline up --containers`.";
  session.print(scenarios_text(entries, session.paint()) + "\n" + last + "\n",
                {{"scenarios", entries}, {"trouble", trouble}});
  return kOk;
}

}  // namespace

void add_scenarios(Program& program) {
  program.add("scenarios", "List the shipped scenarios, and which can run here", list_scenarios)
      .footer(
          "Nothing is broken. To write your own, copy one: --output json has their files.\n"
          "--output json: {scenarios: [{name, file, title, can_run, reason}], trouble}; can_run "
          "is\n"
          "null if the daemons do not answer.");
}

}  // namespace faultline::cli
