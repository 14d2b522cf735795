#include "cli/program/help.hpp"

#include <array>
#include <memory>
#include <string_view>
#include <utility>
#include <vector>

#include "cli/program/guide.hpp"
#include "cli/view/table.hpp"
#include "common/base/text.hpp"
#include "common/cluster/fault_kinds.hpp"

namespace faultline::cli {

namespace {

/// Holds a command's place in the help, and its examples, one on each line, without "faultline".
struct Guide {
  std::string_view command;
  std::string_view group;
  std::string_view examples;
};

constexpr std::string_view kStart = "Start Faultline";
constexpr std::string_view kWatch = "Watch a cluster";
constexpr std::string_view kAsk = "Maintain a cluster";
constexpr std::string_view kBreak = "Break a cluster";
constexpr std::string_view kTest = "Test and report";
constexpr std::string_view kOther = "Other commands";

constexpr auto kGuides = std::to_array<Guide>({
    {"demo", kStart, "demo\ndemo --nodes 6"},
    {"up", kStart, "up --url \"$URL\"\nup --containers 'roach*'"},
    {"status", kWatch, "status\nstatus --watch\nstatus --json"},
    {"doctor", kWatch, "doctor\ndoctor --url \"$URL\""},
    {"can-i", kAsk, "can-i stop n3\ncan-i decommission n4"},
    {"can-i stop", "",
     "can-i stop n3 --explain\ncan-i stop --locality zone=eu-b\ncan-i stop n3 --wait 10m "
     "--reserve=10m"},
    {"can-i restart", "", "can-i restart n3 --wait 10m"},
    {"can-i drain", "", "can-i drain n3"},
    {"can-i decommission", "", "can-i decommission n4"},
    {"release", kAsk, "release n3"},
    {"restart-plan", kAsk, "restart-plan\nrestart-plan --max-parallel 2"},
    {"rolling-restart", kAsk,
     "rolling-restart --dry-run -- ./restart.sh {host}\nrolling-restart -- ssh {host} sudo "
     "systemctl restart cockroach"},
    {"survival", kAsk, "survival\nsurvival --require zone --database bank"},
    {"fault", kBreak,
     "fault kill n2 --for 30s\nfault net.latency n4 n5 --set latency_ms=100 --for 1m\nfault pause "
     "--locality zone=eu-b --for 20s --wait"},
    {"plan", kBreak, "plan kill n2 n3 --for 30s"},
    {"heal", kBreak, "heal\nheal n3"},
    {"run", kTest,
     "run lose-one-node --report report.html\nrun lose-region --locality region=eu\nrun "
     "my-scenario.yaml --junit results.xml"},
    {"scenarios", kTest, "scenarios"},
    {"scenarios show", kTest, "scenarios show lose-one-node > my-scenario.yaml"},
    {"proxy", kTest, "proxy --url \"$URL\" --each-commit --check ./audit.sh -- pytest"},
    {"record", kTest, "record incident.ndjson --last 10m"},
    {"report", kTest, "report f-1a2b3c4d\nreport incident.ndjson --format html > report.html"},
    {"compare", kTest, "compare before.json after.json"},
    {"helper-image", kOther, "helper-image"},
    {"completion", kOther, "completion zsh > ~/.zfunc/_faultline"},
    {"manual", kOther, "manual | man -l -"},
    {"help", kOther, "help can-i stop"},
    {"version", kOther, "version"},
});

/// Returns a footer with its sentences broken anew to fit 80 columns. A line that ends a sentence
/// stays the end of a line. Indented lines are examples and tables, and stay as they are.
std::string footer_text(std::string_view footer) {
  const auto is_prose = [](std::string_view line) { return !line.empty() && line.front() != ' '; };
  const auto lines = split(footer, '\n');
  std::string text;
  for (std::size_t i = 0; i < lines.size(); ++i) {
    std::string line{lines[i]};
    while (is_prose(line) && !line.ends_with('.') && i + 1 < lines.size() && is_prose(lines[i + 1]))
      line.append(" ").append(lines[++i]);
    text += (is_prose(line) ? wrapped(line, 0, Tone::plain, {}) : line) + "\n";
  }
  return footer.empty() ? "" : text;
}

/// Lists a command's own commands first, by group, and its flags after them.
class CommandsFirst final : public CLI::Formatter {
 public:
  std::string make_help(const CLI::App* app, std::string name,
                        CLI::AppFormatMode mode) const override {
    return make_description(app) + make_usage(app, std::move(name)) + commands_text(*app, false) +
           make_positionals(app) + make_groups(app, mode) + "\n" + footer_text(app->get_footer());
  }

