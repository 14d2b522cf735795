#pragma once

#include <vector>

#include "common/cluster/problems.hpp"
#include "exporter/observe/basis/impact_basis.hpp"

namespace faultline::questions {

/// Returns the observer's problems by urgency, with a `Proof` for the one restart that may be
/// advised. The next action and the remedies of `can-i` both come from this list. Pure.
///
/// A restart needs the yes of `can-i stop`, by the evidence at hand. In an outage it must bring
/// back a store that ranges need, and cost no quorum once the absent nodes are back.
[[nodiscard]] std::vector<Problem> problems_with_proofs(const observe::ImpactBasis& basis);

}  // namespace faultline::questions
