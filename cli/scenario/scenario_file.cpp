#include "cli/scenario/scenario_file.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <filesystem>
#include <optional>
#include <set>
#include <utility>

#include "common/api/codec.hpp"
#include "common/base/printable.hpp"
#include "common/base/text.hpp"
#include "common/cluster/node_names.hpp"
#include "common/config/options.hpp"
#include "common/input/text.hpp"
#include "common/wire/json_lenient.hpp"
#include "common/wire/json_read.hpp"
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

/// Parses an integer. Accepts 30.0, as programs write it, but not 1.000, which many read as 1000.
std::optional<std::int64_t> whole_number_in(std::string_view text) {
  if (text.ends_with(".0")) text.remove_suffix(2);
  return parse_integer(text);
}

/// Parses "30s" or "1 m 30 s" into units of `unit_ms`, if it is a whole number of those units.
std::optional<std::int64_t> duration_in(std::string_view text, std::int64_t unit_ms) {
  std::string tight;
  bool after_digit_and_space = false;
  for (auto rest = text; !rest.empty();) {
    const char32_t code = take_code_point(rest);
    const auto is_digit = [](char32_t one) { return one >= '0' && one <= '9'; };
    if (code == ' ' || input::is_typographic_space(code)) {
      after_digit_and_space = !tight.empty() && is_digit(static_cast<unsigned char>(tight.back()));
      continue;
    }
    if (after_digit_and_space && is_digit(code)) return std::nullopt;
    after_digit_and_space = false;
    append_utf8(tight, code);
  }
  const auto duration = config::parse_duration(tight);
  if (!duration || duration->count() % unit_ms != 0) return std::nullopt;
  return duration->count() / unit_ms;
}

std::optional<std::int64_t> integer_of_key(std::string_view key, std::string_view text) {
  if (const auto number = whole_number_in(text)) return number;
  if (key == "node_id" || key == "node_ids") {
    const auto id = node_id_in(text);
    return id ? std::optional{id->value} : std::nullopt;
  }
  if (key == "percent" && text.ends_with('%')) {
    return whole_number_in(input::without_blanks_after(text.substr(0, text.size() - 1)));
  }
  if (key.ends_with("_ms")) return duration_in(text, 1);
  if (key.ends_with("_s") && !key.ends_with("_kb_s")) return duration_in(text, 1000);
  return std::nullopt;
}

