#pragma once

#include <chrono>
#include <mutex>
#include <thread>

#include "common/base/clock.hpp"

namespace faultline::cli::workload {

/// Detects that this process was suspended, as by Ctrl-Z. A thread that waits for an answer cannot
/// tell that from a slow answer. Any thread may call it.
class Pulse {
 public:
  Pulse();

  /// Returns the total of all pauses of this process that were longer than `kLateMost`.
  [[nodiscard]] milliseconds stood_still();

 private:
  std::mutex mutex_;
  SteadyTime last_ = std::chrono::steady_clock::now();
  milliseconds stood_still_{0};
  std::jthread thread_;
};

}  // namespace faultline::cli::workload
