#include "exporter/admission/gate_history.hpp"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <utility>

#include "common/metrics/registry.hpp"

namespace faultline::exporter {

namespace {

/// While pods cannot be read, evictions could name any number of them.
constexpr std::size_t kWaitingPodsMax = 200;
/// An abandoned eviction stays in the metric for this long, which is enough for the alert. It must
/// end by itself, because the drain may have been cancelled.
constexpr std::chrono::hours kAbandonedFor{1};
/// Problems are not logged for this long after the start, while the first reads are under way.
constexpr std::chrono::seconds kStartTakes{10};

/// Returns the time within which the caller is expected to retry. The StatefulSet controller pauses
/// for ever longer between its attempts, up to 1,000 seconds.
milliseconds retries_within(GateOperation operation, milliseconds waited) {
  constexpr std::chrono::minutes kOfDrains{1};
  constexpr std::chrono::minutes kOfRollouts{18};
  if (operation != GateOperation::deletion) return kOfDrains;
  return std::clamp<milliseconds>(waited - std::chrono::minutes{8}, kOfDrains, kOfRollouts);
}

prometheus::Counter& reviews(GateOperation operation, std::string_view result) {
  return metrics::counter(
      "faultline_gate_reviews_total",
      {{"operation", std::string{to_string(operation)}}, {"result", std::string{result}}});
}

}  // namespace

GateHistory::GateHistory(const Clock& clock, std::string space, Show show, Logger log)
    : clock_(clock), space_(std::move(space)), show_(std::move(show)), log_(std::move(log)) {
  // Each series is served as 0 before its first review, so that an alert sees that review.
  for (const auto operation : {GateOperation::eviction, GateOperation::deletion}) {
    for (const auto result : kNames<GateResult>) reviews(operation, result);
  }
}

void GateHistory::add(const Review& review, GateResult result, WaitingPod pod) {
  const std::scoped_lock lock{mutex_};
  reviews(review.operation, to_string(result)).Increment();
  if (review.space != space_) return;
  const auto now = clock_.wall();
  const auto all = all_waiting();
  const auto earlier = own_.extract(review.pod);
  const bool has_waited = earlier && now < earlier.mapped().forget_at;
  if (has_waited ? result != GateResult::denied : result != GateResult::passed) {
    log_.info("pod reviewed", {{"pod", review.space + "/" + review.pod},
                               {"result", to_string(result)},
                               {"address", review.address},
                               {"holder", cut_for_log(pod.stop.holder)},
                               {"reason", pod.stop.reason}});
  }
  const bool waits = result == GateResult::denied || result == GateResult::would_deny;
  if (waits && own_.size() < kWaitingPodsMax) {
    // The pod may have been waiting at the other replica since before this replica started.
    const auto known = all.find(review.pod);
    const bool goes_on = known != all.end() && now < known->second.forget_at;
    pod.stop.since = goes_on ? known->second.stop.since : now;
    pod.stop.enforced = result == GateResult::denied;
    const bool is_repeated = has_waited || (goes_on && !known->second.is_only_eviction);
    pod.is_only_eviction =
        !is_repeated && pod.stop.enforced && review.operation == GateOperation::eviction;
    pod.last = now;
    pod.forget_at = now + retries_within(review.operation, now - pod.stop.since);
    // Two pods that never use their yes must not take turns in front of a third.
    if (has_waited && !pod.behind.empty()) {
      for (const auto& uid : earlier.mapped().behind) {
        if (std::ranges::count(pod.behind, uid) == 0) pod.behind.push_back(uid);
      }
    }
    own_[review.pod] = std::move(pod);
  }
  show();
}

void GateHistory::follow(const std::vector<ReplicaNote>& others, const PodList* pods) {
  const auto is_over = [&, now = clock_.wall()](const WaitingPod& pod) {
    const bool has_gone = pods != nullptr && !pod.uid.empty() && !pods->stays(pod.uid);
    return (has_gone && pod.stop.enforced) ||
           now >= (pod.is_only_eviction ? pod.stop.since + kAbandonedFor : pod.forget_at);
  };
  const std::scoped_lock lock{mutex_};
  of_others_.clear();
  for (const auto& note : others)
    of_others_.insert(of_others_.end(), note.waiting.begin(), note.waiting.end());
  std::erase_if(of_others_, is_over);
  std::erase_if(own_, [&](const auto& each) { return is_over(each.second); });
  show();
}

void GateHistory::set_problems(std::vector<api::GateProblem> problems) {
  const std::scoped_lock lock{mutex_};
  problems_ = std::move(problems);
  if (clock_.steady() < started_ + kStartTakes) return;
  const auto before = std::exchange(logged_, problems_);
  for (const auto& [kind, sentence] : logged_) {
    if (std::ranges::count(before, kind, &api::GateProblem::kind) == 0)
      log_.error("gate does not protect", {{"kind", kind}, {"reason", sentence}});
  }
  if (logged_.empty() && !before.empty()) log_.info("gate is protecting again");
}

std::optional<std::string> GateHistory::waiting_behind(const std::string& uid) const {
  const std::scoped_lock lock{mutex_};
  for (const auto& [name, pod] : all_waiting()) {
    if (clock_.wall() < pod.forget_at && std::ranges::count(pod.behind, uid) > 0) return name;
  }
  return std::nullopt;
}

std::vector<WaitingPod> GateHistory::own_waiting() const {
  const std::scoped_lock lock{mutex_};
  std::vector<WaitingPod> pods;
  pods.reserve(own_.size());
  for (const auto& each : own_) pods.push_back(each.second);
  return pods;
}

metrics::GateStats GateHistory::stats() const {
  const std::scoped_lock lock{mutex_};
  const auto now = clock_.wall();
  metrics::GateStats stats{.problems = problems_};
  for (const auto& [name, pod] : all_waiting()) {
    if (!pod.stop.enforced) continue;
    const bool is_abandoned = pod.is_only_eviction && now >= pod.forget_at;
    stats.waiting_seconds[space_ + "/" + name] =
        std::chrono::duration<double>{(is_abandoned ? now : pod.last) - pod.stop.since}.count();
  }
  return stats;
}

GateHistory::Waiting GateHistory::all_waiting() const {
  auto all = own_;
  for (const auto& pod : of_others_) {
    auto& known = all.try_emplace(pod.stop.pod, pod).first->second;
    // This replica's own reason stays while it is current, so that the shown reason is steady.
    if (clock_.wall() >= known.forget_at && pod.last > known.last) known = pod;
  }
  return all;
}

void GateHistory::show() {
  std::vector<DelayedStop> stops;
  for (const auto& [name, pod] : all_waiting()) {
    if (clock_.wall() < pod.forget_at) stops.push_back(pod.stop);
  }
  if (std::exchange(shown_, stops) != stops) show_(std::move(stops));
}

}  // namespace faultline::exporter
