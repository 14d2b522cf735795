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
#include "common/base/url_secrets.hpp"
#include "common/base/utf8.hpp"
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
    const auto* const begin = rest.begin();
    const char32_t code = take_code_point(rest);
    const auto is_digit = [](char32_t one) { return one >= '0' && one <= '9'; };
    if (code == ' ' || input::is_typographic_space(code)) {
      after_digit_and_space = !tight.empty() && is_digit(static_cast<unsigned char>(tight.back()));
      continue;
    }
    if (after_digit_and_space && is_digit(code)) return std::nullopt;
    after_digit_and_space = false;
    tight.append(begin, rest.begin());
  }
  const auto duration = config::parse_duration(lower(tight));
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

  /// Returns `value` with its keys spelled as in the schema. Another letter case is no mistake. A
  /// misspelled key is one, and is corrected so that its value is checked too.
  [[nodiscard]] input::Yaml respelled(const input::Yaml& value, const json& given,
                                      const std::string& pointer,
                                      std::vector<wire::Mistake>& mistakes) const {
    using Kind = input::Yaml::Kind;
    const json& rule = resolved(given);
    const json& known = wire::at(rule, "properties");
    if (!value.is_list() && (!value.is_map() || known.is_null())) return value;
    input::Yaml::Value copy{value.is_list() ? Kind::list : Kind::map, false, value.line()};
    const auto below = pointer + "/";
    for (const auto& item : value.items()) {
      copy.items.push_back(respelled(item, wire::at(rule, "items"),
                                     below + std::to_string(copy.items.size()), mistakes));
    }
    std::set<std::string> taken;
    for (const auto& [key, item] : value.entries()) taken.insert(key.text());
    for (const auto& [key, item] : value.entries()) {
      if (mistakes.size() >= wire::kMistakesMax) break;
      auto name = lower(key.text());
      const bool is_known = known.contains(name);
      if (!is_known) name = meant_key(name, known);
      if (name.empty() || !taken.insert(name).second) {
        name = key.text();
      } else if (!is_known) {
        mistakes.push_back({below + name, "unknown key " + key.text() + suggestion(name, {name})});
      }
      copy.entries.emplace_back(
          input::Yaml{input::Yaml::Value{Kind::text, true, key.line(), name}},
          known.contains(name) ? respelled(item, known[name], below + name, mistakes) : item);
    }
    return input::Yaml{std::move(copy)};
  }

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
      if (locality != nullptr && value.is_null() && key.text().contains("=")) {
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
    for (const json& word : wire::list_at(rule, "enum")) {
      if (word == lower(text)) return word;
    }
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

/// Returns one error that lists the mistakes in the order of their lines. A single mistake takes
/// one line, as other errors do.
Error listed_mistakes(const Scenario& scenario, std::vector<wire::Mistake> mistakes) {
  std::ranges::stable_sort(mistakes, {},
                           [&](const auto& one) { return line_of(scenario.written, one.pointer); });
  std::string text;
  for (const auto& one : mistakes) {
    text += printable(without_secrets(at_line(scenario, one.pointer, one.sentence).message));
    if (mistakes.size() == 1) {
      text.append(" (for example: ").append(example_for(one)).append(")");
      return {ErrorCode::invalid, text, kListOfMistakes};
    }
    text.append("\n  for example: ").append(example_for(one)).append("\n");
  }
  text += mistakes.size() < wire::kMistakesMax ? "Found " : "Stopped after ";
  text += counted(std::ssize(mistakes), "mistake") +
          ". `faultline scenarios show lose-one-node` prints a file to start from.";
  return {ErrorCode::invalid, text, kListOfMistakes};
}

/// Returns the JSON pointer in the file for one in the order, or "" if the file has no such part.
std::string pointer_in_file(const std::string& in_order) {
  for (const auto& [key, field] : kFields) {
    const std::string prefix = "/" + std::string{field};
    if (in_order == prefix || in_order.starts_with(prefix + "/"))
      return "/" + std::string{key} + in_order.substr(prefix.size());
  }
  return "";
}

}  // namespace

