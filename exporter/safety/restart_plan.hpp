#pragma once

#include <cstddef>

#include "common/cluster/advice.hpp"
#include "exporter/safety/impact.hpp"

namespace faultline::questions {

/// Plans a rolling restart in batches of at most `max_parallel` nodes that can be down together, in
/// addition to the nodes that count as gone. It uses as few batches as a greedy search finds, and
/// goes zone by zone if that takes no more. The answer is no if some node cannot even stop alone.
/// `question` names no nodes. Pure.
[[nodiscard]] RestartPlan restart_plan(const ImpactBasis& basis, const ImpactQuestion& question,
                                       std::size_t max_parallel, WallTime now);

}  // namespace faultline::questions
