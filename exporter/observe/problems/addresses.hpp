#pragma once

#include <optional>

#include "exporter/observe/nodes/nodes.hpp"

namespace faultline::observe {

/// Returns what is wrong with the addresses that Faultline was given, if that may be the trouble
/// and not the cluster: none leads to a known node, the only way in is a load balancer that has
/// failed, or all belong to nodes that have left, so that a restart would find no cluster. Pure.
[[nodiscard]] std::optional<Problem> problem_of_addresses(const Directory& directory,
                                                          const Seeds& seeds, const Nodes& nodes);

}  // namespace faultline::observe
