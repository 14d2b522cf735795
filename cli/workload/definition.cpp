#include "cli/workload/definition.hpp"

#include <filesystem>
#include <set>
#include <tuple>
#include <utility>

#include "cli/workload/check_attempts.hpp"
#include "cli/workload/command.hpp"
#include "common/base/printable.hpp"
#include "common/base/text.hpp"
#include "common/base/url_secrets.hpp"
#include "common/pgwire/statements.hpp"
#include "common/wire/json_lenient.hpp"
#include "common/wire/json_read.hpp"
#include "common/wire/json_write.hpp"

namespace faultline::cli::workload {

namespace {

using nlohmann::json;
using report::CheckKind;

// These structs mirror the keys of the scenario file. The words of `command` and the value of
// `equals` are taken from the YAML, which has them as they were typed.

struct WrittenWorkload {
  std::optional<std::chrono::seconds> warmup;
  std::optional<std::chrono::seconds> ready;
  std::optional<std::chrono::seconds> grace;
  wire::RawJson command;
  FAULTLINE_FIELDS(warmup, ready, grace, command);
};

struct WrittenCheck {
  std::string name;
  std::optional<std::string> sql;
  wire::RawJson equals;
  std::optional<std::string> http;
  std::optional<std::int64_t> status;
  std::optional<std::string> ca_file;
  std::optional<wire::RawJson> command;
  std::vector<When> when;
  std::optional<std::chrono::seconds> max_gap;
  std::optional<std::chrono::seconds> every;
  std::optional<std::chrono::seconds> timeout;
  FAULTLINE_FIELDS(name, sql, equals, http, status, ca_file, command, when, max_gap, every,
                   timeout);
};

template <auto Member>
input::Yaml as_typed(const input::Yaml& written) {
  return written[wire::key_of<Member>()];
}

Error wrong_key(std::string pointer, std::string sentence) {
  return {ErrorCode::invalid, std::move(sentence), std::move(pointer)};
}

Error only_for_checks(const std::string& pointer, const std::string& key,
                      const std::string& which) {
  return wrong_key(pointer + "/" + key, key + " is only for checks " + which);
}

std::string check_pointer(std::size_t index) { return "/checks/" + std::to_string(index); }

/// Reads a command from the YAML itself, so that spaces and commas in an argument are kept.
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

Result<Workload> read_workload(const input::Yaml& written, const WrittenWorkload& values) {
  const auto command =
      read_command(as_typed<&WrittenWorkload::command>(written), "/workload/command");
  if (!command) return command.error();
  Workload workload{*command};
  if (values.warmup) workload.warmup = *values.warmup;
  if (values.ready) workload.ready = *values.ready;
  if (values.grace) workload.grace = *values.grace;
  return workload;
}

Status read_times(Check& check, const WrittenCheck& values, const std::string& pointer) {
  check.when = values.when;
  if (values.max_gap || values.every) {
    if (check.when.empty()) check.when = {When::during};
    if (!check.runs(When::during)) {
      return only_for_checks(pointer, values.max_gap ? "max_gap_s" : "every_s",
                             "that have during in when");
    }
  }
  if (check.when.empty()) check.when = {When::before, When::after};
  check.max_gap = values.max_gap;
  if (values.every) check.every = *values.every;
  check.timeout = values.timeout;
  if (check.max_gap && check.every > *check.max_gap) {
    return wrong_key(pointer + "/every_s",
                     "every_s is more than max_gap_s, so a longer gap could go unseen");
  }
  return kDone;
}

Result<CheckKind> kind_of_check(const WrittenCheck& values, bool has_equals,
                                const std::string& pointer) {
  std::vector<CheckKind> kinds;
  if (values.sql) kinds.push_back(CheckKind::sql);
  if (values.http) kinds.push_back(CheckKind::http);
  if (values.command) kinds.push_back(CheckKind::command);
  if (kinds.size() != 1) {
    return wrong_key(pointer, "a check needs exactly one of sql, http and command");
  }
  using OnlyFor = std::tuple<const char*, bool, CheckKind>;
  for (const auto& [key, is_given, kind] :
       {OnlyFor{"equals", has_equals, CheckKind::sql},
        OnlyFor{"status", values.status.has_value(), CheckKind::http},
        OnlyFor{"ca_file", values.ca_file.has_value(), CheckKind::http}}) {
    if (!is_given || kind == kinds.front()) continue;
    return only_for_checks(pointer, key, "with " + std::string{faultline::to_string(kind)});
  }
  return kinds.front();
}

Result<Check> read_check(const input::Yaml& written, const WrittenCheck& values,
                         const std::string& pointer, const std::filesystem::path& folder) {
  const auto equals = as_typed<&WrittenCheck::equals>(written);
  const auto kind = kind_of_check(values, static_cast<bool>(equals), pointer);
  if (!kind) return kind.error();
  Check check{printable(values.name), *kind};
  if (auto times = read_times(check, values, pointer); !times) return times.error();
  check.sql = values.sql.value_or("");
  if (pg::read_statements(check.sql, 0).size() > 1) {
    return wrong_key(pointer + "/sql", "sql must be one statement; to write, use a command");
  }
  if (equals) {
    if (!equals.is_text()) {
      return wrong_key(pointer + "/equals",
                       "equals must be one value; for NULL write IS NULL in the statement");
    }
    check.equals = Expected{equals.text(), !equals.is_plain()};
  }
  check.url = values.http.value_or("");
  check.status = values.status;
  if (values.ca_file) check.ca_file = folder / *values.ca_file;
  if (*kind == CheckKind::command) {
    const auto command =
        read_command(as_typed<&WrittenCheck::command>(written), pointer + "/command");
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

std::string WorkloadAndChecks::first_command() const {
  if (workload) return "/workload";
  const auto found = std::ranges::find(checks, CheckKind::command, &Check::kind);
  if (found == checks.end()) return "";
  return check_pointer(static_cast<std::size_t>(found - checks.begin())) + "/command";
}

WorkloadAndChecks read_definition(const input::Yaml& written, const json& values,
                                  std::string folder, std::vector<wire::Mistake>& mistakes) {
  WorkloadAndChecks definition{std::move(folder)};
  const auto is_readable = [&](const std::string& part) {
    return mistakes.size() < wire::kMistakesMax && !wire::has_mistake_in(mistakes, part);
  };
  if (values.contains("workload") && is_readable("/workload")) {
    const auto workload = read_workload(
        written["workload"],
        wire::read_leniently<WrittenWorkload>(values["workload"], wire::Texts::verbatim));
    if (workload) definition.workload = *workload;
    if (!workload) mistakes.push_back({workload.error().field, workload.error().message});
  }
  const json& checks = wire::list_at(values, "checks");
  std::set<std::string> names;
  if (definition.workload) names.insert("workload");
  for (std::size_t i = 0; i < checks.size(); ++i) {
    if (!is_readable(check_pointer(i))) continue;
    const auto check =
        read_check(written["checks"].items().at(i),
                   wire::read_leniently<WrittenCheck>(checks[i], wire::Texts::verbatim),
                   check_pointer(i), definition.folder);
    if (!check) {
      mistakes.push_back({check.error().field, check.error().message});
    } else if (!names.insert(check->name).second) {
      mistakes.push_back({check_pointer(i) + "/name",
                          "the name \"" + check->name + "\" is taken; give each check its own"});
    } else {
      definition.checks.push_back(*check);
    }
  }
  return definition;
}

Status check_files(const WorkloadAndChecks& definition) {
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

std::string definition_text(const WorkloadAndChecks& definition) {
  const auto line = [](const std::string& text) { return printable(without_secrets(text)) + "\n"; };
  std::string text;
  if (definition.workload) text += line("Workload: " + command_text(definition.workload->command));
  for (const auto& check : definition.checks) {
    std::vector<std::string> times;
    times.reserve(check.when.size());
    for (const When when : check.when) times.emplace_back(faultline::to_string(when));
    const std::string what =
        check.kind == CheckKind::command ? command_text(check.command) : check.sql + check.url;
    text += line("Check \"" + check.name + "\", " + listed(times) + ": " + what +
                 (check.equals ? " equals " + check.equals->text : ""));
  }
  return text;
}

}  // namespace faultline::cli::workload
