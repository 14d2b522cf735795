#pragma once

#include <functional>
#include <optional>
#include <vector>

#include "cli/program/guide.hpp"
#include "common/cluster/snapshot.hpp"

namespace faultline::cli {

/// Returns the names that an argument or a flag of `command` takes, for completion: kinds of fault,
/// scenarios, nodes, localities or ids. `read_state` is called only if the cluster is needed.
[[nodiscard]] std::vector<Candidate> known_names(
    const CLI::App& command, const CLI::Option& option,
    const std::function<std::optional<ClusterSnapshot>()>& read_state);

}  // namespace faultline::cli
