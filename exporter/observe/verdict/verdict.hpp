#pragma once

#include <string>

#include "common/cluster/snapshot.hpp"
#include "exporter/observe/readings/readings.hpp"

namespace faultline::observe {

struct NodeCounts;
struct Opinions;

/// Stage 4: the headline. `cuts`: which nodes cannot see each other; `remarks`: what is worth
/// saying although nothing is wrong with the cluster; both may be empty. `since` is kept from
/// `previous`, which may be null, while the state lasts. Pure.
[[nodiscard]] Verdict judge(const NodeCounts& nodes, const Opinions& opinions,
                            const std::string& cuts, const std::string& remarks,
                            const Verdict* previous, WallTime now);

}  // namespace faultline::observe
