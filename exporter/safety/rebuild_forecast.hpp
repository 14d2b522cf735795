#pragma once

#include "common/cluster/impact.hpp"
#include "exporter/observe/basis/impact_basis.hpp"

namespace faultline::questions {

/// Adds what would become of the replicas of `impact.nodes` if those nodes stayed down. It counts
/// only if the rest of `impact` is valid. It changes neither the answer nor its conditions. Pure.
[[nodiscard]] Impact with_rebuild_forecast(Impact impact, const observe::ImpactBasis& basis);

}  // namespace faultline::questions
