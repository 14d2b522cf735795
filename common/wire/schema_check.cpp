#include "common/wire/schema_check.hpp"

#include <algorithm>
#include <cmath>
#include <optional>
#include <utility>
#include <vector>

#include <nlohmann/json.hpp>

#include "common/base/text.hpp"
#include "common/base/utf8.hpp"
#include "common/wire/json_read.hpp"

namespace faultline::wire {

namespace {

using nlohmann::json;
using Found = std::optional<Mistake>;

bool has_type(const json& value, const std::string& type) {
  return type == "object"    ? value.is_object()
         : type == "array"   ? value.is_array()
         : type == "string"  ? value.is_string()
         : type == "integer" ? is_whole_number(value)
         : type == "number"  ? value.is_number()
         : type == "boolean" ? value.is_boolean()
                             : value.is_null();
}

/// What to write for a value of this type.
std::string words_for(const std::string& type, const std::string& name, bool is_file) {
  if (type == "object") return is_file ? "keys with values" : "an object";
  if (type == "boolean") return "true or false";
  if (type == "array") return "a list";
  if (type == "string") return "text";
  if (!is_file) return type == "number" ? "a number" : "a whole number";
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

/// The texts that an `enum` allows.
std::vector<std::string> words_of(const json& schema) {
  std::vector<std::string> words;
  for (const auto& word : list_at(schema, "enum")) {
    if (word.is_string()) words.push_back(word);
  }
  return words;
}

std::string instead(const std::string& word, const std::vector<std::string>& known) {
  const auto close = suggestion(lower(word), known);
  return close.empty() ? "; use one of " + listed(known) : close;
}

class Checker {
 public:
  Checker(const json& root, Checked what) : root_(root), is_file_(what == Checked::file) {}

  [[nodiscard]] const std::vector<Mistake>& mistakes() const { return mistakes_; }

  void check(const json& given, const json& value, const std::string& at) {
    if (mistakes_.size() == kMistakesMax) return;
    const json& schema = resolved(given);
    for (const json& part : list_at(schema, "allOf")) check(part, value, at);
    if (const json& choices = list_at(schema, "oneOf"); !choices.empty()) {
      const auto fits = std::find_if(choices.begin(), choices.end(), [&](const json& one) {
        return !check_type(resolved(one), value, at);
      });
      return check(fits == choices.end() ? choices.front() : *fits, value, at);
    }
    if (auto wrong = check_type(schema, value, at)) return add(wrong);
    if (value.is_object()) return check_object(schema, value, at);
    if (value.is_array()) return check_array(schema, value, at);
    add(check_scalar(schema, value, at));
  }

 private:
  void add(Found mistake) {
    if (mistake && mistakes_.size() < kMistakesMax) mistakes_.push_back(std::move(*mistake));
  }

  [[nodiscard]] const json& resolved(const json& schema) const {
    const std::string reference = text_at(schema, "$ref");
    return reference.empty() ? schema : root_.at(json::json_pointer{reference.substr(1)});
  }

  /// "duration_s", or "entry 2 of faults".
  [[nodiscard]] std::string name_of(const std::string& pointer) const {
    if (pointer.empty()) return is_file_ ? "the file" : "the body";
    const auto slash = pointer.rfind('/');
    const std::string last = pointer.substr(slash + 1);
    const auto index = parse_integer<std::uint32_t>(last);
    if (!index) return last;
    return "entry " + std::to_string(std::uint64_t{*index} + 1) + " of " +
           name_of(pointer.substr(0, slash));
  }

  /// What would do for a value, as "text or a whole number".
  [[nodiscard]] std::string wanted_for(const json& schema, const std::string& name) const {
    std::string wanted;
    for (const auto& type : wire::at(schema, "type")) {  // A single type iterates over itself.
      if (type != "null") add_item(wanted, " or ", words_for(type, name, is_file_));
    }
    return wanted;
  }

  [[nodiscard]] Found check_type(const json& schema, const json& value,
                                 const std::string& at) const {
    const json& types = wire::at(schema, "type");
    const auto fits = [&](const json& type) { return has_type(value, type); };
    if (types.is_null() || std::any_of(types.begin(), types.end(), fits)) return {};
    return Mistake{at, name_of(at) + shown(value) + "; use " + wanted_for(schema, name_of(at))};
  }

  void check_object(const json& schema, const json& value, const std::string& at) {
    const json& known = wire::at(schema, "properties");
    const json others = schema.value("additionalProperties", json(true));
    for (const auto& [key, item] : value.items()) {
      if (known.contains(key) || others != json(false)) continue;
      if (mistakes_.size() == kMistakesMax) return;
      add(is_file_ ? Mistake{at + "/" + key,
                             "unknown key " + key + "; use one of " + listed(keys_of(known))}
                   : Mistake{at, "unknown field; use " + listed(keys_of(known))});
    }
    for (const std::string key : list_at(schema, "required")) {
      if (value.contains(key)) continue;
      const json& rule = resolved(known.at(key));
      const auto wanted =
          rule.contains("enum") ? "one of " + listed(words_of(rule)) : wanted_for(rule, key);
      add(is_file_ ? Mistake{at, key + " is missing in " + name_of(at), key}
                   : Mistake{at + "/" + key, key + " is missing; give " + wanted});
    }
    for (const auto& [key, item] : value.items()) {
      const json& rule = known.contains(key) ? known[key] : others;
      if (!rule.is_object()) continue;
      const bool is_named = is_file_ || known.contains(key);
      check(rule, item, is_named ? at + "/" + key : at);
    }
    const auto size = static_cast<std::int64_t>(value.size());
    add(check_limits(schema, "minProperties", "maxProperties", size, at,
                     " has " + counted(size, "key")));
  }

  void check_array(const json& schema, const json& value, const std::string& at) {
    const auto size = static_cast<std::int64_t>(value.size());
    add(check_limits(schema, "minItems", "maxItems", size, at, " has " + counted(size, "item")));
    if (!schema.contains("items")) return;
    for (std::size_t i = 0; i < value.size(); ++i) {
      auto next = mistakes_.size();
      check(schema["items"], value[i], at + "/" + std::to_string(i));
      if (is_file_ || value[i].is_object()) continue;
      for (; next < mistakes_.size(); ++next) mistakes_[next].pointer = at;
    }
  }

  [[nodiscard]] Found check_scalar(const json& schema, const json& value,
                                   const std::string& at) const {
    if (const json& words = list_at(schema, "enum");
        !words.empty() && std::find(words.begin(), words.end(), value) == words.end()) {
      const auto word = value.is_string() ? value.get<std::string>() : value.dump();
      return Mistake{at, name_of(at) + " is " + word + instead(word, words_of(schema))};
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

  [[nodiscard]] Found check_limits(const json& schema, const char* least_key, const char* most_key,
                                   std::int64_t number, const std::string& at,
                                   const std::string& what) const {
    const auto least = number_at(schema, least_key);
    const auto most = number_at(schema, most_key);
    if (number >= least.value_or(number) && number <= most.value_or(number)) return {};
    const auto allowed = least && most && !is_file_
                             ? std::to_string(*least) + " to " + std::to_string(*most)
                         : least && number < *least ? std::to_string(*least) + " or more"
                                                    : std::to_string(*most) + " or less";
    return Mistake{at, name_of(at) + what + "; use " + allowed};
  }

  const json& root_;
  const bool is_file_;
  std::vector<Mistake> mistakes_;
};

}  // namespace

bool has_mistake_in(const std::vector<Mistake>& mistakes, const std::string& part) {
  return std::ranges::any_of(
      mistakes, [&](const Mistake& one) { return (one.pointer + "/").starts_with(part + "/"); });
}

std::vector<Mistake> find_mistakes(const json& root, const json& document, Checked what,
                                   const std::string& part, const std::string& at) {
  Checker checker{root, what};
  checker.check(root.at(json::json_pointer{part}), document, at);
  return checker.mistakes();
}

}  // namespace faultline::wire
