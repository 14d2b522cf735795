#pragma once

#include <vector>

#include "common/cluster/snapshot.hpp"

namespace faultline::judge {

/// Returns the planned ends of faults and the expected recovery, sorted by time. Pure.
[[nodiscard]] std::vector<StoryLine> expected_next(const ClusterSnapshot& snapshot);

}  // namespace faultline::judge
