#pragma once

#include <string>
#include <string_view>

namespace faultline {

struct NodeView;

/// Names the pod in which a node runs, if it runs in Kubernetes. An empty string means unknown.
struct PodName {
  std::string pod;
  std::string space;  ///< The pod's namespace.
};

/// Derives the pod from the id of chaosd's target, or else from an advertised address such as
/// POD.SERVICE.NAMESPACE.svc.cluster.local. The first label of any host name is taken for a pod, so
/// only a namespace is a sign of Kubernetes. An IP address gives neither. Pure.
[[nodiscard]] PodName pod_name_of(std::string_view target_id, std::string_view address);
[[nodiscard]] PodName pod_name_of(const NodeView& node);

}  // namespace faultline
