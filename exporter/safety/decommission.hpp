#pragma once

#include "common/cluster/advice.hpp"
#include "exporter/safety/impact.hpp"

namespace faultline::questions {

/// Whether the other nodes can hold every replica of `question.nodes`, and of the nodes that are
/// being decommissioned already: by count, and by free space. Fails as `check_nodes`. Pure.
[[nodiscard]] Result<Decommission> decommission(const ImpactBasis& basis,
                                                const ImpactQuestion& question, WallTime now);

}  // namespace faultline::questions
