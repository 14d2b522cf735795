#pragma once

#include <algorithm>
#include <chrono>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>

#include "common/base/clock.hpp"
#include "common/cluster/names.hpp"

namespace faultline::wire {

// What structs with FAULTLINE_FIELDS look like in JSON; json_read.hpp and json_write.hpp follow it.

/// How the name of a field ends: times and durations have their unit there.
template <class T>
inline constexpr std::string_view kUnit = "";
template <IsPublishedTime T>
inline constexpr std::string_view kUnit<T> = "_ms";
template <>
inline constexpr std::string_view kUnit<milliseconds> = "_ms";
template <>
inline constexpr std::string_view kUnit<std::chrono::seconds> = "_s";
template <class T>
inline constexpr std::string_view kUnit<std::optional<T>> = kUnit<T>;

/// Calls `on_field` with the name in JSON and the value of each field. A struct that names its base
/// class `Extends` has the fields of that as well.
template <class T, class OnField>
void each_field(T& item, const OnField& on_field) {
  if constexpr (requires { typename T::Extends; }) {
    using Base = typename T::Extends;
    each_field<std::conditional_t<std::is_const_v<T>, const Base, Base>>(item, on_field);
  }
  std::string_view names = T::kFields;
  const auto visit = [&](auto& field) {
    using Field = std::remove_cvref_t<decltype(field)>;
    on_field(std::string{take_name(names)}.append(kUnit<Field>), field);
  };
  item.with_fields([&](auto&... field) { (visit(field), ...); });
}

template <class T>
[[nodiscard]] bool is_left_out_if_empty(std::string_view field) {
  if constexpr (requires { T::kLeftOutIfEmpty; }) {
    const auto& names = T::kLeftOutIfEmpty;
    return std::find(names.begin(), names.end(), field) != names.end();
  } else {
    return false;
  }
}

}  // namespace faultline::wire
