#pragma once

#include <string>
#include <vector>

#include "common/cluster/snapshot.hpp"

namespace faultline::cli {

/// Whether a name or a locality that no node has may be that of a node which is still joining, and
/// so is worth a `wait` of that length. No cluster says how many nodes are to come, so this goes by
/// the time since a node last started: five minutes if some are evidently missing, else seconds.
[[nodiscard]] bool may_still_join(const ClusterSnapshot& state,
                                  const std::vector<std::string>& names,
                                  const std::vector<std::string>& locality, milliseconds wait);

}  // namespace faultline::cli
