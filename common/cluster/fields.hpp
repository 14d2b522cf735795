#pragma once

#include <algorithm>
#include <concepts>
#include <memory>
#include <string>
#include <type_traits>
#include <utility>

#include "common/cluster/snapshot.hpp"

namespace faultline {

// These functions compare snapshots, and move their times, by the FAULTLINE_FIELDS of their parts.

/// Matches a struct that is compared field by field, because its operator== is missing or would
/// count the fields that can wait.
template <class T>
concept IsSnapshotPart = requires {
  T::kFields;
  requires !std::equality_comparable<T> || T::kFields.contains("kTheRestCanWait");
};

template <class T>
concept IsList = requires(const T& item) {
  item.begin();
}
&&!std::is_convertible_v<T, std::string>;

/// Calls `on_pair` with each field of `before` and the same field of `after`.
template <class T>
void each_pair(const T& before, const T& after, const auto& on_pair) {
  before.with_fields([&](const auto&... was) {
    after.with_fields([&](const auto&... is) { (on_pair(was, is), ...); });
  });
}

/// Says which fields `differs` compares.
enum class Compared : bool { sent_at_once, all };

/// Whether a reader would see a difference; by default, one that is worth sending at once.
template <class T>
[[nodiscard]] bool differs(const T& before, const T& after,
                           Compared fields = Compared::sent_at_once) {
  if constexpr (IsSnapshotPart<T>) {
    bool counts = true;
    bool found = false;
    each_pair(before, after, [&]<class Field>(const Field& was, const Field& is) {
      if constexpr (std::is_same_v<Field, TheRestCanWait>) {
        counts = fields == Compared::all;
      } else {
        found = found || (counts && differs(was, is, fields));
      }
    });
    return found;
  } else if constexpr (std::is_same_v<T, std::optional<LedgerCounts>>) {
    return before && after ? differs(*before, *after, fields) : before != after;
  } else if constexpr (IsList<T>) {
    const auto is_same = [=](const auto& a, const auto& b) { return !differs(a, b, fields); };
    return !std::ranges::equal(before, after, is_same);
  } else {
    return before != after;
  }
}

/// Moves every WallTime in `item` that its lists of fields name. The cluster's times stay.
template <class T>
void shift_times(T& item, milliseconds by) {
  if constexpr (std::is_same_v<T, WallTime>) {
    item += by;
  } else if constexpr (requires { item.has_value(); }) {
    if (item) shift_times(*item, by);
  } else if constexpr (requires { item.emplace_back(); }) {
    for (auto& one : item) shift_times(one, by);
  } else if constexpr (requires { T::kFields; }) {
    item.with_fields([by](auto&... field) { (shift_times(field, by), ...); });
  }
}

/// Returns a copy of `item` as a clock would have dated it that is ahead by `by`.
template <class T>
[[nodiscard]] std::shared_ptr<const T> shifted(T item, milliseconds by) {
  shift_times(item, by);
  return std::make_shared<const T>(std::move(item));
}

}  // namespace faultline
