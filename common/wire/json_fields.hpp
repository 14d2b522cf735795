#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>

#include "common/base/clock.hpp"
#include "common/cluster/names.hpp"
#include "common/cluster/yes_no.hpp"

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

/// A YesNo of the struct `Owner`, as that spells it.
template <class Owner>
struct SpelledYesNo {
  static constexpr YesNoWords kWords = Owner::kYesNo;
  std::string spelling;

  /// Calls `on_word` with a `field` in this form, and takes over a known word that it has read.
  static void visit(auto& field, const auto& on_word) {
    constexpr bool kIsOptional = requires { field.has_value(); };
    std::conditional_t<kIsOptional, std::optional<SpelledYesNo>, SpelledYesNo> word;
    if (const std::optional<YesNo> answer{field})
      word = SpelledYesNo{std::string{kWords.of(*answer)}};
    on_word(word);
    if constexpr (!std::is_const_v<std::remove_reference_t<decltype(field)>>) {
      const std::optional<SpelledYesNo> read{word};
      if (const auto answer = kWords.parse(read ? read->spelling : "")) field = *answer;
    }
  }
};

/// Returns the name in JSON of a member of `T`.
template <class T, class Field>
[[nodiscard]] std::string json_name(std::string_view member) {
  if constexpr (requires { T::kRenamed; }) {
    for (const Renamed& one : T::kRenamed) {
      if (one.member == member) return std::string{one.name};
    }
  }
  return std::string{member}.append(kUnit<Field>);
}

/// Calls `on_field` for each field with its name in JSON, its value, and whether it comes after
/// `kOnlyIfSet`. A struct that names its base class `Extends` has the fields of that as well.
template <class T, class OnField>
void each_field(T& item, const OnField& on_field) {
  if constexpr (requires { typename T::Extends; }) {
    using Base = typename T::Extends;
    each_field<std::conditional_t<std::is_const_v<T>, const Base, Base>>(item, on_field);
  }
  std::string_view names = T::kFields;
  bool only_if_set = false;
  const auto visit = [&](auto& field) {
    using Field = std::remove_cvref_t<decltype(field)>;
    const auto name = json_name<T, Field>(take_name(names));
    if constexpr (std::is_same_v<Field, YesNo> || std::is_same_v<Field, std::optional<YesNo>>) {
      SpelledYesNo<std::remove_const_t<T>>::visit(
          field, [&](auto& word) { on_field(name, word, only_if_set); });
    } else if constexpr (std::is_same_v<Field, OnlyIfSet>) {
      only_if_set = true;
    } else if constexpr (!std::is_same_v<Field, TheRestCanWait>) {
      on_field(name, field, only_if_set);
    }
  };
  item.with_fields([&](auto&... field) { (visit(field), ...); });
}

}  // namespace faultline::wire
