#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <set>
#include <vector>

#include "common/cluster/snapshot.hpp"
#include "common/cluster/timings.hpp"
#include "exporter/observe/readings/readings.hpp"

namespace faultline::observe {

/// If the gauges cannot show whether a node has caught up, it is doubted for this long. That is
/// enough for three snapshots of a full range at the default rate, and the next gauge update.
inline constexpr std::chrono::minutes kCatchUpWithoutEvidence{1};

/// Within this time the gauges are updated and reach us, even by way of the node's status record.
inline constexpr milliseconds kCountArrives =
    timings::kGaugesCountedEvery + timings::kStatusWrittenEvery;

/// Holds the gauges of a node's stores. `values` points into the readings.
struct StoreGauges {
  const sources::NodeVars* values = nullptr;
  ObserverTime counted_after;  ///< The gauges may not reflect anything after this time.
  bool is_from_status = false;
  std::optional<ClusterTime> written_at = {};  ///< When the status was written.

  /// Returns when the page or the status was made. Its list of stores and its count of connections
  /// are from that moment, unlike the gauges of the stores.
  [[nodiscard]] ObserverTime reported_at() const {
    return counted_after + timings::kGaugesCountedEvery;
  }
  /// Returns how much newer these gauges must be than others, to be another reading. The time of a
  /// status is an estimate, which differs a little from one read to the next.
  [[nodiscard]] milliseconds apart_least() const {
    return is_from_status ? timings::kStatusWrittenEvery / 2 : milliseconds{1000};
  }
};

/// Returns the node's gauges: from the node itself if it can be reached, otherwise from the status
/// that it last wrote to the cluster. Returns nothing if neither is recent.
[[nodiscard]] std::optional<StoreGauges> gauges_of(NodeId id, const Readings& readings,
                                                   ObserverTime now);
/// These two return one source alone. The status may lack the gauges of the stores.
[[nodiscard]] std::optional<StoreGauges> gauges_on_page(NodeId id, const Readings& readings,
                                                        ObserverTime now);
[[nodiscard]] std::optional<StoreGauges> gauges_in_status(NodeId id, const Readings& readings,
                                                          ObserverTime now);

/// Returns the node's page or its status: the one that counts connections, or else the newer.
[[nodiscard]] std::optional<StoreGauges> latest_connections(NodeId id, const Readings& readings,
                                                            ObserverTime now);

/// Returns how many more bytes a store takes before the allocator calls it full, or 0 if it is.
[[nodiscard]] double room_on(const sources::StoreSpace& space);

/// Tracks the ranges that have fewer replicas than their zone configuration wants. Descriptors list
/// only existing replicas; only the gauge `ranges_underreplicated` knows the wanted ones.
struct WantedReplicas {
  std::int64_t underreplicated = 0;  ///< The gauges' count if above `computed`; otherwise 0.
  std::optional<std::set<NodeId>> not_live;
  std::int64_t computed = 0;
  /// When a change of `not_live` or `computed` last made the gauges outdated.
  ObserverTime changed_at = ObserverTime::min();
};

/// Returns `wanted`, updated for one run. `computed` counts the ranges with a voter that is down.
/// Gauges from before a node came or went are ignored, and the earlier count stays. Pure.
[[nodiscard]] WantedReplicas follow_wanted_replicas(WantedReplicas wanted, std::int64_t computed,
                                                    const std::vector<NodeView>& nodes,
                                                    const Readings& readings, ObserverTime now);

}  // namespace faultline::observe
