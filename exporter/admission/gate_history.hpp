#pragma once

#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "common/base/log.hpp"
#include "exporter/admission/pods.hpp"
#include "exporter/admission/replica_notes.hpp"
#include "exporter/admission/review.hpp"
#include "exporter/metrics/self_stats.hpp"

namespace faultline::exporter {

/// Remembers what the gate has answered, which pods wait at either replica, and what is wrong with
/// the gate. A pod waits until it is let through, or until its caller stops asking. A caller that
/// asked only once may still be waiting, as the CockroachDB operator is, so that pod stays in the
/// metric for an hour. Any thread.
class GateHistory {
 public:
  using Show = std::function<void(std::vector<DelayedStop>)>;

  /// `clock` outlives this. `space` is the namespace of the nodes.
  GateHistory(const Clock& clock, std::string space, Show show, Logger log);

  /// Counts and logs an answer. Only `stop`, `uid` and `behind` of `pod` need to be set.
  void add(const Review& review, GateResult result, WaitingPod pod);
  /// Takes in the other replicas' notes, and forgets pods that no longer wait. `pods` may be null.
  void follow(const std::vector<ReplicaNote>& others, const PodList* pods);
  void set_problems(std::vector<api::GateProblem> problems);

  /// Returns the name of a pod that waits because the pod with this uid has not used its yes.
  [[nodiscard]] std::optional<std::string> waiting_behind(const std::string& uid) const;
  /// Returns the pods that this replica has denied.
  [[nodiscard]] std::vector<WaitingPod> own_waiting() const;
  [[nodiscard]] metrics::GateStats stats() const;

 private:
  using Waiting = std::map<std::string, WaitingPod>;  // By the pod's name.

  // The caller of these two functions must hold `mutex_`.
  [[nodiscard]] Waiting all_waiting() const;
  void show();

  const Clock& clock_;
  const std::string space_;
  const Show show_;
  const Logger log_;
  const SteadyTime started_ = clock_.steady();
  mutable std::mutex mutex_;
  Waiting own_;
  std::vector<WaitingPod> of_others_;
  std::vector<DelayedStop> shown_;
  std::vector<api::GateProblem> logged_;
  std::vector<api::GateProblem> problems_;
};

}  // namespace faultline::exporter
