#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "cli/workload/definition.hpp"

namespace faultline::cli::workload {

/// If `faultline run` is later than this, it has missed something.
inline constexpr milliseconds kLateMost{5'000};

/// A check, made once.
struct Attempt {
  /// `wrong`: the database answered with another value. `unknown`: it was cancelled, or its program
  /// could not be started.
  enum class End : std::uint8_t { passed, failed, wrong, unknown };
  End end = End::unknown;
  std::string sentence;  ///< "returned 999, not 1000"
  std::string output = {};
  WallTime from = {};
  WallTime to = {};
  milliseconds stood_still{0};  ///< For so long of that time, `faultline run` did not run.
};

/// The attempts of one check, and what they come to. Pure; its size is bounded.
///
/// Every attempt must pass. With `max_gap`, those during the run may fail if they give no wrong
/// value, and no gap is longer. A gap lasts from the start of the first attempt after a success to
/// the end of the next success, so a slow success is a gap too. If an attempt starts over 5 s late,
/// or this process stands still so long within one, the result is "cannot tell".
class History {
 public:
  /// `check` outlives this.
  explicit History(const Check& check) : check_(check) {}

  void add(When when, const Attempt& attempt);
  /// Whether the last attempts failed, and it is still open whether the next is soon enough.
  [[nodiscard]] bool is_in_gap() const { return gap_since_ && !failure_; }
  [[nodiscard]] milliseconds gap_until(WallTime now) const {
    return now - gap_since_.value_or(now);
  }

  /// `is_whole`: it was made at all its times. Sentence and output are as the attempts had them.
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
  std::optional<Attempt> failure_;  ///< The first that fails the check, with the whole sentence.
  std::optional<Attempt> unknown_;
  std::optional<WallTime> due_;  ///< The next attempt during the run.
  std::optional<WallTime> gap_since_;
  std::optional<Attempt> gap_cause_;  ///< The last failure in the current gap.
  std::optional<milliseconds> longest_gap_;
  std::int64_t attempts_during_ = 0;
  std::int64_t failures_during_ = 0;
  bool failed_by_gap_ = false;
};

}  // namespace faultline::cli::workload
