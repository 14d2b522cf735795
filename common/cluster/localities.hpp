#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/cluster/snapshot.hpp"

namespace faultline {

// CockroachDB compares localities tier by tier, so all nodes need the same keys in the same order.
// Where they differ, two spellings may name one place.

/// Returns the keys of a locality: "region,zone" for "region=eu,zone=b".
[[nodiscard]] std::string tier_keys(std::string_view locality);

/// Returns the members whose keys are not those of most members, if there are any.
[[nodiscard]] std::optional<Problem> problem_of_localities(const std::vector<NodeView>& nodes);

/// Returns the members that `tiers` do not select, but which may be in that place under other keys.
[[nodiscard]] std::vector<NodeId> nodes_perhaps_in(const std::vector<NodeView>& nodes,
                                                   const std::vector<std::string>& tiers);

}  // namespace faultline
