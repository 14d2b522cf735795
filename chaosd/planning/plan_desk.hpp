#pragma once

#include <condition_variable>
#include <deque>
#include <functional>
#include <mutex>
#include <stop_token>

#include "chaosd/runtime/chaos_clock.hpp"
#include "common/base/log.hpp"
#include "common/base/result.hpp"

namespace faultline::chaos {

/// A queue for API calls that may block for a runtime or the exporter, so that no thread of the
/// HTTP server does. Works on one after another. `submit` from any thread; `step` from one.
class PlanDesk {
 public:
  /// `clock` outlives this.
  PlanDesk(const ChaosClock& clock, Logger log) : clock_(clock), log_(std::move(log)) {}

  /// Calls `work` later. Calls `refuse` instead if that cannot be, with `unavailable`:
  /// `kWaitingMax` calls wait already, or this one has waited for more than `kWaitMost`, and the
  /// HTTP server may have given up on it. `internal`: `work` threw.
  void submit(std::function<void()> work, std::function<void(const Error&)> refuse);
  /// Does the next one; false if there is none.
  bool step();
  void run(const std::stop_token& stop);

  static constexpr std::size_t kWaitingMax = 64;
  /// Less than the timeout of the HTTP server.
  static constexpr milliseconds kWaitMost{30'000};

 private:
  struct Waiting {
    SteadyTime since;
    std::function<void()> work;
    std::function<void(const Error&)> refuse;
  };

  const ChaosClock& clock_;
  const Logger log_;
  std::mutex mutex_;  // Guards waiting_; not held while working.
  std::condition_variable_any changed_;
  std::deque<Waiting> waiting_;
};

}  // namespace faultline::chaos
