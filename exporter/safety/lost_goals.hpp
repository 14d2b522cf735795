#pragma once

#include <string>
#include <vector>

#include "exporter/observe/healing/places.hpp"

namespace faultline::questions {

/// Says which databases survive the loss of any zone or region today, and cannot once the nodes
/// that leave in `places` are gone. `basis` must have range descriptors. Pure.
[[nodiscard]] std::vector<std::string> lost_goals(const observe::ImpactBasis& basis,
                                                  const observe::ReplicaPlaces& places);

}  // namespace faultline::questions
