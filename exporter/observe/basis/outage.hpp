#pragma once

#include <string>
#include <vector>

#include "common/cluster/snapshot.hpp"
#include "exporter/observe/basis/impact_basis.hpp"

namespace faultline::observe {

/// Returns the tables and system functions that the ranges without quorum belong to, and also the
/// `silent` tables, whose names are sorted. Pure.
[[nodiscard]] Outage outage_of(const ClusterSnapshot& snapshot, const ImpactBasis& basis,
                               const std::vector<std::string>& silent = {});

/// Predicts how many ranges are still affected as each open fault ends as planned. Pure.
[[nodiscard]] std::vector<Outlook> outlook_of(const ClusterSnapshot& snapshot,
                                              const ImpactBasis& basis);

}  // namespace faultline::observe
