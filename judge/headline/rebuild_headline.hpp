#pragma once

#include <optional>
#include <string>

#include "judge/headline/rebuild.hpp"

namespace faultline::judge {

/// Returns the headline for nodes that stay down while every table is available, or nothing if the
/// rebuilding has none now. `who` has words such as "n2 is down". Pure.
[[nodiscard]] std::optional<Headline> rebuild_headline(const RebuildSample& sample,
                                                       const ClusterSnapshot& snapshot,
                                                       const std::string& who);

}  // namespace faultline::judge
