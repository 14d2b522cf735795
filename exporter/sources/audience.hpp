#pragma once

#include <mutex>
#include <utility>

#include "common/base/clock.hpp"

namespace faultline::sources {

/// Tracks whether somebody watches a cluster. A client of the stream does, and so does a client
/// that polls the state. chaosd, which asks every 10 s for the node ids, does not. Any thread.
class Audience {
 public:
  static constexpr milliseconds kAgainWithin{6'000};
  static constexpr milliseconds kStaysFor{30'000};

  /// Whoever started the exporter watches at first.
  explicit Audience(SteadyTime start) : until_(start + kStaysFor) {}

  /// Records a request for the state. A second request within `kAgainWithin` counts as watching.
  void look(SteadyTime now) {
    const std::lock_guard lock(mutex_);
    if (now <= std::exchange(again_until_, now + kAgainWithin)) until_ = now + kStaysFor;
  }
  /// Counts the cluster as watched at once, because somebody is about to act on the answer.
  void watch(SteadyTime now) {
    const std::lock_guard lock(mutex_);
    until_ = now + kStaysFor;
  }
  [[nodiscard]] bool is_there(SteadyTime now) const {
    const std::lock_guard lock(mutex_);
    return now < until_;
  }

 private:
  mutable std::mutex mutex_;  // Guards both times.
  SteadyTime until_;
  SteadyTime again_until_ = SteadyTime::min();
};

}  // namespace faultline::sources
