#include "cli/workload/pulse.hpp"

#include <condition_variable>
#include <utility>

#include "cli/workload/history.hpp"

namespace faultline::cli::workload {

Pulse::Pulse()
    : thread_([this](const std::stop_token& stop) {
        constexpr milliseconds kEvery{250};
        std::mutex own;
        std::unique_lock lock{own};
        std::condition_variable_any stopped;
        while (!stopped.wait_for(lock, stop, kEvery, [&] { return stop.stop_requested(); })) {
          static_cast<void>(stood_still());
        }
      }) {}

milliseconds Pulse::stood_still() {
  const std::lock_guard lock{mutex_};
  const auto now = std::chrono::steady_clock::now();
  const auto since = std::chrono::duration_cast<milliseconds>(now - std::exchange(last_, now));
  if (since > kLateMost) stood_still_ += since;
  return stood_still_;
}

}  // namespace faultline::cli::workload
