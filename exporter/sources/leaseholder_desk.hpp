#pragma once

#include <condition_variable>
#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <thread>

#include "exporter/sources/leaseholders.hpp"

namespace faultline::sources {

/// Where questions about leaseholders are put, so that no page waits for the database: the
/// first one is answered with "is being read" and has a thread look; who asks again gets the
/// answer. One statement at a time, and none sooner than kFresh after the last of the same
/// table, however often one asks. `ask` from any thread; `step` from one.
class LeaseholderDesk {
 public:
  using Read = std::function<Result<LeaseholdersPart>(const LeaseSubject&, Deadline)>;
  struct Answer {
    Result<LeaseholdersPart> part;
    WallTime at;
  };

  static constexpr milliseconds kFresh{2000};
  static constexpr milliseconds kBudget{2500};  ///< Of one read.
  static constexpr std::size_t kTablesMax = 16;

  /// `clock` and what `read` works with outlive this.
  LeaseholderDesk(Read read, const Clock& clock) : read_(std::move(read)), clock_(clock) {}

  /// Empty: it is being read. An answer about single ranges is given once, and the caller limits
  /// how often it asks.
  [[nodiscard]] std::optional<Answer> ask(const LeaseSubject& subject);
  /// Reads what was asked for longest; whether there was anything.
  bool step();

  /// Allows its thread, which begins with the first question.
  void start();
  /// The thread ends after the current read.
  void request_stop();

 private:
  struct Entry {
    std::optional<SteadyTime> asked_at = {};  ///< Until the answer is read.
    std::optional<SteadyTime> read_at;
    std::optional<Answer> answer;
  };
  using Entries = std::map<LeaseSubject, Entry>;

  /// Returns the entry that has been asked for longest, or the end.
  [[nodiscard]] Entries::iterator next();
  void run(const std::stop_token& stop);

  const Read read_;
  const Clock& clock_;
  std::mutex mutex_;  // Guards the rest; not held while reading.
  bool is_started_ = false;
  std::condition_variable_any asked_;
  Entries entries_;
  std::jthread thread_;  // Last: ends before the rest goes.
};

}  // namespace faultline::sources
