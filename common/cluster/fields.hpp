#pragma once

#include <algorithm>
#include <memory>
#include <string>
#include <type_traits>
#include <utility>

#include "common/cluster/snapshot.hpp"

namespace faultline {

// These functions compare snapshots, and move their times, by the FAULTLINE_FIELDS of their parts.

/// Matches a struct whose list says which of its fields can wait.
template <class T>
concept IsSnapshotPart = T::kFields.contains("kTheRestCanWait");

template <class T>
concept IsList = std::ranges::range<T> && !std::is_convertible_v<T, std::string>;

/// Whether a reader would see a difference that is worth sending at once.
template <class T>
[[nodiscard]] bool differs(const T& before, const T& after) {
  if constexpr (IsSnapshotPart<T>) {
    bool counts = true;
    bool found = false;
    each_pair(before, after, [&]<class Field>(const Field& was, const Field& is) {
      counts = counts && !std::is_same_v<Field, TheRestCanWait>;
      found = found || (counts && differs(was, is));
    });
    return found;
  } else if constexpr (std::is_same_v<T, std::optional<LedgerCounts>>) {
    return before && after ? differs(*before, *after) : before != after;
  } else if constexpr (IsList<T>) {
    return !std::ranges::equal(before, after, [](auto& a, auto& b) { return !differs(a, b); });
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
