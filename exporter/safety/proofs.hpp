#pragma once

#include <vector>

#include "common/cluster/problems.hpp"
#include "exporter/observe/basis/impact_basis.hpp"

namespace faultline::questions {

/// Returns the observer's problems, with a `Proof` for each risky step that may be advised. The
/// next action and the remedies of `can-i` both come from this list. Pure.
///
/// - A restart needs the conditions of `can-i stop`, by the evidence at hand. In an outage it must
///   bring back a store that ranges need, and cost no quorum once the absent nodes are back.
/// - A decommissioning needs a yes of `can-i decommission`, while all other nodes work.
/// - An upgrade goes on only while no node has crashed on the new version or was rolled back.
/// - Each proof supposes that nothing else is stopped, so only one problem gets any.
[[nodiscard]] std::vector<Problem> problems_with_proofs(
    const observe::ImpactBasis& basis, const std::vector<Reservation>& reservations = {});

}  // namespace faultline::questions
