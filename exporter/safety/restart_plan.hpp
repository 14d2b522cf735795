#pragma once

#include <cstddef>

#include "common/cluster/advice.hpp"
#include "exporter/safety/impact.hpp"

namespace faultline::questions {

/// Batches of at most `max_parallel` nodes that can be down together, beside the nodes that count
/// as gone: as few as a greedy search finds, and zone by zone if those are no more. The answer is
/// no if some node cannot even stop alone. `question` names no nodes. Pure.
[[nodiscard]] RestartPlan restart_plan(const ImpactBasis& basis, const ImpactQuestion& question,
                                       std::size_t max_parallel, WallTime now);

}  // namespace faultline::questions
