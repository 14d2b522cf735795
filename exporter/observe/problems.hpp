#pragma once

#include <vector>

#include "common/cluster/problems.hpp"
#include "exporter/observe/basis/impact_basis.hpp"

namespace faultline::observe {

/// Writes into the records why nodes are away, and which have a cut. `snapshot` must have its
/// faults.
void note_how_nodes_are_away(std::vector<NodeRecord>& records, const ClusterSnapshot& snapshot);

/// Returns whether the node is no member, is decommissioned, or has lost its address. Pure.
[[nodiscard]] bool cannot_return(const NodeRecord& node, const ImpactBasis& basis);

/// Returns the problems of the nodes, the most urgent first. The next action and the remedies of
/// `can-i` both come from this list. Pure.
///
/// - In an outage, each node that a range without quorum lacks must return, whatever keeps it away.
/// - Only one running node is restarted at a time, and not while others' trouble makes it needed.
/// - A node is decommissioned only if `ReplicaPlaces` calls that safe.
[[nodiscard]] std::vector<Problem> find_problems(const ImpactBasis& basis);

/// Returns the same with the snapshot's reservations. If all else is well, it adds an upgrade that
/// is not finished. Pure.
[[nodiscard]] std::vector<Problem> find_problems(const ImpactBasis& basis,
                                                 const ClusterSnapshot& snapshot);

}  // namespace faultline::observe
