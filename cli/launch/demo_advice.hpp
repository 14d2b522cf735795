#pragma once

#include <optional>
#include <string>

#include "common/cluster/ranges.hpp"

namespace faultline::cli::launch {

/// Returns the steps with which a user of the demo loses a quorum and gets it back. They name the
/// two nodes that share the most tables of the database `bank`, other than n1, to which psql
/// connects. Returns nothing until the replicas are spread over the regions. Pure.
[[nodiscard]] std::optional<std::string> demo_advice(const Ranges& ranges, int nodes_count,
                                                     const std::string& command);

}  // namespace faultline::cli::launch
