#pragma once

#include "common/cluster/node_history.hpp"
#include "exporter/observe/quorum/opinions.hpp"

namespace faultline::observe {

/// A node's return is remembered for this long while nothing shows that the node is behind.
inline constexpr milliseconds kReturnIsRecentFor{600'000};

/// Returns the histories, updated with the latest starts and absences of `nodes`. It also finds a
/// restart that happened before our first look. Pure.
[[nodiscard]] NodeHistories follow_returns(NodeHistories histories, const Nodes& nodes,
                                           const Opinions& opinions, const Readings& readings,
                                           WallTime now);

}  // namespace faultline::observe
