#pragma once

#include <cstdint>
#include <vector>

#include "common/cluster/ranges.hpp"
#include "exporter/observe/basis/impact_basis.hpp"
#include "exporter/sources/lease_watch.hpp"

namespace faultline::observe {

/// Above it there are only the sums by table.
inline constexpr std::int64_t kRangesListed = 2'000;

/// Where all ranges are, each judged as the headline judges it. Both may be null. Pure.
[[nodiscard]] Ranges list_ranges(const ImpactBasis* basis, const sources::RangeLeases* leases,
                                 WallTime now);

/// Those of `wanted` that can be asked for their leaseholder. Pure.
[[nodiscard]] sources::FollowedRanges followed_ranges(const sources::RangeIds& wanted,
                                                      const std::vector<RangeView>& listed,
                                                      const ClusterSnapshot& snapshot);

/// Whether `list_ranges` gives the same for both, but for the leases and for `doubt_of_all`.
[[nodiscard]] bool same_ranges(const ImpactBasis& a, const ImpactBasis& b);

/// A table's leases by node. `basis` says which node has which store, and may be null: nothing
/// observed yet. One store of an unknown node makes all of it unknown. Pure.
[[nodiscard]] TableLeases table_leases(
    const sources::TableName& table, const std::optional<sources::LeaseholderDesk::Answer>& answer,
    const ImpactBasis* basis);

}  // namespace faultline::observe
