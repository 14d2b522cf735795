#pragma once

#include <chrono>
#include <mutex>
#include <thread>

#include "common/base/clock.hpp"

namespace faultline::cli::workload {

/// Notices when this process stands still, as after Ctrl-Z. To a thread that waits for an answer
/// that looks like a slow answer. Any thread.
class Pulse {
 public:
  Pulse();

  /// The sum of the times, each longer than `kLateMost`, in which it did not run.
  [[nodiscard]] milliseconds stood_still();

 private:
  std::mutex mutex_;
  SteadyTime last_ = std::chrono::steady_clock::now();
  milliseconds stood_still_{0};
  std::jthread thread_;
};

}  // namespace faultline::cli::workload
