#pragma once

#include <optional>
#include <string>

#include "common/cluster/ranges.hpp"

namespace faultline::cli::launch {

/// The demo's steps that lose a quorum and get it back. They name the two nodes that the most
/// tables of the database bank need, other than n1, to which psql connects. Nothing while the
/// replicas are not yet where the demo wants them. Pure.
[[nodiscard]] std::optional<std::string> demo_advice(const Ranges& ranges, int nodes_count,
                                                     const std::string& command);

}  // namespace faultline::cli::launch
