#include "common/wire/schema_check.hpp"

#include <algorithm>
#include <cmath>
#include <vector>

#include <nlohmann/json.hpp>

#include "common/base/number.hpp"
#include "common/base/text.hpp"
#include "common/base/utf8.hpp"
#include "common/wire/json_at.hpp"

namespace faultline::wire {

namespace {

using nlohmann::json;
using Found = std::optional<Mistake>;

/// "duration_s", or "entry 2 of faults".
std::string name_of(const std::string& pointer) {
  if (pointer.empty()) return "the file";
  const auto slash = pointer.rfind('/');
  const std::string last = pointer.substr(slash + 1);
  const auto index = parse_integer<std::uint32_t>(last);
  if (!index) return last;
  return "entry " + std::to_string(std::uint64_t{*index} + 1) + " of " +
         name_of(pointer.substr(0, slash));
}

bool has_type(const json& value, const std::string& type) {
  return type == "object"    ? value.is_object()
         : type == "array"   ? value.is_array()
         : type == "string"  ? value.is_string()
         : type == "integer" ? value.is_number_integer()
         : type == "number"  ? value.is_number()
                             : false;
}

/// What to write for a value of this type.
std::string words_for(const std::string& type, const std::string& name) {
  if (type == "object") return "keys with values";
  if (type == "array") return "a list";
  if (type == "string") return "text";
  if (type == "number") return "a number, as 0.5 or 0.5%";
  const char* unit = name.ends_with("_ms") ? " of milliseconds, as 250 or 250ms"
                     : name == "read_kb_s" || name == "write_kb_s" ? ""
                     : name.ends_with("_s")                        ? " of seconds, as 30, 30s or 5m"
                     : name.ends_with("node_id")                   ? ", as 3 or n3"
                                                                   : "";
  return std::string{"a whole number"} + unit;
}

std::string shown(const json& value) {
  if (value.is_null()) return " is empty";
  if (value.is_object()) return " has keys";
  if (value.is_array()) return " is a list";
  return " is " + value.dump(-1, ' ', false, json::error_handler_t::replace);
}

std::vector<std::string> keys_of(const json& object) {
  std::vector<std::string> keys;
  for (const auto& [key, value] : object.items()) keys.push_back(key);
  return keys;
}

std::string instead(const std::string& word, const std::vector<std::string>& known) {
  const auto close = suggestion(word, known);
  return close.empty() ? "; use one of " + listed(known) : close;
}

class Checker {
 public:
  explicit Checker(const json& root) : root_(root) {}

  [[nodiscard]] Found check(const json& given, const json& value, const std::string& at) const {
    const std::string reference = text_at(given, "$ref");
    const json& schema =
        reference.empty() ? given : root_.at(json::json_pointer{reference.substr(1)});
    if (const json& choices = list_at(schema, "oneOf"); !choices.empty()) {
      const auto first = check(choices.front(), value, at);
      const bool any = std::any_of(choices.begin(), choices.end(),
                                   [&](const json& one) { return !check(one, value, at); });
      return any ? Found{} : first;
    }
    if (auto wrong = check_type(schema, value, at)) return wrong;
    if (value.is_object()) return check_object(schema, value, at);
    if (value.is_array()) return check_array(schema, value, at);
    return check_scalar(schema, value, at);
  }

 private:
  [[nodiscard]] static Found check_type(const json& schema, const json& value,
                                        const std::string& at) {
    if (!schema.contains("type")) return {};
    const json types = schema["type"].is_array() ? schema["type"] : json::array({schema["type"]});
    const std::string name = name_of(at);
    std::string wanted;
    for (const auto& type : types) {
      if (has_type(value, type)) return {};
      wanted += (wanted.empty() ? "" : " or ") + words_for(type, name);
    }
    return Mistake{at, name + shown(value) + "; use " + wanted};
  }

  [[nodiscard]] Found check_object(const json& schema, const json& value,
                                   const std::string& at) const {
    const json known = schema.value("properties", json::object());
    const json others = schema.value("additionalProperties", json(true));
    for (const auto& [key, item] : value.items()) {
      if (known.contains(key) || others != json(false)) continue;
      return Mistake{at + "/" + key, "unknown key " + key + instead(key, keys_of(known))};
    }
    for (const json& key : list_at(schema, "required")) {
      if (value.contains(key.get<std::string>())) continue;
      return Mistake{at, key.get<std::string>() + " is missing in " + name_of(at)};
    }
    for (const auto& [key, item] : value.items()) {
      const json& rule = known.contains(key) ? known[key] : others;
      if (!rule.is_object()) continue;
      if (auto wrong = check(rule, item, at + "/" + key)) return wrong;
    }
    return {};
  }

  [[nodiscard]] Found check_array(const json& schema, const json& value,
                                  const std::string& at) const {
    const auto size = static_cast<std::int64_t>(value.size());
    if (auto wrong = check_limits(schema, "minItems", "maxItems", size, at,
                                  " has " + counted(size, "item"))) {
      return wrong;
    }
    if (!schema.contains("items")) return {};
    for (std::size_t i = 0; i < value.size(); ++i) {
      if (auto wrong = check(schema["items"], value[i], at + "/" + std::to_string(i))) return wrong;
    }
    return {};
  }

  [[nodiscard]] static Found check_scalar(const json& schema, const json& value,
                                          const std::string& at) {
    if (const json& words = list_at(schema, "enum");
        !words.empty() && std::find(words.begin(), words.end(), value) == words.end()) {
      const auto word = value.is_string() ? value.get<std::string>() : value.dump();
      return Mistake{
          at, name_of(at) + " is " + word + instead(word, words.get<std::vector<std::string>>())};
    }
    if (value.is_string()) {
      const auto length = static_cast<std::int64_t>(characters_in(value.get<std::string>()));
      return check_limits(schema, "minLength", "maxLength", length, at,
                          " has " + counted(length, "character"));
    }
    if (value.is_number_float()) {  // Limits are whole, so it is rounded away from 0.
      const double number = std::clamp(value.get<double>(), -1e15, 1e15);
      const auto whole = std::llround(number < 0 ? std::floor(number) : std::ceil(number));
      return check_limits(schema, "minimum", "maximum", whole, at, shown(value));
    }
    if (!value.is_number_integer()) return {};
    return check_limits(schema, "minimum", "maximum", value.get<std::int64_t>(), at, shown(value));
  }

  [[nodiscard]] static Found check_limits(const json& schema, const char* least_key,
                                          const char* most_key, std::int64_t number,
                                          const std::string& at, const std::string& what) {
    const auto least = number_at(schema, least_key);
    const auto most = number_at(schema, most_key);
    if (least && number < *least) {
      return Mistake{at, name_of(at) + what + "; use " + std::to_string(*least) + " or more"};
    }
    if (most && number > *most) {
      return Mistake{at, name_of(at) + what + "; use " + std::to_string(*most) + " or less"};
    }
    return {};
  }

  const json& root_;
};

}  // namespace

std::optional<Mistake> find_mistake(const json& schema, const json& document) {
  return Checker{schema}.check(schema, document, "");
}

}  // namespace faultline::wire
