#pragma once

#include <vector>

#include "common/cluster/snapshot.hpp"

namespace faultline::judge {

/// What is planned, and what is expected to follow, by its time. Pure.
[[nodiscard]] std::vector<StoryLine> expected_next(const ClusterSnapshot& snapshot);

}  // namespace faultline::judge
