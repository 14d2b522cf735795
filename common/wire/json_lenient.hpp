#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <type_traits>
#include <utility>

#include <nlohmann/json.hpp>

#include "common/base/text.hpp"
#include "common/wire/json_fields.hpp"
#include "common/wire/values.hpp"

namespace faultline::wire {

/// Reads what `to_json` of an earlier or a later release has written. A field that is missing,
/// null, of another type or an unknown enumerator keeps its default, so a default must never mean
/// that all is well. Such an item of a list is left out. Each `take` returns whether it has set
/// `to`.
class LenientReader {
 public:
  explicit LenientReader(Texts texts) : texts_(texts) {}

  bool take(const nlohmann::json& from, std::string& to) const;
  static bool take(const nlohmann::json& from, std::int64_t& to);
  static bool take(const nlohmann::json& from, double& to);
  static bool take(const nlohmann::json& from, bool& to);
  static bool take(const nlohmann::json& from, RawJson& to);
  bool take(const nlohmann::json& from, std::map<std::string, std::string>& to) const;

  template <class T>
  bool take(const nlohmann::json& from, T& to) const {
    if constexpr (requires { T::kFields; }) {
      each_field(to, [&](const std::string& name, auto& field, bool) {
        if (const auto found = from.find(name); found != from.end()) this->take(*found, field);
      });
      if constexpr (std::is_base_of_v<RawJson, T>) take(from, static_cast<RawJson&>(to));
      return from.is_object();
    } else if constexpr (requires { to.has_value(); }) {
      if (from.is_null() || !take(from, to.emplace())) to.reset();
      return from.is_null() || to.has_value();
    } else if constexpr (requires { to.emplace_back(); }) {
      if (!from.is_array()) return false;
      for (const auto& item : from) {
        if (!take(item, to.emplace_back())) to.pop_back();
      }
      return true;
    } else if constexpr (requires { typename T::mapped_type; }) {  // A map whose keys are ids.
      if (!from.is_object()) return false;
      for (const auto& item : from.items()) {
        const auto id = parse_integer(item.key());
        typename T::mapped_type value{};
        if (id && take(item.value(), value)) to.emplace(typename T::key_type{*id}, value);
      }
      return true;
    } else if constexpr (std::is_enum_v<T>) {
      OpenEnum<T> word;
      take(from, word);
      to = word.known().value_or(to);
      return word.known().has_value();
    } else if constexpr (requires { to.spelling; }) {
      return take(from, to.spelling);
    } else if constexpr (requires { to.value; }) {  // An id.
      return take(from, to.value);
    } else {  // A time or a duration.
      std::int64_t count = 0;
      if (!take(from, count)) return false;
      if constexpr (IsPublishedTime<T>) {
        to = T{milliseconds{count}};
      } else {
        to = T{count};
      }
      return true;
    }
  }

 private:
  Texts texts_;
};

/// Reads a struct with FAULTLINE_FIELDS, or a list of them, with LenientReader. It never fails.
template <class T>
[[nodiscard]] T read_leniently(const nlohmann::json& document, Texts texts) {
  T value{};
  LenientReader{texts}.take(document, value);
  return value;
}

/// Applies `printable` to every string value, for readers that do not, such as `read_snapshot`.
[[nodiscard]] nlohmann::json with_printable_texts(nlohmann::json document);

}  // namespace faultline::wire
