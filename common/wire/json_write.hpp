#pragma once

#include <algorithm>
#include <chrono>
#include <optional>
#include <string>
#include <type_traits>
#include <utility>

#include <nlohmann/json.hpp>

#include "common/base/result.hpp"
#include "common/cluster/fields.hpp"
#include "common/wire/json_fields.hpp"
#include "common/wire/json_read.hpp"

namespace faultline::wire {

/// Matches the structs about two nodes, whose members `a` and `b` are the list "nodes" in JSON.
template <class T>
concept IsLink = std::is_same_v<T, Cut> || std::is_same_v<T, LinkRecord>;

/// Any value of common/cluster and common/report. Empty becomes null: unknown is written down,
/// never left out and never zero. Pure; any thread.
template <class T>
[[nodiscard]] nlohmann::json to_json(const T& value) {
  using nlohmann::json;
  if constexpr (requires { value.json_text; }) {
    return json::parse(value.json_text, nullptr, false);
  } else if constexpr (requires { T::kIsRow; }) {
    json row = json::array();
    each_field(value, [&](const auto&, const auto& field, bool) { row.push_back(to_json(field)); });
    return row;
  } else if constexpr (requires { T::kFields; }) {
    json object = json::object();
    each_field(value, [&](const std::string& name, const auto& field, bool only_if_set) {
      json part = to_json(field);
      if (only_if_set) {
        constexpr bool kAlsoLists = requires { T::kLeavesOutEmptyLists; };
        if (part.is_null() || part == "" || (kAlsoLists && part.empty())) return;
      }
      object[name] = std::move(part);
    });
    if constexpr (requires { T::kVersion; }) object["v"] = T::kVersion;
    if constexpr (IsLink<T>) object["nodes"] = json::array({value.a.value, value.b.value});
    return object;
  } else if constexpr (std::is_same_v<T, std::optional<LedgerCounts>>) {
    json object = to_json(value.value_or(typename T::value_type{}));
    if (!value) std::fill(object.begin(), object.end(), nullptr);
    object["on"] = value.has_value();
    return object;
  } else if constexpr (requires { value.has_value(); }) {
    return value ? to_json(*value) : json(nullptr);
  } else if constexpr (std::is_same_v<T, AlertLabels>) {
    return value;
  } else if constexpr (requires { typename T::mapped_type; }) {
    json object = json::object();
    for (const auto& [id, item] : value) object[std::to_string(id.value)] = to_json(item);
    return object;
  } else if constexpr (IsList<T>) {
    json array = json::array();
    for (const auto& item : value) array.push_back(to_json(item));
    return array;
  } else if constexpr (IsPublishedTime<T>) {
    return value.time_since_epoch().count();
  } else if constexpr (std::is_same_v<T, std::chrono::microseconds>) {
    return std::chrono::duration<double, std::milli>{value}.count();
  } else if constexpr (requires { value.count(); }) {  // A duration.
    return value.count();
  } else if constexpr (requires { value.value; }) {  // An id.
    return value.value;
  } else if constexpr (requires { value.spelling; }) {
    return value.spelling;
  } else if constexpr (std::is_enum_v<T>) {
    return to_string(value);
  } else {
    return value;
  }
}

template <class T>
[[nodiscard]] nlohmann::json or_null(const std::optional<T>& value) {
  return to_json(value);
}

/// Compact text. Bytes that are not UTF-8 (a database may say anything) become
/// U+FFFD instead of an exception.
[[nodiscard]] inline std::string dump(const nlohmann::json& value) {
  return value.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

// These functions are for code that edits JSON in place, to keep the fields of other releases. It
// names a field by its member, as in `key_of<&ClusterSnapshot::at>()`, which the compiler checks.

template <class Struct, class Field>
[[nodiscard]] std::string find_key(Field Struct::*member) {
  const Struct item{};
  std::string key;
  each_field(item, [&](const std::string& name, const auto& field, bool) {
    if (static_cast<const void*>(&field) == &(item.*member)) key = name;
  });
  FAULTLINE_ENSURE(!key.empty(), "the member is one of the fields that are written");
  return key;
}

/// Returns the JSON key of a struct's member.
template <auto Member>
[[nodiscard]] const std::string& key_of() {
  static const std::string kKey = find_key(Member);
  return kKey;
}

/// Returns the member's value in `object`, or a JSON null if the object lacks it.
template <auto Member>
[[nodiscard]] const nlohmann::json& part_of(const nlohmann::json& object) {
  return at(object, key_of<Member>());
}

}  // namespace faultline::wire
