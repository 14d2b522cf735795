#pragma once

#include <algorithm>
#include <atomic>
#include <chrono>
#include <concepts>
#include <cstdint>
#include <optional>
#include <string>

namespace faultline {

using std::chrono::milliseconds;

// Each clock has its own type of time, so the times of two clocks cannot be compared by mistake.

/// A time of the machine's clock, which can be set: whole milliseconds since the Unix epoch.
using WallTime = std::chrono::sys_time<milliseconds>;
/// A time that a node of the cluster has given, by its own clock and in the same unit.
using ClusterTime = std::chrono::time_point<struct ClusterEpoch, milliseconds>;
/// A time of the ObserverClock. It means nothing to another process, so it is never published.
using ObserverTime = std::chrono::time_point<struct ObserverEpoch, milliseconds>;
/// The times that may be stored and sent.
template <class Time>
concept IsPublishedTime = std::same_as<Time, WallTime> || std::same_as<Time, ClusterTime>;
/// For waits and ages; never goes back.
using SteadyTime = std::chrono::steady_clock::time_point;
/// The instant by which a wait must have ended.
using Deadline = SteadyTime;

/// Converts between the observer's time and that of another clock, which is `ahead` of it.
template <class Time>
struct ClockOffset {
  milliseconds ahead{0};

  /// Returns what the other clock shows at a time of the observer.
  [[nodiscard]] Time time_at(ObserverTime at) const { return Time{at.time_since_epoch() + ahead}; }
  [[nodiscard]] std::optional<Time> time_at(std::optional<ObserverTime> at) const {
    return at ? std::optional{time_at(*at)} : std::nullopt;
  }
  [[nodiscard]] ObserverTime to_observer(Time at) const {
    return ObserverTime{at.time_since_epoch() - ahead};
  }
  [[nodiscard]] std::optional<ObserverTime> to_observer(std::optional<Time> at) const {
    return at ? std::optional{to_observer(*at)} : std::nullopt;
  }
};
using MachineOffset = ClockOffset<WallTime>;
using ClusterOffset = ClockOffset<ClusterTime>;

/// Returns the offset of a clock that showed `theirs` at the observer's time `ours`.
template <class Time>
[[nodiscard]] ClockOffset<Time> offset_of(Time theirs, ObserverTime ours) {
  return {theirs.time_since_epoch() - ours.time_since_epoch()};
}

// These conversions assume that the cluster's clock and the machine's agree.
[[nodiscard]] inline WallTime as_wall(ClusterTime at) { return WallTime{at.time_since_epoch()}; }
[[nodiscard]] inline std::optional<WallTime> as_wall(std::optional<ClusterTime> at) {
  return at ? std::optional{as_wall(*at)} : std::nullopt;
}
[[nodiscard]] inline ClusterTime as_cluster(WallTime at) {
  return ClusterTime{at.time_since_epoch()};
}
[[nodiscard]] inline std::optional<ClusterTime> as_cluster(std::optional<WallTime> at) {
  return at ? std::optional{as_cluster(*at)} : std::nullopt;
}

/// Time as a value passed in, so that tests own it. Safe from any thread.
class Clock {
 public:
  virtual ~Clock() = default;
  [[nodiscard]] virtual WallTime wall() const = 0;
  [[nodiscard]] virtual SteadyTime steady() const = 0;
};

class SystemClock final : public Clock {
 public:
  [[nodiscard]] WallTime wall() const override {
    return std::chrono::time_point_cast<milliseconds>(std::chrono::system_clock::now());
  }
  [[nodiscard]] SteadyTime steady() const override { return std::chrono::steady_clock::now(); }
};

/// Tells the observer's time, which begins at the wall clock's and then follows the steady clock.
/// Readings are dated by it and the observer measures durations with it, so setting the machine's
/// clock changes no wait and no age. Any thread.
class ObserverClock {
 public:
  /// `machine` outlives this.
  explicit ObserverClock(const Clock& machine);

  [[nodiscard]] ObserverTime now() const;
  [[nodiscard]] SteadyTime steady() const { return machine_.steady(); }
  [[nodiscard]] const Clock& machine() const { return machine_; }
  /// Returns the offset of the machine's clock. It changes only when that clock is set.
  [[nodiscard]] MachineOffset offset() const;

 private:
  const Clock& machine_;
  const SteadyTime began_;
  const ObserverTime began_at_;
  mutable std::atomic<milliseconds> ahead_{milliseconds{0}};
};

/// The timeout of poll(2): milliseconds until then, rounded up, and an hour at most.
[[nodiscard]] inline int poll_ms(SteadyTime until,
                                 SteadyTime now = std::chrono::steady_clock::now()) {
  const auto left = std::chrono::ceil<milliseconds>(until - now).count();
  return static_cast<int>(std::clamp<std::int64_t>(left, 0, 3'600'000));
}

[[nodiscard]] inline std::int64_t to_ms(WallTime time) { return time.time_since_epoch().count(); }
[[nodiscard]] inline WallTime from_ms(std::int64_t ms) { return WallTime{milliseconds{ms}}; }

/// RFC 3339 as Go writes it: "2026-11-23T10:54:27.123456789Z" or "+02:00" at the end. Docker's
/// "0001-01-01T00:00:00Z" means never.
[[nodiscard]] std::optional<WallTime> read_time(const std::string& text);

}  // namespace faultline
