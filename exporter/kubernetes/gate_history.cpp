#include "exporter/kubernetes/gate_history.hpp"

#include <algorithm>
#include <chrono>
#include <cstddef>

namespace faultline::exporter {

namespace {

/// While pods cannot be read, forged reviews could name any number of them.
constexpr std::size_t kWaitingPodsMax = 500;
/// Long enough for the alert. It must end by itself, because a drain may have been cancelled.
constexpr std::chrono::hours kAbandonedFor{1};

/// The StatefulSet controller pauses for ever longer between its attempts, up to 1,000 seconds.
SteadyTime::duration retries_within(GateOperation operation, SteadyTime::duration waited) {
  constexpr std::chrono::minutes kOfDrains{1};
  constexpr std::chrono::minutes kOfRollouts{18};
  if (operation != GateOperation::deletion) return kOfDrains;
  return std::clamp<SteadyTime::duration>(waited - std::chrono::minutes{8}, kOfDrains, kOfRollouts);
}

}  // namespace

GateHistory::GateHistory(const Clock& clock, Show show, Logger log)
    : clock_(clock), show_(std::move(show)), log_(std::move(log)) {
  for (const auto operation : {GateOperation::eviction, GateOperation::deletion}) {
    for (const auto result : kNames<GateResult>)
      counts_.reviews[{to_string(operation), result}] = 0;
  }
}

void GateHistory::add(const Review& review, GateResult result, DelayedStop stop,
                      std::string pod_uid) {
  const std::scoped_lock lock{mutex_};
  const auto name = review.full_name();
  ++counts_.reviews[{to_string(review.operation), to_string(result)}];
  abandoned_.erase(name);
  const bool has_waited = waits_.contains(name);
  if (has_waited ? result != GateResult::denied : result != GateResult::passed) {
    log_->info("pod reviewed pod={} result={} address={} holder='{}' reason='{}'", name,
               to_string(result), review.address, stop.holder, stop.reason);
  }
  if (result != GateResult::denied && result != GateResult::would_deny) {
    if (waits_.erase(name) > 0) show();
    return;
  }
  if (!has_waited && waits_.size() + abandoned_.size() >= kWaitingPodsMax) return;
  auto& wait = waits_[name];
  stop.enforced = result == GateResult::denied;
  stop.since = has_waited ? wait.stop.since : clock_.wall();
  wait.is_only_eviction =
      !has_waited && stop.enforced && review.operation == GateOperation::eviction;
  wait.pod_uid = std::move(pod_uid);
  wait.stop = std::move(stop);
  wait.last = clock_.steady();
  if (!has_waited) wait.first = wait.last;
  wait.forget_at = wait.last + retries_within(review.operation, wait.last - wait.first);
  show();
}

void GateHistory::forget_old() {
  const std::scoped_lock lock{mutex_};
  const auto now = clock_.steady();
  for (const auto& [name, wait] : waits_) {
    if (now >= wait.forget_at && wait.is_only_eviction) abandoned_[name] = wait;
  }
  std::erase_if(abandoned_,
                [&](const auto& each) { return now >= each.second.first + kAbandonedFor; });
  if (std::erase_if(waits_, [&](const auto& each) { return now >= each.second.forget_at; }) > 0)
    show();
}

bool GateHistory::has_abandoned() const {
  const std::scoped_lock lock{mutex_};
  return !abandoned_.empty();
}

void GateHistory::forget_gone(const std::vector<Pod>& pods) {
  const std::scoped_lock lock{mutex_};
  std::erase_if(abandoned_, [&](const auto& each) {
    const auto& uid = each.second.pod_uid;
    return std::ranges::none_of(pods, [&](const Pod& pod) {
      return pod.space + "/" + pod.name == each.first && (uid.empty() || pod.uid == uid);
    });
  });
}

SteadyTime::duration GateHistory::waited(const Review& review) const {
  const std::scoped_lock lock{mutex_};
  const auto found = waits_.find(review.full_name());
  return found == waits_.end() ? SteadyTime::duration{} : found->second.last - found->second.first;
}

bool GateHistory::has_others_than(const Review& review) const {
  const std::scoped_lock lock{mutex_};
  return waits_.size() > waits_.count(review.full_name());
}

metrics::GateStats GateHistory::stats() const {
  const std::scoped_lock lock{mutex_};
  auto stats = counts_;
  for (const auto& [name, wait] : waits_) {
    if (wait.stop.enforced)
      stats.waiting_seconds[name] = std::chrono::duration<double>{wait.last - wait.first}.count();
  }
  for (const auto& [name, wait] : abandoned_)
    stats.waiting_seconds[name] =
        std::chrono::duration<double>{clock_.steady() - wait.first}.count();
  return stats;
}

void GateHistory::show() const {
  std::vector<DelayedStop> stops;
  stops.reserve(waits_.size());
  for (const auto& each : waits_) stops.push_back(each.second.stop);
  show_(std::move(stops));
}

}  // namespace faultline::exporter
