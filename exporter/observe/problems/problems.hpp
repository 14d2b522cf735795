#pragma once

#include <vector>

#include "common/cluster/problem_kinds.hpp"
#include "common/cluster/upgrade.hpp"
#include "exporter/observe/basis/impact_basis.hpp"

namespace faultline::observe {

/// Writes into the basis why nodes are away, what is wrong with their links, and which symptoms the
/// injected faults can explain. `snapshot` must have its faults and the nodes' statuses.
void note_symptoms(ImpactBasis& basis, const ClusterSnapshot& snapshot);

/// Returns the newest node that has taken this node's address, or null if none has. Pure.
[[nodiscard]] const NodeRecord* taker_of_address(const NodeRecord& node, const ImpactBasis& basis);

/// Returns whether the node is no member, is decommissioned, or has lost its address. Pure.
[[nodiscard]] bool cannot_return(const NodeRecord& node, const ImpactBasis& basis);

/// Returns the members that run an older version than another one. Pure.
[[nodiscard]] std::vector<NodeId> older_nodes(const ImpactBasis& basis);

/// Says what becomes of an upgrade of the members. Pure.
[[nodiscard]] OpenUpgrade upgrade_in(const ImpactBasis& basis);

/// Returns what is wrong with the nodes, or left to do, the most urgent first. This is the
/// observer's last stage. It proposes no restart: exporter/safety/proofs.hpp adds such steps.
///
/// A symptom that an open fault is sure to cause is left out, because the fault has its own step.
/// Dead members, an open upgrade and differing localities are listed only if nothing else is. Pure.
[[nodiscard]] std::vector<Problem> find_problems(const ImpactBasis& basis);

}  // namespace faultline::observe
