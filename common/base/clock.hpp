#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <optional>
#include <string>

namespace faultline {

using std::chrono::milliseconds;

/// Wall time, as it goes on the wire: whole milliseconds since the Unix epoch.
using WallTime = std::chrono::sys_time<milliseconds>;
/// For waits and ages; never goes back.
using SteadyTime = std::chrono::steady_clock::time_point;
/// The instant by which a wait must have ended.
using Deadline = SteadyTime;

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
