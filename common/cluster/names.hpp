#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace faultline {

// What is called the same in C++ and outside of it is written once.

/// An enum whose enumerators are spelled as in JSON, metrics and CSS.
#define FAULTLINE_ENUM(Name, ...)                                    \
  enum class Name : std::uint8_t;                                    \
  constexpr std::string_view names_of(Name) { return #__VA_ARGS__; } \
  enum class Name : std::uint8_t { __VA_ARGS__ }

/// In a struct: its fields in JSON, which common/wire writes and reads. Times and durations have
/// their unit in the name there: `at` is "at_ms".
#define FAULTLINE_FIELDS(...)                                               \
  void with_fields(const auto& on_fields) { on_fields(__VA_ARGS__); }       \
  void with_fields(const auto& on_fields) const { on_fields(__VA_ARGS__); } \
  static constexpr std::string_view kFields = #__VA_ARGS__

/// Names a field that JSON does not call by its member. A struct lists those as its `kRenamed`.
struct Renamed {
  std::string_view member;
  std::string_view name;
};

/// Divides the FAULTLINE_FIELDS of a part of the snapshot. A change of a field before it is sent at
/// once. Times of reading, latencies and sentences that name an age change all the time, so they
/// come after it: they go out with the next frame, a second later at most.
enum class TheRestCanWait : bool {};
inline constexpr TheRestCanWait kTheRestCanWait{};

/// The FAULTLINE_FIELDS after this mark may be missing in JSON, and are not written while they are
/// null or "". Nor are empty lists, if the struct has `kLeavesOutEmptyLists`.
enum class OnlyIfSet : bool {};
inline constexpr OnlyIfSet kOnlyIfSet{};

/// Calls `on_pair` with each field of `before` and the same field of `after`.
template <class T>
void each_pair(const T& before, const T& after, const auto& on_pair) {
  before.with_fields([&](const auto&... was) {
    after.with_fields([&](const auto&... is) { (on_pair(was, is), ...); });
  });
}

/// Two structs are equal if their FAULTLINE_FIELDS are, unless they have an operator of their own.
template <class T, class = decltype(T::kFields)>
[[nodiscard]] bool operator==(const T& one, const T& other) {
  bool is_same = true;
  each_pair(one, other, [&](const auto& a, const auto& b) { is_same = is_same && a == b; });
  return is_same;
}

/// Takes the first name off a list such as "live, suspect".
constexpr std::string_view take_name(std::string_view& names) {
  const auto name = names.substr(0, names.find(','));
  names.remove_prefix(std::min(name.size() + 2, names.size()));
  return name;
}

template <class Enum>
concept HasNames = requires(Enum value) {
  names_of(value);
};

/// In order of declaration.
template <HasNames Enum>
inline constexpr auto kNames = [] {
  constexpr std::string_view kAll = names_of(Enum{});
  constexpr auto kCommas = std::count(kAll.begin(), kAll.end(), ',');
  std::array<std::string_view, static_cast<std::size_t>(kCommas) + 1> names;
  std::string_view rest = kAll;
  for (auto& name : names) name = take_name(rest);
  return names;
}();

template <HasNames Enum>
[[nodiscard]] constexpr std::string_view to_string(Enum value) {
  return kNames<Enum>.at(static_cast<std::size_t>(value));
}

/// The enumerator spelled `text`, if there is one.
template <HasNames Enum>
[[nodiscard]] constexpr std::optional<Enum> parse_enum(std::string_view text) {
  const auto found = std::find(kNames<Enum>.begin(), kNames<Enum>.end(), text);
  if (found == kNames<Enum>.end()) return std::nullopt;
  return static_cast<Enum>(found - kNames<Enum>.begin());
}

/// "docker, process or kubernetes": all of them, for sentences.
template <HasNames Enum>
[[nodiscard]] std::string names_in_words() {
  std::string words{names_of(Enum{})};
  return words.replace(words.rfind(','), 1, " or");
}

}  // namespace faultline
