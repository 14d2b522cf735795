#include "cli/scenario/scenario_values.hpp"

#include <charconv>
#include <cmath>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include <nlohmann/json.hpp>

#include "common/base/printable.hpp"
#include "common/base/text.hpp"
#include "common/cluster/node_names.hpp"
#include "common/config/options.hpp"
#include "common/input/text.hpp"
#include "common/wire/json_read.hpp"

namespace faultline::cli {

namespace {

using nlohmann::json;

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

class ScenarioValues {
 public:
  explicit ScenarioValues(const json& schema) : schema_(schema) {}

  /// Converts `value` by the schema rule `given`. `key` names the value, or the list that it is in.
  [[nodiscard]] json of(const input::Yaml& value, const json& given, std::string_view key) const {
    const json& rule = resolved(given);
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

}  // namespace

json scenario_values(const input::Yaml& root, const json& schema) {
  return ScenarioValues{schema}.of(root, schema, "");
}

}  // namespace faultline::cli
