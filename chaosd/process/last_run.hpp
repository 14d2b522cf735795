#pragma once

#include <mutex>
#include <optional>

#include "common/base/process_id.hpp"

namespace faultline::chaos {

/// The last run of a local process that chaosd knows of, so that it needs no pid file to find the
/// process again. A run that is known only by its pid has ended, and has 0 as its start. Any
/// thread.
class LastRun {
 public:
  [[nodiscard]] std::optional<ProcessId> get() const {
    const std::scoped_lock lock{mutex_};
    return run_;
  }
  /// Notes what the pid file says. A run that goes on is not given up for one that has ended.
  void note(const ProcessId& run) {
    const std::scoped_lock lock{mutex_};
    if (run.started != 0 || !run_ || !run_->is_running()) run_ = run;
  }
  /// Notes what the journal says, which may be out of date.
  void recall(const ProcessId& run) {
    const std::scoped_lock lock{mutex_};
    if (!run_ || (run.is_running() && !run_->is_running())) run_ = run;
  }

 private:
  mutable std::mutex mutex_;
  std::optional<ProcessId> run_;
};

}  // namespace faultline::chaos
