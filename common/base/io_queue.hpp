#pragma once

#include <condition_variable>
#include <deque>
#include <functional>
#include <future>
#include <mutex>
#include <thread>

#include "common/base/clock.hpp"
#include "common/base/result.hpp"

namespace faultline {

// How long a write is waited for: by a revert or an observer, by the answer to a request, and by
// what must not happen without the write.
inline constexpr milliseconds kIoWaitOfRevert{250};
inline constexpr milliseconds kIoWaitOfAnswer{3'000};
inline constexpr milliseconds kIoWaitMax{10'000};

/// Runs writes in order on a thread of its own, because a write to a pipe, a terminal or a disk can
/// hang and has no timeout. The destructor waits for all of them. Any thread.
class IoQueue {
 public:
  using Work = std::function<Status()>;

  /// The result of work that was posted.
  struct Pending {
    std::future<Status> result;  ///< Not valid if the queue has refused the work.
    SteadyTime since;            ///< When the oldest work that was unfinished had been posted.

    /// Returns the result, or `timeout` if the work will be done later. `patience` counts from
    /// `since`, so a hang delays the callers once, and not once for each write.
    Status await(milliseconds patience);
  };

  explicit IoQueue(std::size_t bytes_max = 4U << 20U) : bytes_max_(bytes_max) {}

  /// Work that has a size is refused while `bytes_max` are waiting. Other work is never refused.
  Pending post(Work work, std::size_t bytes = 0);
  /// Posts and awaits work that may be left out: it is refused if the queue is already late.
  Status run(Work work, milliseconds patience);
  /// Returns whether the oldest unfinished work was posted more than `patience` ago.
  [[nodiscard]] bool is_late(milliseconds patience) const;
  /// Waits until all work is done. Returns false if none was finished within `patience`.
  bool drain(milliseconds patience);

 private:
  struct Job {
    std::packaged_task<Status()> task;
    SteadyTime posted_at;
    std::size_t bytes = 0;
  };

  void work_until(const std::stop_token& stop);

  const std::size_t bytes_max_;
  mutable std::mutex mutex_;  // Guards what follows.
  std::condition_variable_any changed_;
  std::deque<Job> jobs_;  ///< The first one may be running.
  std::size_t bytes_ = 0;
  std::size_t finished_count_ = 0;
  std::jthread thread_;  ///< Starts with the first job.
};

}  // namespace faultline
