#pragma once

#include <vector>

#include "common/cluster/snapshot.hpp"
#include "exporter/observe/impact_basis.hpp"

namespace faultline::observe {

/// What the ranges without quorum belong to. Pure.
[[nodiscard]] Outage outage_of(const ClusterSnapshot& snapshot, const ImpactBasis& basis);

/// What the planned ends of the open faults will do for the ranges. Pure.
[[nodiscard]] std::vector<Outlook> outlook_of(const ClusterSnapshot& snapshot,
                                              const ImpactBasis& basis);

}  // namespace faultline::observe
