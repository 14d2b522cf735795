#pragma once

#include <chrono>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "exporter/admission/gate_history.hpp"
#include "exporter/admission/gate_options.hpp"
#include "exporter/admission/pod_watch.hpp"
#include "exporter/admission/pods.hpp"
#include "exporter/questions/ask.hpp"

namespace faultline::exporter {

/// Gives the gate what has been read from Kubernetes. No call waits for the API server.
class KubernetesView {
 public:
  virtual ~KubernetesView() = default;
  [[nodiscard]] virtual poll::Reading<PodList> pods() const = 0;
  virtual void read_pods_soon() = 0;
  /// Publishes this replica's note, and returns the latest notes of the other replicas.
  [[nodiscard]] virtual std::vector<ReplicaNote> exchange(const ReplicaNote& own) = 0;
};

/// Decides whether Kubernetes may stop a pod now. It has no quorum rule of its own: it finds the
/// pod's node, and asks and reserves as `can-i --reserve` does. docs/reference/kubernetes.md lists
/// the cases.
///
/// For each review, call `look` repeatedly, and `ask` whenever `look` leaves a request, until
/// either returns a finding. `conclude` turns the finding into the answer. Only `ask` can wait for
/// the API server, so it may run on a second thread. All other calls belong to one thread.
class EvictionGate {
 public:
  /// The gate's time limit for a review. The API server waits 15 seconds from its first packet.
  static constexpr std::chrono::seconds kAnswersWithin{11};

  /// Holds an admission review, and what the last call of `look` found out about its pod.
  struct Case {
    Review review;
    SteadyTime arrived;
    SteadyTime due;
    bool is_pod_read = false;  ///< The pods were listed after the review had arrived.
    std::string pod_uid = {};
    DatabasePods database = {};
    std::optional<api::ReserveRequest> request = {};
    /// The nodes that the answer must not rely on, each with what is wrong with its pod.
    std::map<NodeId, std::string> doubts = {};
  };
  /// Holds the gate's decision about a review, and the reason for a denial.
  struct Finding {
    GateResult result;
    std::string reason = {};
    std::string outlook = "waiting can help";
    std::vector<std::string> behind = {};  ///< The uids of the pods that it waits for.
  };

  /// The references outlive this.
  EvictionGate(GateOptions options, questions::Cluster& cluster, KubernetesView& kubernetes,
               GateHistory& history);

  /// Decides what needs no quorum check. Always returns a finding once the case is due.
  [[nodiscard]] std::optional<Finding> look(Case& one);
  /// Asks whether the case's nodes can stop, and reserves them after a yes. Returns nothing while
  /// the answer waits for evidence.
  [[nodiscard]] std::optional<Finding> ask(const Case& one) const;
  /// Records the finding, and returns its answer. Call it once for each review.
  [[nodiscard]] GateAnswer conclude(const Case& one, const Finding& found);

  /// Ends the reservations that were not used, and checks the gate itself. Call it every second.
  void tidy_up();
  /// Returns whether Kubernetes should call this replica, as of the last `tidy_up`.
  [[nodiscard]] bool is_ready() const { return is_ready_; }

 private:
  struct Granted {
    questions::ReservationRecord record;
    SteadyTime seen_at;  ///< When this replica first saw it. The yes is no younger.
  };

  [[nodiscard]] std::optional<Finding> look_at_pod(Case& one);
  [[nodiscard]] std::optional<Finding> look_at_node(Case& one, const DatabasePod& found,
                                                    SteadyTime listed_at);
  [[nodiscard]] std::optional<std::chrono::seconds> retry_after(const Case& one) const;
  [[nodiscard]] Finding explain_denial(const Case& one, const Impact& answer) const;
  [[nodiscard]] std::optional<Reservation> reservation_of(const std::string& pod_uid) const;
  [[nodiscard]] bool is_surely_down(NodeId id) const;
  [[nodiscard]] std::string why_it_cannot_decide() const;
  void end_reservations(const poll::Reading<PodList>& pods);
  void follow_readiness(bool can_decide, const std::vector<ReplicaNote>& others);
  void want_pods(const poll::Reading<PodList>& pods);
  [[nodiscard]] SnapshotPtr latest() const;

  const GateOptions options_;
  questions::Cluster& cluster_;
  KubernetesView& kubernetes_;
  GateHistory& history_;
  SteadyTime next_pods_ = SteadyTime::min();  // When the pods may be listed again.
  std::optional<SteadyTime> could_decide_at_;
  bool is_ready_;
  std::vector<Granted> granted_;
  PodWatch watch_;
};

}  // namespace faultline::exporter
