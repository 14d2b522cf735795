#pragma once

#include <vector>

#include "exporter/observe/healing/places.hpp"
#include "exporter/safety/impact.hpp"

namespace faultline::questions {

/// Says which databases survive the loss of any zone or region today, and cannot once the nodes
/// that leave in `places` are gone. `basis` must have range descriptors. Pure.
[[nodiscard]] std::vector<Fact> lost_goals(const observe::ImpactBasis& basis,
                                           const observe::ReplicaPlaces& places);

}  // namespace faultline::questions
