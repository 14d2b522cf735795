#pragma once

#include <chrono>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/cluster/snapshot.hpp"
#include "common/kubernetes/api_server.hpp"
#include "common/poll/poller.hpp"
#include "common/wire/json_read.hpp"
#include "exporter/admission/gate_options.hpp"

namespace faultline::exporter {

/// A pod or a namespace with this label is not checked.
inline constexpr auto kOverrideLabel = "io.faultline.gate=off";

/// Holds what the gate needs to know about a pod.
struct Pod {
  std::string space;
  std::string name;
  std::string uid = {};
  std::set<std::string> labels = {};  ///< Each as "key=value".
  std::vector<std::string> ips = {};
  std::string owner_kind = {};
  std::string owner = {};
  std::chrono::seconds grace{0};
  bool is_terminating = false;
  /// Whether the database's container runs. If no container has a known name, any one counts.
  bool is_running = false;
  bool is_ready = false;
  /// When its readiness last changed and its database's container started. It is only compared.
  std::string changed_at = {};
};

/// Reads a Pod object of the Kubernetes API. Fails with `upstream`.
[[nodiscard]] Result<Pod> pod_in(const nlohmann::json& object);

/// Returns whether a pod's name is one of `pod_names`, followed by an ordinal or by a suffix that
/// Kubernetes generates. The chart's webhooks repeat this rule.
[[nodiscard]] bool has_database_name(std::string_view pod, const GateOptions& options);

/// Holds all pods in the namespace of the nodes.
struct PodList {
  std::vector<Pod> pods;
  /// Whether the namespace has the label that turns the gate off, or why that is not known.
  Result<bool> is_overridden = Error{ErrorCode::unavailable, "it has not been read"};

  /// Returns whether the pod with this uid exists and is not terminating.
  [[nodiscard]] bool stays(const std::string& uid) const;
};

/// Lists the pods of one namespace. It selects no labels, because a node's pod may lack them.
class PodSource final : public poll::Source<PodList> {
 public:
  /// `book` outlives this.
  PodSource(const Renewed<kube::Login>& logins, std::string space, net::AddressBook& book)
      : server_(logins, std::move(space), book) {}

  [[nodiscard]] Result<PodList> read(Deadline deadline) override;

 private:
  kube::ApiServer server_;
  Result<bool> is_overridden_ = PodList{}.is_overridden;
  SteadyTime namespace_due_ = SteadyTime::min();
};

/// A pod of the database, with the node that runs in it.
struct DatabasePod {
  Pod pod;
  Result<NodeView> node;
};

/// Holds the database's pods, and the nodes that could not be matched with a pod.
struct DatabasePods {
  std::vector<DatabasePod> pods;
  /// The nodes whose pod is not known. Any of them may run in a pod whose node is not known.
  std::vector<NodeId> unplaced;
};

/// Finds the pods whose name a node advertises, and those that have the database's labels or name
/// and belong to no Job or Deployment. Pure.
[[nodiscard]] DatabasePods find_database(const PodList& list, const ClusterSnapshot& snapshot,
                                         const GateOptions& options);

/// Returns the node that advertises the pod's name, or else one of its IP addresses. Pods in
/// several regions may share a name, so a `domain` leaves out the hosts that do not end with it.
/// Fails with `not_found`, or with `conflict` if several nodes match. Pure.
[[nodiscard]] Result<NodeView> node_in_pod(const Pod& pod, const ClusterSnapshot& snapshot,
                                           const std::string& domain);

}  // namespace faultline::exporter
