#pragma once

#include <map>
#include <memory>
#include <string>

#include "exporter/observe/basis/impact_basis.hpp"

namespace faultline::observe {

/// Holds by table id how many of the wanted replicas it has, and whether they meet the constraints.
using TableProgress = std::map<std::int64_t, std::pair<std::int64_t, bool>>;

/// Caches the comparison of the ranges with their zone configurations, which visits every table.
struct ComparedZones {
  std::weak_ptr<const sources::PlacementPart> placement;
  std::weak_ptr<const sources::ZonesPart> zones;
  std::map<NodeId, std::string> nodes;  ///< The localities of those that can hold replicas.
  std::int64_t members = 0;
  ZoneDifferences differences;
  std::shared_ptr<const TableProgress> best;  ///< The most since `zones` or `members` changed.
};

/// Returns `before` if nothing has changed, and no differences unless both were read. Pure.
[[nodiscard]] ComparedZones follow_zones(const ComparedZones& before, const ImpactBasis& basis);

}  // namespace faultline::observe
