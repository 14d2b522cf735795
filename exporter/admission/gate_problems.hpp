#pragma once

#include <string>
#include <vector>

#include "common/api/exporter.hpp"
#include "exporter/admission/pods.hpp"
#include "exporter/admission/replica_notes.hpp"

namespace faultline::exporter {

/// Returns problems that name the nodes that Kubernetes could stop without asking the gate. Pure.
[[nodiscard]] std::vector<api::GateProblem> unseen_pods(const PodList& list,
                                                        const ClusterSnapshot& snapshot,
                                                        const GateOptions& options);

/// Returns a problem for each replica that cannot decide, and another if only one replica is ready
/// although more are `wanted`. The first note is this replica's own. Pure.
[[nodiscard]] std::vector<api::GateProblem> failing_replicas(const std::vector<ReplicaNote>& notes,
                                                             int wanted);

}  // namespace faultline::exporter
