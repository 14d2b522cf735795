#pragma once

#include "common/cluster/advice.hpp"
#include "exporter/safety/impact.hpp"

namespace faultline::questions {

/// Answers for each node whether it could stop, and adds the restart plan and the survival of each
/// database. The conditions are those of every other answer. `given` names no nodes. Pure.
[[nodiscard]] Result<Overview> overview(const ImpactBasis& basis, const ImpactQuestion& given,
                                        WallTime now);

}  // namespace faultline::questions
