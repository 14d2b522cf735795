#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <mutex>
#include <string>
#include <utility>
#include <vector>

#include "common/base/log.hpp"
#include "common/cluster/snapshot.hpp"
#include "exporter/kubernetes/pods.hpp"
#include "exporter/kubernetes/review.hpp"
#include "exporter/metrics/self_stats.hpp"

namespace faultline::exporter {

/// What the gate has answered, and which pods wait: for the page, the metrics and the log. A pod
/// waits until it is let through, or until its caller stops asking. A caller that asked only once
/// may still be waiting, as the CockroachDB operator is, so that pod stays in the metric for an
/// hour. Any thread.
class GateHistory {
 public:
  using Show = std::function<void(std::vector<DelayedStop>)>;

  /// `clock` outlives this.
  GateHistory(const Clock& clock, Show show, Logger log);

  /// `pod_uid` is empty if the pod was not read.
  void add(const Review& review, GateResult result, DelayedStop stop, std::string pod_uid = {});
  void forget_old();
  /// Whether some eviction was denied once, and not tried again.
  [[nodiscard]] bool has_abandoned() const;
  /// Forgets those of them whose pod is not among `pods` any more.
  void forget_gone(const std::vector<Pod>& pods);

  /// From the first denial of the review's pod to its last.
  [[nodiscard]] SteadyTime::duration waited(const Review& review) const;
  [[nodiscard]] bool has_others_than(const Review& review) const;
  [[nodiscard]] metrics::GateStats stats() const;

 private:
  struct Wait {
    DelayedStop stop;
    SteadyTime first;
    SteadyTime last;
    SteadyTime forget_at;
    std::string pod_uid;
    bool is_only_eviction = false;  ///< It was denied, and there has been no other attempt.
  };

  void show() const;

  const Clock& clock_;
  const Show show_;
  const Logger log_;
  mutable std::mutex mutex_;
  std::map<std::string, Wait> waits_;  // By NAMESPACE/NAME, as is the next.
  std::map<std::string, Wait> abandoned_;
  metrics::GateStats counts_;
};

}  // namespace faultline::exporter
