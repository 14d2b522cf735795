#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <vector>

#include "common/cluster/snapshot.hpp"
#include "exporter/observe/readings.hpp"

namespace faultline::observe {

/// The descriptors list the replicas that a range has. Only the nodes' gauge
/// `ranges_underreplicated` knows how many voters and non-voters its zone configuration wants.
struct WantedReplicas {
  std::int64_t underreplicated = 0;  ///< By the gauges, if they count more than the descriptors.
  std::optional<std::set<NodeId>> not_live;
  std::int64_t computed = 0;
  WallTime changed_at = WallTime::min();  ///< When one of these two last made gauges outdated.
};

/// One run later. `computed`: ranges with a voter that is down. Gauges that were counted before a
/// node came or went are left out, and what was known before stays. Pure.
[[nodiscard]] WantedReplicas follow_wanted_replicas(WantedReplicas wanted, std::int64_t computed,
                                                    const std::vector<NodeView>& nodes,
                                                    const Readings& readings, WallTime now);

}  // namespace faultline::observe
