#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "tests/oracle/dice.hpp"
#include "tests/oracle/findings.hpp"
#include "tests/oracle/gate_replicas.hpp"

namespace faultline::oracle {

/// Simulates the API server, the kubelets, the StatefulSet controller and `kubectl drain` around
/// the real eviction gate. It checks that no stop that the gate has allowed costs a quorum.
class Kubernetes {
 public:
  /// Both arguments must outlive this object.
  Kubernetes(const GateScenario& scenario, Findings& findings);

  void step();
  [[nodiscard]] milliseconds now() const { return now_; }
  /// Returns whether all drains and rollouts have ended, and all pods are ready.
  [[nodiscard]] bool is_done() const;
  [[nodiscard]] const std::string& log() const { return log_; }

 private:
  /// Holds what the kubelet has last reported about a pod.
  struct Status {
    bool is_running = false;
    bool is_ready = false;
    bool operator==(const Status&) const = default;
  };
  struct Pod {
    int uid = 0;
    std::size_t revision = 0;  ///< 0 is the first template, and the others count the rollouts.
    std::optional<milliseconds> starts_at = {};  ///< Empty once the pod has started.
    std::optional<milliseconds> stops_at = {};   ///< Set while the pod terminates.
    milliseconds asked_at{0};                    ///< When the review that allowed its stop began.
    bool was_hidden = false;                     ///< See `is_hidden`; as it was during that review.
    Status status = {};
    milliseconds changed_at{0};  ///< When the pod was created, or its status last changed.
  };
  /// Tracks a drain's or a rollout's attempts to remove one pod.
  struct Request {
    exporter::GateOperation operation;
    int host = 0;
    int uid = 0;
    milliseconds next_at{0};
    int denials = 0;
    bool is_late = false;  ///< It is sent once, and the API server takes nearly all of its time.
    bool is_over = false;
    milliseconds began{0};  ///< When the current attempt reached the API server.
    std::optional<GateReplicas::Admission> admission = {};
    std::optional<milliseconds> acts_at = {};  ///< When the admitted request takes effect.
    std::string last_answer = {};
    bool was_hidden = false;  ///< Whether its pod was, when the request was admitted.
  };

  void run_kubelet(int host, Pod& pod);
  void run_controller();
  void send(Request& request);
  void admit(Request& request);
  void carry_out(Request& request);
  void refuse(Request& request, const std::string& answer);
  void check_stop(int host, const Pod& pod);
  [[nodiscard]] bool has_ended(const Request& request) const;
  [[nodiscard]] exporter::PodList list_pods() const;
  [[nodiscard]] std::size_t wanted_revision() const;
  [[nodiscard]] Template template_of(int host) const;
  [[nodiscard]] bool does_container_run(int host) const;
  [[nodiscard]] Status true_status(int host) const;
  [[nodiscard]] bool is_hidden(int host) const;
  [[nodiscard]] bool is_pod_ready(int host) const;
  [[nodiscard]] bool does_budget_allow(int host) const;
  void note(const std::string& line) { log_ += "  " + time_text(now_) + " " + line + "\n"; }

  const GateScenario& scenario_;
  Findings& findings_;
  Dice dice_{scenario_.cluster.seed};
  World world_{scenario_.cluster};
  GateReplicas replicas_{scenario_, world_, [this] { return list_pods(); }};
  milliseconds now_{0};
  int uids_ = 0;
  std::map<int, Pod> pods_;  // By host.
  std::vector<Request> drains_;
  std::optional<Request> rollout_;
  std::set<int> evicted_late_;  // Hosts.
  milliseconds broke_at_ = milliseconds::min();
  std::string log_;
};

}  // namespace faultline::oracle
