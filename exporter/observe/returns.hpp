#pragma once

#include <map>

#include "exporter/observe/opinions.hpp"

namespace faultline::observe {

/// The last time in which a node was stopped, paused or cut off, and so missed writes.
struct TimeAway {
  WallTime since;
  WallTime until;
  bool goes_on = false;
  /// False: it was so short that it only explains a backlog, and is no reason to expect one.
  bool needs_proof = false;
};

/// For so long a return is remembered while nothing shows that the node is behind.
inline constexpr milliseconds kReturnIsRecentFor{600'000};

struct Returns {
  std::map<NodeId, TimeAway> away;    ///< Until the caller removes a node that has caught up.
  std::map<NodeId, WallTime> starts;  ///< By the cluster's clock.
};

/// One run later. A restart is found also if it was before our first look. Pure.
[[nodiscard]] Returns follow_returns(Returns returns, const Nodes& nodes, const Opinions& opinions,
                                     const Readings& readings, WallTime now);

}  // namespace faultline::observe
