#pragma once

#include <functional>
#include <optional>
#include <string>
#include <tuple>

#include "common/base/renewed.hpp"
#include "common/cluster/fault.hpp"
#include "common/net/http_call.hpp"
#include "common/poll/poller.hpp"

namespace faultline {

/// A long poll that nothing ended repeats what is known.
[[nodiscard]] inline bool is_news(const ChaosView& before, const ChaosView& now) {
  return std::tie(before.targets, before.faults, before.experiments) !=
         std::tie(now.targets, now.faults, now.experiments);
}

}  // namespace faultline

namespace faultline::sources {

/// Containers and faults, from chaosd's event feed by long poll: what happens there is
/// known here within milliseconds. The poll is short, so that a chaosd that was paused is missed
/// soon, unless the last one brought nothing and nobody watches.
class ContainersSource final : public poll::Source<ChaosView> {
 public:
  static constexpr milliseconds kWait{5000};
  static constexpr milliseconds kWaitUnwatched{20'000};
  static constexpr milliseconds kGrace{700};  ///< For the answer, after the wait.

  /// `token` may be empty; `http` outlives this.
  ContainersSource(std::string endpoint, RenewedSecret token, net::HttpClient& http,
                   std::function<bool()> is_unwatched = {})
      : endpoint_(std::move(endpoint)),
        token_(std::move(token)),
        http_(http),
        is_unwatched_(std::move(is_unwatched)) {}

  [[nodiscard]] Result<ChaosView> read(Deadline deadline) override;
  [[nodiscard]] std::optional<std::string> gateway() const override { return endpoint_; }

 private:
  std::string endpoint_;
  RenewedSecret token_;
  net::HttpClient& http_;
  std::function<bool()> is_unwatched_;
  bool is_quiet_ = false;  ///< The last answer repeated the one before.
  std::string body_;       ///< Of the last good answer.
  ChaosView view_;         ///< What it says.
  std::int64_t seq_ = -1;
};

}  // namespace faultline::sources
