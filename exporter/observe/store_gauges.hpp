#pragma once

#include <chrono>
#include <optional>

#include "exporter/observe/readings.hpp"

namespace faultline::observe {

/// If the gauges cannot show whether a node has caught up, it is doubted for this long. That is
/// enough for three snapshots of a full range at the default rate, and the next gauge update.
inline constexpr std::chrono::minutes kCatchUpWithoutEvidence{1};

/// Holds the gauges of a node's stores. `values` points into the readings.
struct StoreGauges {
  const sources::NodeVars* values = nullptr;
  WallTime counted_after;  ///< The gauges may not reflect anything after this time.
  bool is_from_status = false;
  std::optional<WallTime> written_at = {};  ///< When the status was written, by the node's clock.
};

/// Returns the node's gauges: from the node itself if it can be reached, otherwise from the status
/// that it last wrote to the cluster. Returns nothing if neither is recent.
[[nodiscard]] std::optional<StoreGauges> gauges_of(NodeId id, const Readings& readings,
                                                   WallTime now);

}  // namespace faultline::observe
