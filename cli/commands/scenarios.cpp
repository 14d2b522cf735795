#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "cli/commands/commands.hpp"
#include "cli/commands/scenario_run.hpp"
#include "cli/program/program.hpp"
#include "cli/scenario/scenario_file.hpp"
#include "common/base/printable.hpp"
#include "common/base/url_secrets.hpp"
#include "common/input/text.hpp"
#include "common/wire/json_write.hpp"

namespace faultline::cli {

namespace {

struct ScenarioEntry {
  std::string name;
  std::string file;
  std::string title = {};
  std::optional<bool> can_run = {};  ///< Empty unless both daemons answer.
  std::string reason = {};
  FAULTLINE_FIELDS(name, file, title, can_run, reason);
};

ScenarioEntry scenario_entry(const ShippedScenario& shipped, ScenarioRunner* runner) {
  ScenarioEntry entry{shipped.name, shipped.path};
  // An error's file and line number are of no use in a list of shipped scenarios.
  const auto scenario = read_scenario(shipped.path, ErrorPlace::hidden);
  if (scenario) entry.title = scenario->experiment.name;
  if (scenario && runner == nullptr) return entry;
  const Status can = scenario ? runner->check_now(*scenario) : scenario.error();
  entry.can_run = can.has_value();
  if (!can) entry.reason = without_secrets(can.error().message);
  return entry;
}

Status check_both_daemons(Session& session) {
  if (const auto state = session.exporter().state(); !state) return state.error();
  if (const auto offered = session.chaosd().capabilities(); !offered) return offered.error();
  return kDone;
}

std::string scenarios_text(const std::vector<ScenarioEntry>& entries, Paint paint) {
  std::vector<std::vector<Cell>> rows{{{"SCENARIO"}, {"TITLE"}, {"RUNS HERE"}}};
  for (const auto& entry : entries) {
    Cell answer{"cannot tell", Tone::faint};
    if (entry.can_run == true) answer = {"yes", Tone::good};
    if (entry.can_run == false) answer = {"no: " + printable(entry.reason), Tone::warning};
    rows.push_back({{printable(entry.name), Tone::strong}, {entry.title}, answer});
  }
  return table(rows, paint);
}

int list_scenarios(Session& session) {
  const auto library = shipped_scenarios(Installation::of_this_program());
  if (!library) return fail(kCouldNotRun, library.error().message);
  const auto asked = check_both_daemons(session);
  const std::string trouble = asked ? "" : printable(without_secrets(asked.error().message));
  Interrupt interrupt;
  ScenarioRunner runner{session, interrupt, {}};
  std::vector<ScenarioEntry> entries;
  for (const auto& shipped : *library) {
    if (interrupt.seen()) return kInterrupted;
    entries.push_back(scenario_entry(shipped, asked ? &runner : nullptr));
  }
  const std::string last =
      asked ? "Run one with `faultline run NAME --report report.html`."
            : "Cannot tell which can run: " + trouble +
                  ".\nFaults need `faultline demo` or `faultline up --containers`.";
  session.print(scenarios_text(entries, session.paint()) + "\n" + last + "\n",
                {{"scenarios", wire::to_json(entries)}, {"trouble", trouble}});
  return kOk;
}

int show_scenario(const Session& session, const std::string& name) {
  const auto path = scenario_path(name, Installation::of_this_program());
  if (!path) return fail(path.error());
  const auto file = input::read_text_file(*path);
  if (!file) return fail(kUsage, "scenario " + *path + ": " + file.error().message);
  // The line for editors has a relative path, which is wrong in a copy.
  const auto text =
      file->substr(file->starts_with("# yaml-language-server:") ? file->find('\n') + 1 : 0);
  session.print(text, {{"file", *path}, {"text", text}});
  return kOk;
}

}  // namespace

void add_scenarios(Program& program) {
  auto& command = program.add("scenarios", "List the shipped scenarios, and which can run here",
                              list_scenarios);
  command.require_subcommand(0, 1);
  const auto name = std::make_shared<std::string>();
  auto& show = program.add(
      "show", "Print a shipped scenario, as a file to start from",
      [name](Session& session) { return show_scenario(session, *name); }, &command);
  program.set_needs(show, Needs::nothing);
  show.add_option("NAME", *name, "A name from `faultline scenarios`, as lose-one-node")->required();
  show.footer("--output json: {file, text}.");
  command.footer(
      "Nothing is broken. To write your own, start from `faultline scenarios show NAME`.\n"
      "--output json: {scenarios: [{name, file, title, can_run, reason}], trouble}; can_run is\n"
      "null if the daemons do not respond.");
}

}  // namespace faultline::cli
