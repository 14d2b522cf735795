#pragma once

#include <optional>

#include "common/cluster/snapshot.hpp"

namespace faultline::judge {

/// Returns what an operator should do now, or nothing while nothing is wrong. The rest of the
/// snapshot's judgement must be there. Pure.
[[nodiscard]] std::optional<NextAction> next_action(const ClusterSnapshot& snapshot);

}  // namespace faultline::judge
