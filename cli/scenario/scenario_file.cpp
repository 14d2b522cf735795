#include "cli/scenario/scenario_file.hpp"

#include <array>
#include <filesystem>
#include <utility>

#include "cli/scenario/scenario_values.hpp"
#include "common/api/codec.hpp"
#include "common/base/text.hpp"
#include "common/wire/json_lenient.hpp"
#include "common/wire/schema_check.hpp"

namespace faultline::cli {

namespace {

using nlohmann::json;

/// A key of the file and the field of an ExperimentOrder.
constexpr std::array<std::pair<std::string_view, std::string_view>, 5> kFields{
    {{"title", "name"},
     {"steady-state", "steady_state"},
     {"method", "steps"},
     {"expect", "expect"},
     {"abort", "abort"}}};

struct WrittenConsent {
  std::vector<std::string> accept;
  FAULTLINE_FIELDS(accept);
};

/// Of the value, or of the closest one around it.
int line_of(input::Yaml value, std::string_view pointer) {
  int line = value.line();
  const auto steps = split(pointer, '/');
  for (std::size_t i = 1; i < steps.size(); ++i) {
    input::Yaml next;
    const auto index = parse_integer<std::size_t>(steps[i]);
    if (index && *index < value.items().size()) {
      next = value.items()[*index];
      line = next.line();
    }
    for (const auto& [key, item] : value.entries()) {
      if (key.text() != steps[i]) continue;
      next = item;
      line = key.line();
    }
    value = next;
  }
  return line;
}

Error at_line(const Scenario& scenario, const std::string& pointer, std::string what) {
  constexpr std::size_t kEndBytes = 400;  // The sentence may repeat a value of any length.
  if (what.size() > 2 * kEndBytes) what.replace(kEndBytes, what.size() - 2 * kEndBytes, "…");
  if (scenario.error_place == ErrorPlace::hidden) return {ErrorCode::invalid, what};
  return {ErrorCode::invalid,
          scenario.path + ":" + std::to_string(line_of(scenario.written, pointer)) + ": " + what};
}

}  // namespace

Result<Scenario> read_scenario(const std::string& path, ErrorPlace place) {
  Scenario scenario;
  scenario.path = path;
  scenario.error_place = place;
  const auto root = input::read_yaml(path);
  if (!root) return Error{ErrorCode::invalid, "scenario " + path + ": " + root.error().message};
  scenario.written = *root;
  const json schema = json::parse(scenario_schema());
  const json read = scenario_values(*root, schema);
  if (const auto mistake = wire::find_mistake(schema, read)) {
    return at_line(scenario, mistake->pointer, mistake->sentence);
  }
  for (const auto& [key, field] : kFields) {
    const auto part = read.find(key);
    if (part != read.end()) scenario.order[std::string{field}] = *part;
  }
  scenario.experiment = api::decode<api::ExperimentOrder>(scenario.order);
  scenario.accept = wire::read_leniently<WrittenConsent>(read, wire::Texts::verbatim).accept;
  std::error_code ignored;
  const auto folder = std::filesystem::absolute(path, ignored).parent_path();
  auto own = workload::read_definition(*root, read, folder);
  if (!own) return at_line(scenario, own.error().field, own.error().message);
  scenario.application = std::move(own).value();
  return scenario;
}

Status check_application(const Scenario& scenario, bool may_run_commands) {
  if (const auto command = scenario.application.first_command();
      !command.empty() && !may_run_commands) {
    return at_line(scenario, command,
                   "this scenario runs commands on this machine; read them with --dry-run, and "
                   "allow them with --allow-commands");
  }
  const auto files = workload::check_files(scenario.application);
  return files ? files : at_line(scenario, files.error().field, files.error().message);
}

Error in_terms_of_file(const Scenario& scenario, Error error) {
  if (error.field.empty()) return error;
  for (const auto& [key, field] : kFields) {
    const std::string prefix = "/" + std::string{field};
    if (error.field != prefix && !error.field.starts_with(prefix + "/")) continue;
    const std::string pointer = "/" + std::string{key} + error.field.substr(prefix.size());
    Error moved = at_line(scenario, pointer, error.message);
    moved.code = error.code;
    moved.field = error.field;
    return moved;
  }
  return error;
}

}  // namespace faultline::cli
