#include "cli/workload/history.hpp"

#include <algorithm>
#include <condition_variable>
#include <utility>

#include "common/base/text.hpp"
#include "common/report/sentences.hpp"

namespace faultline::cli::workload {

namespace {

std::string time_in_words(When when) {
  return when == When::before   ? "before the first fault"
         : when == When::during ? "during the run"
                                : "after the run";
}

}  // namespace

void History::add(When when, const Attempt& attempt) {
  if (when == When::during) notice_delay(attempt);
  // The deadline may have passed while this process was suspended, so a failure proves nothing.
  const bool was_missed = attempt.stood_still.count() > 0 && attempt.end != Attempt::End::wrong &&
                          (when == When::during || attempt.end != Attempt::End::passed);
  if (was_missed) return miss(when, attempt.from, attempt.to, attempt.stood_still);
  add_span(when, attempt);
  const auto placed = [&] {
    Attempt copy = attempt;
    copy.sentence = time_in_words(when) + " it " + attempt.sentence;
    return copy;
  };
  if (attempt.end == Attempt::End::unknown) {
    if (!unknown_) unknown_ = placed();
    return;
  }
  last_ = attempt;
  const bool may_fail = when == When::during && check_.max_gap;
  const bool fails =
      attempt.end == Attempt::End::wrong || (attempt.end == Attempt::End::failed && !may_fail);
  if (fails && !failure_) failure_ = placed();
  if (when == When::during) follow_gap(attempt);
}

void History::notice_delay(const Attempt& attempt) {
  const auto due = std::exchange(due_, std::max(attempt.from + check_.every, attempt.to));
  if (due && attempt.from - *due > kLateMost) {
    miss(When::during, *due, attempt.from, attempt.from - *due);
  }
}

void History::miss(When when, WallTime from, WallTime to, milliseconds time) {
  const Attempt missed{Attempt::End::unknown,
                       time_in_words(when) + " it did not run for " + report::duration(time) +
                           ", because faultline run was suspended or its machine too busy",
                       "", from, to};
  add_span(when, missed);
  if (!unknown_) unknown_ = missed;
  // An attempt might have succeeded in the missed time, so the gap is forgotten.
  gap_since_.reset();
  gap_cause_.reset();
}

void History::follow_gap(const Attempt& attempt) {
  const bool passed = attempt.end == Attempt::End::passed;
  ++attempts_during_;
  if (!passed) {
    ++failures_during_;
    gap_cause_ = attempt;
  }
  const WallTime since = gap_since_.value_or(attempt.from);
  const milliseconds gap = attempt.to - since;
  longest_gap_ = std::max(longest_gap_.value_or(gap), gap);
  if (check_.max_gap && gap > *check_.max_gap && !failure_) {
    failure_ = gap_cause_.value_or(Attempt{Attempt::End::failed, "was slow", attempt.output});
    failed_by_gap_ = true;
  }
  gap_since_ = passed ? std::nullopt : std::optional{since};
  if (passed) gap_cause_.reset();
}

void History::add_span(When when, const Attempt& attempt) {
  constexpr std::size_t kSpansMost = 2'000;
  const YesNo state = attempt.end == Attempt::End::passed    ? YesNo::yes
                      : attempt.end == Attempt::End::unknown ? YesNo::cannot_tell
                                                             : YesNo::no;
  const bool goes_on = when == When::during && last_when_ == when;
  last_when_ = when;
  if (goes_on && (spans_.back().state == state || spans_.size() >= kSpansMost)) {
    spans_.back().to = attempt.to;
    if (state != YesNo::yes) spans_.back().state = state;
    return;
  }
  if (goes_on) spans_.back().to = attempt.from;
  spans_.push_back({attempt.from, attempt.to, state});
}

report::Check History::result(bool is_whole) const {
  report::Check made{check_.name, check_.kind, YesNo::cannot_tell, "", "", spans_, longest_gap_};
  const std::string gap = report::duration(longest_gap_.value_or(milliseconds{0}));
  if (const auto& cause = failure_ ? failure_ : unknown_) {
    if (failure_) made.state = YesNo::no;
    made.sentence = cause->sentence;
    made.output = cause->output;
    if (failed_by_gap_ && check_.max_gap) {
      made.sentence = "no success for " + gap + ", with " + report::duration(*check_.max_gap) +
                      " allowed: it " + cause->sentence;
    }
    return made;
  }
  if (last_) made.output = last_->output;
  if (!is_whole || !last_ || gap_since_) {
    made.sentence = last_ ? "the run ended before this check was finished" : "it did not run";
    return made;
  }
  made.state = YesNo::yes;
  made.sentence = "it " + last_->sentence;
  if (attempts_during_ > 0) {
    made.sentence += "; during the run " + std::to_string(failures_during_) + " of " +
                     counted(attempts_during_, "attempt") + " failed, and the longest gap was " +
                     gap;
  }
  return made;
}

StallDetector::StallDetector()
    : thread_([this](const std::stop_token& stop) {
        constexpr milliseconds kEvery{250};
        std::mutex own;
        std::unique_lock lock{own};
        std::condition_variable_any stopped;
        while (!stopped.wait_for(lock, stop, kEvery, [&] { return stop.stop_requested(); })) {
          static_cast<void>(stood_still());
        }
      }) {}

milliseconds StallDetector::stood_still() {
  const std::lock_guard lock{mutex_};
  const auto now = std::chrono::steady_clock::now();
  const auto since = std::chrono::duration_cast<milliseconds>(now - std::exchange(last_, now));
  if (since > kLateMost) stood_still_ += since;
  return stood_still_;
}

}  // namespace faultline::cli::workload
