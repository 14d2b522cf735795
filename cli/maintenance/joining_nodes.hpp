#pragma once

#include <string>
#include <vector>

#include "common/cluster/snapshot.hpp"

namespace faultline::cli {

/// Returns whether an unknown name or locality may belong to a node that is still joining, and so
/// is worth a `wait` of that length. No cluster says how many nodes are to come, so this allows a
/// time after the last node's start: five minutes if nodes are evidently missing, else seconds.
[[nodiscard]] bool may_still_join(const ClusterSnapshot& state,
                                  const std::vector<std::string>& names,
                                  const std::vector<std::string>& locality, milliseconds wait);

}  // namespace faultline::cli