/// Parses a percentage such as "0.5", "0.5%" or "2 %".
std::optional<double> percent_in(std::string_view text) {
  if (text.ends_with('%')) text = input::without_blanks_after(text.substr(0, text.size() - 1));
  double number = 0;
  const auto [stopped, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  const bool is_number =
      error == std::errc{} && stopped == text.data() + text.size() && std::isfinite(number);
  return is_number ? std::optional{number} : std::nullopt;
}

/// Converts a scenario from YAML to JSON. The schema says what each text means, so a file accepts
/// what the command line does: 30s for seconds, n3 for a node id, n1,n2 for a list, 2025 for a
/// title. Any other text stays a string, for the schema check to report.
class ScenarioValues {
 public:
  explicit ScenarioValues(const json& schema) : schema_(schema) {}

  /// Converts `value` by the schema rule `given`. `key` names the value, or the list that it is in.
  [[nodiscard]] json of(const input::Yaml& value, const json& given, std::string_view key) const {
    const json& rule = resolved(given);
    if (wire::at(rule, "type") == "boolean" && value.truth()) return *value.truth();
    if (value.is_text()) return of_text(value.text(), value.is_plain(), rule, key);
    if (value.is_map()) return of_map(value, rule);
    if (!value.is_list()) return nullptr;
    json list = json::array();
    for (const auto& item : value.items()) list.push_back(of(item, wire::at(rule, "items"), key));
    return list;
  }

 private:
  [[nodiscard]] const json& resolved(const json& rule) const {
    const auto reference = wire::text_at(rule, "$ref");
    return reference.empty() ? rule : wire::at(schema_, std::string_view{reference}.substr(2));
  }

  [[nodiscard]] json of_map(const input::Yaml& map, const json& rule) const {
    json object = json::object();
    std::string* locality = nullptr;  // Set only if the previous key was "locality".
    for (const auto& [key, value] : map.entries()) {
      // To YAML, {locality: region=eu, zone=b} has a key "zone=b" without a value.
      if (locality != nullptr && value.is_null() && contains(key.text(), "=")) {
        locality->append(",").append(key.text());
        continue;
      }
      const json& known = wire::at(wire::at(rule, "properties"), key.text());
      json& item = object[key.text()];
      item =
          of(value, known.is_null() ? wire::at(rule, "additionalProperties") : known, key.text());
      locality = key.text() == "locality" ? item.get_ptr<std::string*>() : nullptr;
    }
    return object;
  }

  [[nodiscard]] json of_text(std::string_view written, bool is_plain, const json& rule,
                             std::string_view key) const {
    const auto text = input::without_blanks_around(written);
    const json& type = wire::at(rule, "type");
    if (type == "array") {
      const json& each = resolved(wire::at(rule, "items"));
      if (wire::at(each, "type") == "object") return text;
      json list = json::array();
      for (const auto part : split(text, ',')) list.push_back(of_text(part, is_plain, each, key));
      return list;
    }
    if (type == "number" && key.ends_with("percent")) {
      const auto percent = percent_in(text);
      return percent ? json(*percent) : json(text);
    }
    const bool may_be_either = type.is_array() && is_plain;
    const auto number = type == "integer" ? integer_of_key(key, text)
                        : may_be_either   ? whole_number_in(text)
                                          : std::nullopt;
    return number ? json(*number) : json(text);
  }

  const json& schema_;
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
  const json read = ScenarioValues{schema}.of(*root, schema, "");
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

Result<std::vector<ShippedScenario>> shipped_scenarios(const Installation& installation) {
  const auto folder = installation.shared("scenarios");
  if (!folder) return folder.error();
  std::vector<ShippedScenario> all;
  std::error_code problem;
  for (const auto& entry : std::filesystem::directory_iterator{*folder, problem}) {
    const auto& path = entry.path();
    if (path.extension() == ".yaml") all.push_back({path.stem().string(), path.string()});
  }
  if (problem) {
    return Error{ErrorCode::unavailable, "cannot read " + *folder + ": " + problem.message()};
  }
  std::ranges::sort(all, {}, &ShippedScenario::name);
  return all;
}

Result<std::string> scenario_path(const std::string& word, const Installation& installation) {
  std::error_code ignored;
  const bool exists = std::filesystem::exists(word, ignored);
  if (contains(word, "/") || (exists && !std::filesystem::is_directory(word, ignored))) return word;
  const auto shipped = shipped_scenarios(installation);
  std::vector<std::string> names;
  for (const auto& one : shipped ? *shipped : std::vector<ShippedScenario>{}) {
    if (word == one.name || word == one.name + ".yaml") return one.path;
    names.push_back(one.name);
  }
  if (exists || contains(word, ".")) return word;
  const std::string unknown = "there is no file and no shipped scenario named \"" + word + "\"";
  if (!shipped) return Error{ErrorCode::invalid, unknown + "; " + shipped.error().message};
  return Error{ErrorCode::invalid,
               unknown + suggestion(word, names) + "; `faultline scenarios` lists them"};
}

Status move_to(Scenario& scenario, const std::vector<std::string>& locality) {
  if (locality.empty()) return kDone;
  std::string tiers;
  for (const auto& tier : locality) tiers += (tiers.empty() ? "" : ",") + tier;
  std::set<std::string> written;
  for (auto& step : scenario.order["steps"]) {
    if (!step.contains("faults")) continue;
    for (auto& fault : step["faults"]) {
      if (!fault.contains("select") || !fault["select"].contains("locality")) continue;
      written.insert(fault["select"]["locality"].dump());
      fault["select"]["locality"] = tiers;
    }
  }
  if (written.size() == 1) return kDone;
  return Error{ErrorCode::invalid,
               "--locality needs a scenario that breaks one zone or region, and " + scenario.path +
                   (written.empty() ? " names none" : " names several")};
}

}  // namespace faultline::cli
