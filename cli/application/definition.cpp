#include "cli/application/definition.hpp"

#include <filesystem>
#include <utility>

#include "cli/application/command.hpp"
#include "cli/application/http_check.hpp"
#include "common/base/printable.hpp"
#include "common/base/text.hpp"
#include "common/base/url_secrets.hpp"
#include "common/wire/json_at.hpp"

namespace faultline::cli::application {

namespace {

using nlohmann::json;
using report::CheckKind;

Error wrong_key(std::string pointer, std::string sentence) {
  return {ErrorCode::invalid, std::move(sentence), std::move(pointer)};
}

Error only_for_checks(const std::string& pointer, const std::string& key,
                      const std::string& which) {
  return wrong_key(pointer + "/" + key, key + " is only for checks " + which);
}

std::string check_pointer(std::size_t index) { return "/checks/" + std::to_string(index); }

std::optional<milliseconds> seconds_at(const json& values, const char* key) {
  const auto number = wire::number_at(values, key);
  if (!number) return std::nullopt;
  return std::chrono::seconds{*number};
}

/// From the file itself: blanks and commas in an argument count.
Result<std::vector<std::string>> read_command(const input::Yaml& list, const std::string& pointer) {
  if (!list.is_list()) {
    return wrong_key(pointer,
                     "command must be a list, as [./load.sh, --rate, 10]; no shell splits it");
  }
  std::vector<std::string> words;
  for (const auto& item : list.items()) {
    if (item.text().find('\0') != std::string::npos) {
      return wrong_key(pointer, "a word of command has a null character; remove it");
    }
    words.push_back(item.text());
  }
  if (words.front().empty()) return wrong_key(pointer, "command must begin with a program");
  return words;
}

Result<Workload> read_workload(const input::Yaml& written, const json& values) {
  const auto command = read_command(written["command"], "/workload/command");
  if (!command) return command.error();
  Workload workload{*command};
  workload.warmup = seconds_at(values, "warmup_s").value_or(workload.warmup);
  workload.ready = seconds_at(values, "ready_s").value_or(workload.ready);
  workload.grace = seconds_at(values, "grace_s").value_or(workload.grace);
  return workload;
}

Status read_times(Check& check, const json& values, const std::string& pointer) {
  for (const auto& word : wire::list_at(values, "when")) {
    if (const auto when = parse_enum<When>(word.get<std::string>())) check.when.push_back(*when);
  }
  for (const std::string key : {"max_gap_s", "every_s"}) {
    if (!values.contains(key)) continue;
    if (check.when.empty()) check.when = {When::during};
    if (check.runs(When::during)) continue;
    return only_for_checks(pointer, key, "that have during in when");
  }
  if (check.when.empty()) check.when = {When::before, When::after};
  check.max_gap = seconds_at(values, "max_gap_s");
  check.every = seconds_at(values, "every_s").value_or(check.every);
  check.timeout = seconds_at(values, "timeout_s");
  if (check.max_gap && check.every > *check.max_gap) {
    return wrong_key(pointer + "/every_s",
                     "every_s is more than max_gap_s, so a longer gap could go unseen");
  }
  return kDone;
}

Result<CheckKind> kind_of_check(const json& values, const std::string& pointer) {
  std::vector<CheckKind> kinds;
  for (const auto kind : {CheckKind::sql, CheckKind::http, CheckKind::command}) {
    if (values.contains(std::string{to_string(kind)})) kinds.push_back(kind);
  }
  if (kinds.size() != 1) {
    return wrong_key(pointer, "a check needs exactly one of sql, http and command");
  }
  using OnlyFor = std::pair<std::string, CheckKind>;
  for (const auto& [key, kind] :
       {OnlyFor{"equals", CheckKind::sql}, OnlyFor{"status", CheckKind::http},
        OnlyFor{"ca_file", CheckKind::http}}) {
    if (!values.contains(key) || kind == kinds.front()) continue;
    return only_for_checks(pointer, key, "with " + std::string{to_string(kind)});
  }
  return kinds.front();
}

Result<Check> read_check(const input::Yaml& written, const json& values, const std::string& pointer,
                         const std::filesystem::path& folder) {
  const auto kind = kind_of_check(values, pointer);
  if (!kind) return kind.error();
  Check check{printable(wire::text_at(values, "name")), *kind};
  if (auto times = read_times(check, values, pointer); !times) return times.error();
  check.sql = wire::text_at(values, "sql");
  if (const auto equals = written["equals"]) {
    if (!equals.is_text()) {
      return wrong_key(pointer + "/equals",
                       "equals must be one value; for NULL write IS NULL in the statement");
    }
    check.equals = Expected{equals.text(), !equals.is_plain()};
  }
  check.url = wire::text_at(values, "http");
  check.status = wire::number_at(values, "status");
  if (values.contains("ca_file")) check.ca_file = folder / wire::text_at(values, "ca_file");
  if (*kind == CheckKind::command) {
    const auto command = read_command(written["command"], pointer + "/command");
    if (!command) return command.error();
    check.command = *command;
  }
  return check;
}

std::string command_text(const std::vector<std::string>& command) {
  return json(command).dump(-1, ' ', false, json::error_handler_t::replace);
}

}  // namespace

milliseconds Check::timeout_in(When now, milliseconds gap) const {
  constexpr milliseconds kDefault{30'000};
  constexpr milliseconds kLeast{1'000};
  if (timeout) return *timeout;
  if (now != When::during || !max_gap) return kDefault;
  // An attempt that hangs must leave time for another.
  const auto left = gap < *max_gap ? *max_gap - gap : *max_gap;
  return std::clamp(left / 2, std::min(kLeast, *max_gap / 2), kDefault);
}

std::string Definition::first_command() const {
  if (workload) return "/workload";
  const auto found = std::ranges::find(checks, CheckKind::command, &Check::kind);
  if (found == checks.end()) return "";
  return check_pointer(static_cast<std::size_t>(found - checks.begin())) + "/command";
}

Result<Definition> read_definition(const input::Yaml& written, const json& values,
                                   std::string folder) {
  Definition definition{std::move(folder)};
  if (values.contains("workload")) {
    const auto workload = read_workload(written["workload"], values["workload"]);
    if (!workload) return workload.error();
    definition.workload = *workload;
  }
  const json& checks = wire::list_at(values, "checks");
  for (std::size_t i = 0; i < checks.size(); ++i) {
    const auto check =
        read_check(written["checks"].items().at(i), checks[i], check_pointer(i), definition.folder);
    if (!check) return check.error();
    if (std::ranges::count(definition.checks, check->name, &Check::name) > 0 ||
        (definition.workload && check->name == "workload")) {
      return wrong_key(check_pointer(i) + "/name",
                       "the name \"" + check->name + "\" is taken; give each check its own");
    }
    definition.checks.push_back(*check);
  }
  return definition;
}

Status check_files(const Definition& definition) {
  if (definition.workload) {
    const auto program = find_program(definition.workload->command.front(), definition.folder);
    if (!program) return wrong_key("/workload/command", program.error().message);
  }
  for (std::size_t i = 0; i < definition.checks.size(); ++i) {
    const Check& check = definition.checks[i];
    if (check.kind == CheckKind::command) {
      const auto program = find_program(check.command.front(), definition.folder);
      if (!program) return wrong_key(check_pointer(i) + "/command", program.error().message);
    } else if (check.kind == CheckKind::http) {
      const auto request = request_of(check);
      if (!request) return wrong_key(check_pointer(i) + "/http", request.error().message);
    }
  }
  return kDone;
}

std::string definition_text(const Definition& definition) {
  const auto line = [](const std::string& text) { return printable(without_secrets(text)) + "\n"; };
  std::string text;
  if (definition.workload) text += line("Workload: " + command_text(definition.workload->command));
  for (const auto& check : definition.checks) {
    std::vector<std::string> times;
    times.reserve(check.when.size());
    for (const When when : check.when) times.emplace_back(to_string(when));
    const std::string what =
        check.kind == CheckKind::command ? command_text(check.command) : check.sql + check.url;
    text += line("Check \"" + check.name + "\", " + listed(times) + ": " + what +
                 (check.equals ? " equals " + check.equals->text : ""));
  }
  return text;
}

}  // namespace faultline::cli::application
