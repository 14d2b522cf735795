#pragma once

#include <algorithm>
#include <mutex>
#include <optional>
#include <string>

#include "common/poll/source.hpp"
#include "exporter/sources/gateway_session.hpp"

namespace faultline::sources {

/// Whether the key-value layer answers at all. The tiers that read from it share one
/// canary, the smallest such read there is (the liveness records), so that an outage
/// costs one short statement now and then instead of every tier's own long one. Any thread.
class KvGate {
 public:
  static const std::string kCanary;
  /// Time until the next canary: longer than between two reads at rest, which then need none.
  static constexpr milliseconds kGoodFor{20'000};
  static constexpr milliseconds kBudget{2'000};  ///< Of the canary.
  static constexpr milliseconds kRetry{2'000};   ///< After a failure, doubled each time.
  static constexpr milliseconds kRetryMax{30'000};

  /// `clock` outlives this.
  explicit KvGate(const Clock& clock) : clock_(clock) {}

  /// Passes when the canary passed lately; asks it through `session` if it is due. A user
  /// who may not read the canary passes: that says nothing about the layer.
  [[nodiscard]] Status pass(GatewaySession& session, Deadline deadline);
  /// A tier was answered: as good as a canary.
  void answered();
  /// A tier was not: the next one asks the canary first.
  void unanswered();

 private:
  [[nodiscard]] std::optional<Status> known() const;

  const Clock& clock_;
  mutable std::mutex mutex_;  // Guards all below.
  std::optional<SteadyTime> answered_at_;
  SteadyTime retry_at_ = SteadyTime::min();
  milliseconds retry_ = kRetry;
  Error why_;
};

/// Leaves a tier alone that failed several times in a row: a statement that hangs costs
/// the cluster as long as it hangs. Tries again slowly, and slower each time. Not for
/// several threads.
class Breaker {
 public:
  static constexpr int kFailuresMax = 3;
  static constexpr milliseconds kPause{30'000};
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
    why_ = "left alone for " + std::to_string(pause_.count() / 1000) + " s after " +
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
  KvTier(poll::Source<Part>& source, GatewaySession& session, KvGate& gate, const Clock& clock)
      : source_(source), session_(session), gate_(gate), clock_(clock) {}

  [[nodiscard]] Result<Part> read(Deadline deadline) override {
    off_.clear();
    if (!breaker_.closed(clock_.steady())) return stay_off(breaker_.why());
    if (const auto passed = gate_.pass(session_, deadline); !passed) {
      if (passed.error().code != ErrorCode::unauthorized) off_ = passed.error().message;
      return passed.error();
    }
    auto part = source_.read(deadline);
    if (part) {
      breaker_.succeeded();
      gate_.answered();
    } else if (source_.off().empty()) {
      breaker_.failed(clock_.steady(), part.error().message);
      if (part.error().code != ErrorCode::forbidden) gate_.unanswered();
    }
    off_ = source_.off();
    return part;
  }
  [[nodiscard]] std::optional<std::string> gateway() const override { return source_.gateway(); }
  [[nodiscard]] std::string off() const override { return off_; }
  [[nodiscard]] milliseconds pause_least() const override { return source_.pause_least(); }

 private:
  Error stay_off(std::string why) {
    off_ = std::move(why);
    return {ErrorCode::unavailable, off_};
  }

  poll::Source<Part>& source_;
  GatewaySession& session_;
  KvGate& gate_;
  const Clock& clock_;
  Breaker breaker_;
  std::string off_;
};

}  // namespace faultline::sources
