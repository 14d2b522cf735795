#pragma once

#include <vector>

#include "chaosd/kubernetes/chaos_mesh.hpp"

namespace faultline::chaos {

/// Returns the implementation that a runtime has for a kind.
inline const Fault& fault_of(FaultKind kind, RuntimeKind runtime = RuntimeKind::docker) {
  return runtime == RuntimeKind::kubernetes ? made_once<pod_fault>(kind)
                                            : made_once<container_fault>(kind);
}

/// Returns the implementation of every kind for containers.
inline std::vector<const Fault*> fault_catalogue() {
  std::vector<const Fault*> all;
  for (const FaultKind kind : fault_kinds()) all.push_back(&fault_of(kind));
  return all;
}

}  // namespace faultline::chaos