Result<Scenario> read_scenario(const std::string& path, ErrorPlace place, const PlanOrder& plan) {
  Scenario scenario;
  scenario.path = path;
  scenario.error_place = place;
  const auto root = input::read_yaml(path);
  if (!root) return Error{ErrorCode::invalid, "scenario " + path + ": " + root.error().message};
  const json schema = json::parse(scenario_schema());
  const ScenarioValues values{schema};
  std::vector<wire::Mistake> misspelled;
  scenario.written = values.respelled(*root, schema, "", misspelled);
  if (misspelled.size() >= wire::kMistakesMax) return listed_mistakes(scenario, misspelled);
  const json read = values.of(scenario.written, schema, "");
  auto mistakes = wire::find_mistakes(schema, read);
  for (const auto& [key, field] : kFields) {
    const auto part = read.find(key);
    if (part != read.end()) scenario.order[std::string{field}] = *part;
  }
  std::error_code ignored;
  const auto folder = std::filesystem::absolute(path, ignored).parent_path();
  scenario.application = workload::read_definition(scenario.written, read, folder, mistakes);
  if (!mistakes.empty() || !misspelled.empty()) {
    if (plan) add_chaosd_mistakes(scenario.order, plan, mistakes);
    mistakes.insert(mistakes.begin(), misspelled.begin(), misspelled.end());
    return listed_mistakes(scenario, mistakes);
  }
  scenario.experiment = api::decode<api::ExperimentOrder>(scenario.order);
  scenario.accept = wire::read_leniently<WrittenConsent>(read, wire::Texts::verbatim).accept;
  return scenario;
}

Error with_other_mistakes(const Scenario& scenario, const Error& first, const PlanOrder& plan) {
  const auto pointer = pointer_in_file(first.field);
  const auto place = at_line(scenario, pointer, "").message;
  const bool is_mistake = first.code == ErrorCode::invalid || first.code == ErrorCode::not_found;
  if (!is_mistake || pointer.empty() || !first.message.starts_with(place)) return first;
  std::vector<wire::Mistake> mistakes{{pointer, first.message.substr(place.size())}};
  add_chaosd_mistakes(scenario.order, plan, mistakes);
  Error all = listed_mistakes(scenario, mistakes);
  all.code = first.code;
  return all;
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
  const auto pointer = pointer_in_file(error.field);
  if (!pointer.empty()) error.message = at_line(scenario, pointer, error.message).message;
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
  if (word.contains("/") || (exists && !std::filesystem::is_directory(word, ignored))) return word;
  const auto shipped = shipped_scenarios(installation);
  std::vector<std::string> names;
  for (const auto& one : shipped ? *shipped : std::vector<ShippedScenario>{}) {
    if (lower(word) == one.name || word == one.name + ".yaml") return one.path;
    names.push_back(one.name);
  }
  if (exists || word.contains(".")) return word;
  const std::string unknown = "there is no file and no shipped scenario named \"" + word + "\"";
  if (!shipped) return Error{ErrorCode::invalid, unknown + "; " + shipped.error().message};
  return Error{ErrorCode::invalid,
               unknown + suggestion(word, names) + "; `faultline scenarios` lists them"};
}

Status move_to(Scenario& scenario, const std::vector<std::string>& locality) {
  if (locality.empty()) return kDone;
  std::string tiers;
  for (const auto& tier : locality) add_item(tiers, ",", tier);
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

Status choose_pages(Scenario& scenario, const std::vector<std::string>& labels) {
  if (labels.empty()) return kDone;
  AlertLabels match;
  for (auto label : labels) {
    std::erase(label, '"');
    const auto parts = split(label, '=');
    const std::string name{trimmed(parts.front())};
    const auto value = trimmed(parts.back());
    if (parts.size() != 2 || name.empty() || value.empty() || name.ends_with('!') ||
        value.starts_with('~')) {
      return Error{ErrorCode::invalid,
                   "--pages needs LABEL=VALUE, such as severity=warning or 'alertname=A|B'"};
    }
    auto& values = match[name];
    add_item(values, "|", value);
  }
  bool has_pages = false;
  auto& expected = scenario.experiment.expect.alerts;
  for (std::size_t i = 0; expected && i < expected->size(); ++i) {
    if ((*expected)[i].pages != true) continue;
    has_pages = true;
    (*expected)[i].match = match;
    scenario.order["expect"]["alerts"][i]["match"] = match;
  }
  if (has_pages) return kDone;
  return Error{ErrorCode::invalid,
               "--pages needs a scenario that expects alerts with pages: true, and " +
                   scenario.path + " does not"};
}

}  // namespace faultline::cli
