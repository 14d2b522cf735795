#include "chaosd/lifecycle/container_watch.hpp"

#include "chaosd/faults/fault.hpp"
#include "common/poll/wakeup.hpp"

namespace faultline::chaos {

/// Once for each reason.
void ContainerWatch::warn_of_unknown(const std::vector<TargetInfo>& targets) {
  for (const auto& target : targets) {
    if (std::exchange(reasons_[target.id], target.reason) == target.reason) continue;
    if (target.reason.empty()) continue;
    log_.warn("target state is unknown", {{"target", target.name}, {"reason", target.reason}});
  }
}

void ContainerWatch::step() {
  constexpr milliseconds kListLimit{3000};
  constexpr milliseconds kDescribeEvery{30'000};
  constexpr milliseconds kProbeLimit{10'000};
  const Now now = clock_.now();
  const auto listed = runtime_->list(now.steady + kListLimit);
  const auto changed = board_.put_targets(listed, clock_.now().wall, host_);
  for (const auto& id : changed) ledger_.target_changed(id);
  if (listed) warn_of_unknown(*listed);
  if (!listed) {
    described_at_.reset();  // It may be another one when it is back.
  } else if (!described_at_ || now.steady - *described_at_ >= kDescribeEvery) {
    board_.put_runtime(runtime_->describe(now.steady + kListLimit), host_);
    const auto missing = runtime_->probe(now.steady + kProbeLimit);
    // The helper's image may be built at any time, and should then be used soon.
    described_at_ = now.steady - (missing.contains(Ability::nft) ? kDescribeEvery - kListLimit
                                                                 : milliseconds{0});
    board_.put_support(support_by(*runtime_, missing), host_);
  }
}

void ContainerWatch::run(const std::stop_token& stop) {
  constexpr milliseconds kAfterError{500};
  poll::Wakeup pause;  // Never rung.
  while (!stop.stop_requested()) {
    step();
    const auto waited = runtime_->wait_for_change(clock_.now().steady + kListEvery, stop);
    // A runtime that is away fails at once.
    if (!waited) (void)pause.wait(stop, std::chrono::steady_clock::now() + kAfterError);
  }
}

}  // namespace faultline::chaos
