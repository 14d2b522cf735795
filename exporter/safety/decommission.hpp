#pragma once

#include "common/cluster/advice.hpp"
#include "exporter/safety/impact.hpp"

namespace faultline::questions {

/// Answers whether the other nodes are enough, and have enough free space, for all replicas of
/// `question.nodes` and of nodes already being decommissioned. Fails as `check_nodes` does. Pure.
[[nodiscard]] Result<Decommission> decommission(const ImpactBasis& basis,
                                                const ImpactQuestion& question, WallTime now);

}  // namespace faultline::questions
