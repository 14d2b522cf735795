#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <vector>

#include "common/cluster/snapshot.hpp"
#include "exporter/observe/readings.hpp"

namespace faultline::observe {

/// Tracks the ranges that have fewer replicas than their zone configuration wants. Descriptors list
/// only existing replicas; only the gauge `ranges_underreplicated` knows the wanted ones.
struct WantedReplicas {
  std::int64_t underreplicated = 0;  ///< The gauges' count if above `computed`; otherwise 0.
  std::optional<std::set<NodeId>> not_live;
  std::int64_t computed = 0;
  /// When a change of `not_live` or `computed` last made the gauges outdated.
  WallTime changed_at = WallTime::min();
};

/// Returns `wanted`, updated for one run. `computed` counts the ranges with a voter that is down.
/// Gauges from before a node came or went are ignored, and the earlier count stays. Pure.
[[nodiscard]] WantedReplicas follow_wanted_replicas(WantedReplicas wanted, std::int64_t computed,
                                                    const std::vector<NodeView>& nodes,
                                                    const Readings& readings, WallTime now);

}  // namespace faultline::observe
