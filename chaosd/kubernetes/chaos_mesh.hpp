#pragma once

#include <vector>

#include "chaosd/faults/fault.hpp"

namespace faultline::chaos {

/// The implementation of a kind in Kubernetes.
[[nodiscard]] std::unique_ptr<Fault> pod_fault(FaultKind kind);

// `targets` has the target and its peers. Pure.

/// The objects of Chaos Mesh that make this fault, without a label: whoever creates them marks them
/// as its own. An error says why this target cannot have the fault.
[[nodiscard]] Result<Manifests> chaos_mesh_objects(FaultKind kind, const FaultOrder& order,
                                                   const std::vector<TargetInfo>& targets);

/// The other side of a network fault: its peers, or else all others that have an IP address.
[[nodiscard]] Result<std::vector<const TargetInfo*>> far_side(
    const FaultOrder& order, const std::vector<TargetInfo>& targets);

}  // namespace faultline::chaos
