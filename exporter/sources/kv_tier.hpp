#pragma once

#include <algorithm>
#include <format>
#include <optional>
#include <string>

#include "common/base/duration_text.hpp"
#include "common/poll/poller.hpp"
#include "exporter/sources/gossip.hpp"

namespace faultline::sources {

/// A source that reads through the key-value layer, asked only while that answers. It is left alone
/// when it has failed several times in a row, because a statement that hangs costs the cluster as
/// long as it hangs. It is then tried again slowly, and slower each time. Its poller's thread.
template <class Part>
class KvTier final : public poll::Source<Part> {
 public:
  static constexpr int kFailuresMax = 3;
  static constexpr milliseconds kPause{15'000};
  static constexpr milliseconds kPauseMax{300'000};

  /// All outlive this. `session` is the one that `source` reads through.
  KvTier(poll::Source<Part>& source, GatewaySession& session, const Clock& clock)
      : source_(source), session_(session), clock_(clock) {}

  [[nodiscard]] Result<Part> read(Deadline deadline) override {
    if (clock_.steady() < retry_at_) return Error{ErrorCode::unavailable, this->off_ = why_paused_};
    this->off_.clear();
    if (const auto passed = was_answered_ ? Status{kDone} : check_kv_layer(session_, deadline);
        !passed) {
      if (passed.error().code != ErrorCode::unauthorized) this->off_ = passed.error().message;
      return passed.error();
    }
    auto part = source_.read(deadline);
    was_answered_ = part.has_value();
    this->off_ = source_.off();
    this->pause_ = source_.pause_least();
    if (part) failures_ = 0;
    if (!part && this->off_.empty() && ++failures_ >= kFailuresMax) {
      rest_ = failures_ == kFailuresMax ? kPause : std::min(2 * rest_, kPauseMax);
      retry_at_ = clock_.steady() + rest_;
      why_paused_ =
          std::format("paused for {} after {} failures in a row, the last: {}",
                      duration_text(rest_, DurationForm::seconds), failures_, part.error().message);
    }
    return part;
  }
  [[nodiscard]] std::optional<std::string> gateway() const override { return source_.gateway(); }

 private:
  poll::Source<Part>& source_;
  GatewaySession& session_;
  const Clock& clock_;
  int failures_ = 0;
  milliseconds rest_{0};
  SteadyTime retry_at_ = SteadyTime::min();
  std::string why_paused_;
  bool was_answered_ = false;  ///< Then the next read needs no check.
};

}  // namespace faultline::sources
