#pragma once

#include <chrono>
#include <cstddef>
#include <deque>
#include <mutex>
#include <optional>
#include <string>

#include <nlohmann/json.hpp>

#include "common/base/clock.hpp"
#include "common/wire/frame_json.hpp"

namespace faultline::recording {

/// A second, small recording in memory: the cluster's numbers, faults and events, without nodes
/// and ranges. Its size does not depend on the cluster's, and reading it parses nothing, so the
/// page can draw its charts from it at once. Any thread.
class Summary {
 public:
  explicit Summary(std::chrono::minutes keep_for, std::size_t bytes_max = 2U << 20U)
      : keep_for_(keep_for), bytes_max_(bytes_max) {}

  /// A Snapshot of the schema. It is left out if nothing has changed, or only the figures of a
  /// healthy cluster, but there is one every few seconds.
  void add(const nlohmann::json& snapshot);
  /// An Event of the schema, after its snapshot. Only those about nodes and sources are kept.
  void add_event(const nlohmann::json& event);
  /// Takes what another summary has of the time before this one.
  void prepend(Summary&& older);

  /// As NDJSON, in whole minutes: it may begin before `from` and end after `to`.
  [[nodiscard]] std::string read(WallTime from, WallTime to) const;
  /// When it begins; empty before the first snapshot.
  [[nodiscard]] std::optional<WallTime> first() const;
  [[nodiscard]] std::size_t bytes() const;

 private:
  /// Begins with a whole snapshot.
  struct Minute {
    WallTime first;
    WallTime last;
    std::string lines = {};
  };

  /// A snapshot without nodes, and what decides whether the next one is kept.
  struct Entry {
    nlohmann::json document;
    wire::SnapshotStamp stamp;
    std::string load_key;  ///< The probe's figures if it has any, else those of the nodes.
    bool is_healthy = false;
  };

  [[nodiscard]] static Entry entry_of(const nlohmann::json& snapshot);
  /// Whether `delta`, which leads to `next`, has more than times and the figures of a healthy
  /// cluster.
  [[nodiscard]] bool is_news(const nlohmann::json& delta, const Entry& next) const;
  void write(const std::string& line);

  const std::chrono::minutes keep_for_;
  const std::size_t bytes_max_;
  mutable std::mutex mutex_;  // Guards all below.
  std::deque<Minute> minutes_;
  std::size_t bytes_ = 0;
  std::optional<Entry> written_;  ///< The last snapshot in `minutes_`.
};

}  // namespace faultline::recording
