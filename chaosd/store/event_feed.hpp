#pragma once

#include <condition_variable>
#include <cstdint>
#include <deque>
#include <functional>
#include <mutex>
#include <optional>
#include <stop_token>
#include <string>
#include <vector>

#include "common/api/chaos_status.hpp"
#include "common/base/clock.hpp"
#include "common/base/ids.hpp"
#include "common/base/result.hpp"

namespace faultline::chaos {

using ChaosEvent = api::Event;
/// The feed sets `boot`, `seq`, `events` and `gap`, which says that events after the requested seq
/// are missing: too old, or of another boot.
using FeedBatch = api::Events;

struct FeedQuery {
  std::optional<std::int64_t> after;  ///< Empty: answer at once.
  std::optional<std::string> boot;
  milliseconds wait{0};
};

/// Numbered events for clients that ask "what happened since seq?". Long polls wait here, and the
/// thread in `run` answers each once. Any thread. Answers are called without the lock, and must not
/// block.
class EventFeed {
 public:
  using Answer = std::function<void(const FeedBatch&)>;

  explicit EventFeed(std::string boot) : boot_(std::move(boot)) {}

  void publish(ChaosEvent event);
  /// Calls `answer` exactly once, now or later. `unavailable`: too many polls wait, and `answer` is
  /// not called.
  Status poll(const FeedQuery& query, SteadyTime now, Answer answer);

  /// Answers every poll that has news or has waited long enough. Returns how long
  /// the rest may wait.
  milliseconds step(SteadyTime now);
  void run(const std::stop_token& stop);
  /// Answers all polls; later ones are answered at once.
  void close();

  static constexpr std::size_t kEventsKept = 1024;
  static constexpr std::size_t kPollsWaiting = 64;

 private:
  struct Waiting {
    std::int64_t after;
    SteadyTime until;
    Answer answer;
  };

  [[nodiscard]] FeedBatch batch_after(const std::optional<std::int64_t>& after,
                                      bool same_boot) const;

  const std::string boot_;
  std::mutex mutex_;  // Guards what follows.
  std::condition_variable_any changed_;
  std::deque<ChaosEvent> events_;
  std::vector<Waiting> waiting_;
  std::int64_t seq_ = 0;
  std::int64_t answered_seq_ = 0;  ///< What step() has looked at.
  bool poll_added_ = false;        ///< Since the last step().
  bool closed_ = false;
};

}  // namespace faultline::chaos
