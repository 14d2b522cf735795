#pragma once

#include <cstdint>
#include <string>

#include "common/cluster/names.hpp"

namespace faultline {

/// The unit of failure that a database may survive. Each level is contained in the next.
FAULTLINE_ENUM(SurvivalLevel, node, zone, region);

/// Returns how many replicas, nodes, zones or regions it takes to keep a majority without `lost`.
[[nodiscard]] constexpr std::int64_t needed_to_survive(std::int64_t lost) { return (2 * lost) + 1; }

/// Says, by the range descriptors, whether every range keeps its quorum if one place is lost.
struct PlaceLoss {
  SurvivalLevel level = SurvivalLevel::node;
  std::string name;  ///< Such as "n2", "eu-b" or "eu".
  bool survived = false;
  std::string effect;  ///< What would stop, as a sentence; may be empty.

  FAULTLINE_FIELDS(level, name, survived, effect);
};

}  // namespace faultline
