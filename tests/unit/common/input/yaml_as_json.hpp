#pragma once

#include <string>
#include <string_view>

#include <nlohmann/json.hpp>

#include "common/input/text.hpp"
#include "common/input/yaml.hpp"

namespace faultline::input {

/// Converts YAML to JSON. Every scalar except null becomes a string.
inline nlohmann::json as_json(const Yaml& value) {
  if (value.is_text()) return value.text();
  if (value.is_null()) return nullptr;
  auto all = value.is_list() ? nlohmann::json::array() : nlohmann::json::object();
  for (const auto& item : value.items()) all.push_back(as_json(item));
  for (const auto& [key, item] : value.entries()) all[key.text()] = as_json(item);
  return all;
}

/// Parses `bytes` as a YAML file, and returns the content as JSON text, or else the error message.
inline std::string reading_of(std::string_view bytes) {
  const auto yaml = parse_yaml(with_plain_lines(bytes));
  return yaml ? as_json(*yaml).dump() : yaml.error().message;
}

}  // namespace faultline::input
