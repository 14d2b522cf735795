#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>

#include "common/cluster/advice.hpp"
#include "exporter/safety/impact.hpp"

namespace faultline::questions {

/// Counts the ranges without quorum while only some nodes are up, and those that need each node.
struct Dependence {
  std::int64_t lost = 0;
  std::map<NodeId, std::int64_t> needing;
};
/// `basis` must have range descriptors. Pure.
[[nodiscard]] Dependence count_dependence(const ImpactBasis& basis, const std::set<NodeId>& up);

/// Plans a rolling restart in batches of at most `max_parallel` nodes that can be down together, in
/// addition to the nodes that count as gone. Each batch stays safe wherever replicas move, so nodes
/// go zone by zone, or one by one. The answer is no if some node cannot even stop alone.
/// `question` names no nodes. Pure.
[[nodiscard]] RestartPlan restart_plan(const ImpactBasis& basis, const ImpactQuestion& question,
                                       std::size_t max_parallel, WallTime now);

}  // namespace faultline::questions
