#pragma once

#include <chrono>
#include <optional>

#include "exporter/observe/readings.hpp"

namespace faultline::observe {

/// Where the gauges cannot tell, a doubt lasts for so long. That is enough for three snapshots of a
/// full range at the default rate, and the next count.
inline constexpr std::chrono::minutes kCatchUpWithoutEvidence{1};

/// The gauges of a node's stores. `values` points into the readings.
struct StoreGauges {
  const sources::NodeVars* values = nullptr;
  WallTime counted_after;  ///< They may know nothing of what happened since.
  bool is_from_status = false;
  std::optional<WallTime> written_at = {};  ///< Of a status, by the node's own clock.
};

/// From the node itself if it can be reached, otherwise from the status that it last wrote to the
/// cluster. Empty: neither is recent.
[[nodiscard]] std::optional<StoreGauges> gauges_of(NodeId id, const Readings& readings,
                                                   WallTime now);

}  // namespace faultline::observe