  std::string make_option(const CLI::Option* option, bool is_positional) const override {
    const auto width = get_column_width() - 2;
    auto name = "  " + make_option_name(option, is_positional) + make_option_opts(option);
    const auto own_line = name.size() > width ? std::exchange(name, {}) + "\n" : "";
    name.resize(width, ' ');
    return own_line + table({{{name}, {make_option_desc(option)}}}, {});
  }

  /// Lists the commands. The short list has no empty lines, and only the commands with a task.
  static std::string commands_text(const CLI::App& app, bool is_short) {
    std::string text;
    std::vector<std::vector<Cell>> rows;
    const auto* parent = app.get_parent();
    for (const auto& guide : kGuides) {
      for (const auto* command : app.get_subcommands({})) {
        if (full_name(*command) != "faultline " + std::string{guide.command}) continue;
        if (is_short && guide.group == kOther) continue;
        const auto heading = std::string{parent == nullptr ? guide.group : "Commands"} + ":";
        if (heading != text && (!is_short || text.empty())) rows.push_back({{""}});
        if (heading != text) rows.push_back({{heading}});
        text = heading;
        rows.push_back({{"  " + command->get_name()}, {command->get_description()}});
      }
    }
    return table(rows, {});
  }
};

void add_examples(CLI::App& command, const std::shared_ptr<CommandsFirst>& formatter) {
  command.formatter(formatter);
  for (const auto& guide : kGuides) {
    if (full_name(command) != "faultline " + std::string{guide.command}) continue;
    std::string text = "Examples:";
    for (const auto line : split(guide.examples, '\n')) text.append("\n  faultline ").append(line);
    const auto rest = command.get_footer();
    command.footer(rest.empty() ? text : text.append("\n\n").append(rest));
  }
  for (auto* below : command.get_subcommands({})) add_examples(*below, formatter);
}

}  // namespace

void arrange_help(CLI::App& app) { add_examples(app, std::make_shared<CommandsFirst>()); }

std::string short_help(const CLI::App& app) {
  return app.get_description() + "\n" + CommandsFirst::commands_text(app, true) +
         "\nBegin with `faultline demo`. `faultline --help` has the flags and exit codes.\n";
}

std::string fault_kinds_text() {
  std::vector<std::vector<Cell>> rows{{{"Kinds:"}, {"Parameters for --set (* is required):"}}};
  for (const auto kind : fault_kinds()) {
    const auto& row = row_of(kind);
    std::string names;
    const auto add = [&](const std::string& one) { add_item(names, ", ", one); };
    for (const auto& number : row.numbers) {
      add(std::string{number.name} + (number.required ? "*=" : "=") + std::to_string(number.least) +
          ".." + std::to_string(number.most));
    }
    if (row.drains) add("grace_s=SECONDS");
    if (row.peers != PeerRule::none) add("peers=NODES");
    for (const auto& choice : row.choices) {
      std::string words;
      for (const auto word : choice.words) add_item(words, "|", word);
      add(std::string{choice.name} + "=" + words);
    }
    rows.push_back({{"  " + std::string{to_string(kind)}}, {names.empty() ? "none" : names}});
  }
  return table(rows, {}) + "\n";
}

}  // namespace faultline::cli
