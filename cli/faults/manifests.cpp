#include "cli/faults/manifests.hpp"

#include <algorithm>
#include <array>

#include <nlohmann/json.hpp>

namespace faultline::cli {

namespace {

using nlohmann::json;

/// Quotes a key that YAML could read as something other than a string, such as the namespace "no".
std::string key_text(const std::string& key) {
  constexpr std::array<std::string_view, 9> kWords{"y",   "n",    "yes",   "no",  "on",
                                                   "off", "true", "false", "null"};
  const bool plain = std::all_of(key.begin(), key.end(), [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
  });
  const bool is_word = std::find(kWords.begin(), kWords.end(), key) != kWords.end();
  return plain && !is_word && !key.empty() ? key : json(key).dump();
}

/// Appends an object as YAML. Values other than objects are written as JSON, which is valid YAML.
void append_yaml(const json& object, std::size_t depth, std::string& text) {
  for (const auto& [key, value] : object.items()) {
    text += std::string(2 * depth, ' ') + key_text(key) + ":";
    if (!value.is_object() || value.empty()) {
      text += " " + value.dump() + "\n";
      continue;
    }
    text += "\n";
    append_yaml(value, depth + 1, text);
  }
}

}  // namespace

std::string manifests_text(const api::Plan& plan) {
  std::string text;
  for (const auto& target : plan.targets) {
    for (const auto& object : target.manifests) {
      if (!text.empty()) text += "---\n";
      append_yaml(json::parse(object.json_text), 0, text);
    }
  }
  return text;
}

}  // namespace faultline::cli
