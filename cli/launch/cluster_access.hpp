#pragma once

#include <string>
#include <vector>

#include "cli/launch/child.hpp"
#include "cli/launch/folders.hpp"
#include "common/cluster/snapshot.hpp"

namespace faultline::cli::launch {

// How the user's cluster gets from the flags of `faultline up` to the exporter. `arguments` are the
// exporter's, as --url=postgresql://root@n1:26257.

/// Fails with `invalid` if the exporter would refuse them, or if nothing names a cluster.
[[nodiscard]] Status check_cluster(const std::vector<std::string>& arguments,
                                   const Variables& variables);

/// Adds them to the exporter. An address with a password goes into a variable, which other users
/// cannot read. Pure.
void give_cluster(Child& exporter, const std::vector<std::string>& arguments);

/// Of the exporter's state: a line on the cluster, or on why it cannot be read. Empty while neither
/// is known. Pure.
[[nodiscard]] std::string first_sight(const ClusterSnapshot& state);

}  // namespace faultline::cli::launch
