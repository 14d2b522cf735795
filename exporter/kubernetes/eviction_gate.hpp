#pragma once

#include <optional>
#include <string>
#include <vector>

#include "exporter/kubernetes/gate_history.hpp"
#include "exporter/kubernetes/gate_options.hpp"
#include "exporter/kubernetes/pods.hpp"
#include "exporter/questions/ask.hpp"

namespace faultline::exporter {

/// Decides whether Kubernetes may stop a pod now. It has no rule about quorum: it finds the pod's
/// node, and asks and reserves as `can-i --reserve` does. README.md has its table. One thread.
class EvictionGate {
 public:
  /// A review, with what earlier attempts have found out.
  struct Case {
    Review review;
    SteadyTime arrived;
    std::optional<api::ReserveRequest> request = {};
    std::vector<observe::Absence> leaving = {};
  };

  /// The references outlive this.
  EvictionGate(GateOptions options, questions::Cluster& cluster, Pods& pods, GateHistory& history);

  /// Empty: the answer waits for evidence, so call again in a moment. It may wait for the API
  /// server.
  [[nodiscard]] std::optional<GateAnswer> attempt(Case& one);
  /// Call it every second or so. It ends the reservations of pods that did not go after all.
  void tidy_up();
  /// The answer for a pod that has to wait. Any thread.
  [[nodiscard]] GateAnswer refusal(const Review& review, const std::string& reason) const;

 private:
  struct Finding {
    GateResult result;
    std::string reason = {};
  };
  struct Granted {
    questions::ReservationRecord record;
    SteadyTime check_at;
  };

  [[nodiscard]] std::optional<Finding> find(Case& one);
  [[nodiscard]] std::optional<Finding> look_at_pod(Case& one);
  [[nodiscard]] std::optional<Finding> look_at_node(Case& one, const Pod& pod,
                                                    const ClusterSnapshot& snapshot);
  [[nodiscard]] std::optional<Finding> ask(const Case& one, const api::ReserveRequest& request);
  [[nodiscard]] std::optional<Finding> weigh_own_pod(const Case& one);
  [[nodiscard]] std::string why_exporter_is_needed(const Case& one);
  [[nodiscard]] bool may_run(NodeId node) const;
  [[nodiscard]] SnapshotPtr latest() const;

  const GateOptions options_;
  questions::Cluster& cluster_;
  Pods& pods_;
  GateHistory& history_;
  SteadyTime asked_at_ = SteadyTime::min();  // When a database pod's question was last pending.
  SteadyTime abandoned_due_ = SteadyTime::min();  // When to look whether such pods are gone.
  std::vector<Granted> granted_;
};

}  // namespace faultline::exporter
