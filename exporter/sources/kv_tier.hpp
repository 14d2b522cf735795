#pragma once

#include <algorithm>
#include <optional>
#include <string>
#include <utility>

#include "common/base/duration_text.hpp"
#include "common/poll/poller.hpp"
#include "exporter/sources/gossip.hpp"

namespace faultline::sources {

/// Leaves a tier alone that failed several times in a row: a statement that hangs costs
/// the cluster as long as it hangs. Tries again slowly, and slower each time. Not for
/// several threads.
class Breaker {
 public:
  static constexpr int kFailuresMax = 3;
  static constexpr milliseconds kPause{15'000};
  static constexpr milliseconds kPauseMax{300'000};

  /// Whether the tier may be asked now.
  [[nodiscard]] bool closed(SteadyTime now) const {
    return failures_ < kFailuresMax || now >= retry_at_;
  }
  [[nodiscard]] const std::string& why() const { return why_; }

  void succeeded() {
    failures_ = 0;
    pause_ = kPause;
  }
  void failed(SteadyTime now, const std::string& why) {
    if (++failures_ < kFailuresMax) return;
    retry_at_ = now + pause_;
    why_ = "paused for " + duration_text(pause_, DurationForm::seconds) + " after " +
           std::to_string(failures_) + " failures in a row, the last: " + why;
    pause_ = std::min(pause_ * 2, kPauseMax);
  }

 private:
  int failures_ = 0;
  milliseconds pause_ = kPause;
  SteadyTime retry_at_;
  std::string why_;
};

/// A source that reads through the key-value layer, asked only while that answers and
/// left alone for a while when it fails again and again. Its poller's thread.
template <class Part>
class KvTier final : public poll::Source<Part> {
 public:
  /// All outlive this. `session` is the one that `source` reads through.
  KvTier(poll::Source<Part>& source, GatewaySession& session, const Clock& clock)
      : source_(source), session_(session), clock_(clock) {}

  [[nodiscard]] Result<Part> read(Deadline deadline) override {
    off_.clear();
    if (!breaker_.closed(clock_.steady())) {
      off_ = breaker_.why();
      return Error{ErrorCode::unavailable, off_};
    }
    if (const auto passed = was_answered_ ? Status{kDone} : check_kv_layer(session_, deadline);
        !passed) {
      if (passed.error().code != ErrorCode::unauthorized) off_ = passed.error().message;
      return passed.error();
    }
    auto part = source_.read(deadline);
    was_answered_ = part.has_value();
    if (part) {
      breaker_.succeeded();
    } else if (source_.off().empty()) {
      breaker_.failed(clock_.steady(), part.error().message);
    }
    off_ = source_.off();
    return part;
  }
  [[nodiscard]] std::optional<std::string> gateway() const override { return source_.gateway(); }
  [[nodiscard]] std::string off() const override { return off_; }
  [[nodiscard]] milliseconds pause_least() const override { return source_.pause_least(); }

 private:
  poll::Source<Part>& source_;
  GatewaySession& session_;
  const Clock& clock_;
  Breaker breaker_;
  bool was_answered_ = false;  ///< Then the next read needs no check.
  std::string off_;
};

}  // namespace faultline::sources
