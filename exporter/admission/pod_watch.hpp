#pragma once

#include <chrono>
#include <map>
#include <string>

#include "exporter/admission/pods.hpp"

namespace faultline::exporter {

/// Says which pods no request can stop any more without the gate's approval. One thread.
///
/// An eviction or a deletion needs no approval while its pod is missing, terminating or down. The
/// API server may carry it out 34 seconds later, when a node serves in that pod or in its
/// successor. So the gate relies on a node only after it has seen its pod unchanged for longer.
class PodWatch {
 public:
  static constexpr std::chrono::seconds kWatchesFor{40};

  /// Notes since when each pod has been ready, or has had a node that is up. `database` comes from
  /// a list that ended before `now`. Without `sees_nodes`, it is not known which nodes are up.
  void follow(const DatabasePods& database, bool sees_nodes, SteadyTime now);

  /// Returns why the stop of `stopping` must not rely on `other`, such as "is terminating", or an
  /// empty string if it may. Both come from the last list given to `follow`, which began at
  /// `listed_at`. Only an unready pod may rely on another unready one, so that pods with a wrong
  /// readiness probe can be rolled back.
  [[nodiscard]] std::string doubt_about(const Pod& other, const Pod& stopping,
                                        SteadyTime listed_at) const;

  /// Returns whether the pod's node was up within `kWatchesFor`, while its status said that it does
  /// not run. That is forgotten so that a broken rollout can be undone in an outage.
  [[nodiscard]] bool was_up_despite_status(const Pod& pod, SteadyTime now) const;

 private:
  std::map<std::string, SteadyTime> seen_since_;  // By a pod's uid and its state.
  std::map<std::string, SteadyTime> last_up_;     // By a pod's uid.
};

}  // namespace faultline::exporter
