#pragma once

#include <array>
#include <vector>

#include "common/api/exporter.hpp"
#include "common/cluster/advice.hpp"
#include "exporter/safety/impact.hpp"

namespace faultline::questions {

inline constexpr std::array kSurvivalLevels{SurvivalLevel::node, SurvivalLevel::zone,
                                            SurvivalLevel::region};

/// Returns the members' places at `level`, each with whether a locality names it.
[[nodiscard]] std::set<std::pair<std::string, bool>> places_of(const ImpactBasis& basis,
                                                               SurvivalLevel level);

/// Returns which losses each database survives, on top of the loss of the nodes that are not in
/// `up`. The list is sorted by name, and omits the probe's database. Needs descriptors.
[[nodiscard]] std::vector<DatabaseSurvival> survival_of(const ImpactBasis& basis,
                                                        const std::set<NodeId>& up);

/// Returns whether all databases survive a loss at `level`; `unknown` if there are no databases.
[[nodiscard]] YesNo all_survive(const std::vector<DatabaseSurvival>& databases,
                                SurvivalLevel level);

/// Answers whether the databases of `goal` survive the loss of a node, a zone or a region. Fails
/// with `invalid` for a database that the cluster does not have. `question` names no nodes. Pure.
[[nodiscard]] Result<Survival> survival(const ImpactBasis& basis, const ImpactQuestion& question,
                                        const api::SurvivalRequest& goal, WallTime now);

/// Says for the snapshots, and so for reports, which single losses the cluster would survive: a row
/// for each node, zone and region, or nothing unless every member is up.
[[nodiscard]] std::vector<PlaceLoss> forecast_losses(const ImpactBasis& basis);

/// Returns for a scrape what each database survives, or nothing if unknown. `basis` may be null.
[[nodiscard]] Survival survival_gauges(const ImpactBasis* basis, WallTime now);

}  // namespace faultline::questions
