#pragma once

#include <map>
#include <memory>
#include <set>
#include <string>

#include "exporter/observe/basis/impact_basis.hpp"

namespace faultline::observe {

/// Returns "bank and shop", or "a, b, c and 12 others".
[[nodiscard]] std::string few_names(const std::set<std::string>& names);

/// Compares the ranges with their zone configurations. `basis` must have both. Pure.
[[nodiscard]] ZoneDifferences compare_with_zones(const ImpactBasis& basis);

/// Caches `compare_with_zones`, which visits every table.
struct ComparedZones {
  std::weak_ptr<const sources::PlacementPart> placement;
  std::weak_ptr<const sources::ZonesPart> zones;
  std::map<NodeId, std::string> nodes;  ///< The localities of those that can hold replicas.
  std::int64_t members = 0;
  ZoneDifferences differences;
};

/// Returns `before` if nothing has changed, and no differences unless both were read. Pure.
[[nodiscard]] ComparedZones follow_zones(const ComparedZones& before, const ImpactBasis& basis);

}  // namespace faultline::observe
