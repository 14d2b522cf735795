#pragma once

#include <chrono>
#include <cstdint>
#include <mutex>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "cli/workload/definition.hpp"
#include "common/base/clock.hpp"

namespace faultline::cli::workload {

/// If `faultline run` is delayed for longer than this, it may have missed a failure.
inline constexpr milliseconds kLateMost{5'000};

/// The outcome of running a check once.
struct Attempt {
  /// `wrong` means that the database answered with another value. `unknown` means that the attempt
  /// was cancelled, or that its program could not be started.
  enum class End : std::uint8_t { passed, failed, wrong, unknown };
  End end = End::unknown;
  std::string sentence;  ///< For example, "returned 999, not 1000".
  std::string output = {};
  WallTime from = {};
  WallTime to = {};
  milliseconds stood_still{0};  ///< How long `faultline run` was suspended during the attempt.
};

/// Collects the attempts of one check and decides whether it passed. Pure; its size is bounded.
///
/// Every attempt must pass. With `max_gap`, attempts during the run may fail if they return no
/// wrong value and no gap exceeds `max_gap`. A gap lasts from the start of the first attempt after
/// a success to the end of the next success, so a slow success is a gap too. If an attempt starts
/// over 5 s late, or this process is suspended that long during one, the result is "cannot tell".
class History {
 public:
  /// `check` outlives this.
  explicit History(const Check& check) : check_(check) {}

  void add(When when, const Attempt& attempt);
  /// Returns whether the latest attempt failed, but a success could still come soon enough.
  [[nodiscard]] bool is_in_gap() const { return gap_since_ && !failure_; }
  [[nodiscard]] milliseconds gap_until(WallTime now) const {
    return now - gap_since_.value_or(now);
  }

  /// Returns the result, with sentence and output not yet redacted. `is_whole` says that the check
  /// ran in all of its phases.
  [[nodiscard]] report::Check result(bool is_whole) const;

 private:
  void add_span(When when, const Attempt& attempt);
  void follow_gap(const Attempt& attempt);
  void notice_delay(const Attempt& attempt);
  void miss(When when, WallTime from, WallTime to, milliseconds time);

  const Check& check_;
  std::vector<report::CheckSpan> spans_;
  std::optional<When> last_when_;
  std::optional<Attempt> last_;
  std::optional<Attempt> failure_;  ///< The first attempt that fails the check, fully worded.
  std::optional<Attempt> unknown_;
  std::optional<WallTime> due_;  ///< When the next attempt during the run should start.
  std::optional<WallTime> gap_since_;
  std::optional<Attempt> gap_cause_;  ///< The last failure in the current gap.
  std::optional<milliseconds> longest_gap_;
  std::int64_t attempts_during_ = 0;
  std::int64_t failures_during_ = 0;
  bool failed_by_gap_ = false;
};

/// Detects that this process was suspended, as by Ctrl-Z. A thread that waits for an answer cannot
/// tell that from a slow answer. Any thread may call it.
class StallDetector {
 public:
  StallDetector();

  /// Returns the total of all pauses of this process that were longer than `kLateMost`.
  [[nodiscard]] milliseconds stood_still();

 private:
  std::mutex mutex_;
  SteadyTime last_ = std::chrono::steady_clock::now();
  milliseconds stood_still_{0};
  std::jthread thread_;
};

}  // namespace faultline::cli::workload
