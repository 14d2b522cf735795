#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/base/clock.hpp"
#include "common/base/result.hpp"

namespace faultline::poll {

/// Whether a reading differs from the one before in more than its time. To be overloaded next to a
/// Part that mostly repeats itself: what is not news waits until the observer's next look.
template <class Part>
[[nodiscard]] bool is_news(const Part& /*before*/, const Part& /*now*/) {
  return true;
}

/// Something that can be read. Only its poller's thread calls it.
template <class Part>
class Source {
 public:
  virtual ~Source() = default;
  /// Returns by `deadline`, even if a peer accepts connections and never answers.
  [[nodiscard]] virtual Result<Part> read(Deadline deadline) = 0;
  /// Whether answers are still on their way, which `resume` waits for until the next read is due.
  /// Meanwhile a `timeout` says that there is nothing to tell yet.
  [[nodiscard]] virtual bool is_unfinished() const { return false; }
  [[nodiscard]] virtual Result<Part> resume(Deadline deadline) { return read(deadline); }
  /// The address that the last read asked, to be shown.
  [[nodiscard]] virtual std::optional<std::string> gateway() const { return std::nullopt; }
  /// Why the last read did not ask; empty when it did.
  [[nodiscard]] virtual std::string off() const { return {}; }
  /// Idle connections to what is read: when one is closed, the next read follows at once.
  [[nodiscard]] virtual std::vector<int> idle_sockets() const { return {}; }
  /// The least pause before the next read, whatever the cadence says.
  [[nodiscard]] virtual milliseconds pause_least() const { return milliseconds{0}; }
};

/// How a source is doing.
struct ReadHealth {
  bool ok = false;
  std::string error = "not read yet";
  std::optional<std::string> gateway;
  std::optional<WallTime> read_at;          ///< Last good read.
  std::optional<double> took_ms;            ///< Duration of the last read, good or not.
  std::string off = {};                     ///< Why it is not read at present; empty when it is.
  SteadyTime began = {};                    ///< Of the last good read.
  ErrorCode code = ErrorCode::unavailable;  ///< Of `error`.
  ErrorCause cause = ErrorCause::other;     ///< Of `error`.
};

/// The last good part, with its age, and how the last read went.
template <class Part>
struct Reading {
  std::shared_ptr<const Part> part;  ///< Null until the first good read.
  ReadHealth health;
  std::int64_t reads = 0;  ///< Completed reads; 0 means that nothing is known.
};

}  // namespace faultline::poll
