#pragma once

#include <cstddef>
#include <string>

#include "simulator/cluster/types.hpp"

namespace faultline::sim::cluster {

/// Limits a range's history, which travels with each whole copy.
inline constexpr std::size_t kHistoryBytesMax = 16U << 10U;

/// Adds to the range's history the values that `change` is about to replace.
inline void remember_rows(RangeState& state, const Change& change) {
  History& history = state.history;
  const auto remember = [&](const std::string& key, const std::string& next) {
    const auto row = state.rows.find(key);
    const std::string before = row == state.rows.end() ? "" : row->second;
    if (before == next) return;
    history.bytes += key.size() + before.size();
    history.replaced.push_back({change.at, key, before});
  };
  for (const auto& [key, value] : change.puts) remember(key, value);
  for (const std::string& key : change.erases) remember(key, "");
  auto kept = history.replaced.begin();
  for (; history.bytes > kHistoryBytesMax; ++kept) {
    history.bytes -= kept->key.size() + kept->value.size();
    history.known_from = kept->until;
  }
  history.replaced.erase(history.replaced.begin(), kept);
}

/// Returns the rows as they were at `time`, which must not be before the history's `known_from`.
[[nodiscard]] inline Rows rows_at(const RangeState& state, Time time) {
  Rows rows = state.rows;
  const auto& replaced = state.history.replaced;
  for (auto old = replaced.rbegin(); old != replaced.rend() && old->until > time; ++old) {
    rows[old->key] = old->value;
    if (old->value.empty()) rows.erase(old->key);
  }
  return rows;
}

}  // namespace faultline::sim::cluster
