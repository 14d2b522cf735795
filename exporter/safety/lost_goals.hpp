#pragma once

#include <vector>

#include "exporter/observe/healing/places.hpp"
#include "exporter/safety/finding.hpp"

namespace faultline::questions {

/// Says which databases survive the loss of any zone or region today, and cannot once the nodes
/// that leave in `places` are gone. `basis` must have range descriptors. Pure.
[[nodiscard]] std::vector<Finding> lost_goals(const observe::ImpactBasis& basis,
                                              const observe::ReplicaPlaces& places);

}  // namespace faultline::questions
