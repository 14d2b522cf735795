#pragma once

#include <string>
#include <vector>

#include "cli/launch/child.hpp"
#include "common/cluster/snapshot.hpp"
#include "exporter/config/cluster_config.hpp"

namespace faultline::cli::launch {

// These functions pass the cluster flags of `faultline up` on to the exporter. `arguments` are
// flags of the exporter, such as --url=postgresql://root@n1:26257.

/// Prepares the secrets' files for the daemons, which read them at each start. A pipe is replaced
/// with a copy in memory, and a variable whose address a flag has overruled is unset. Call it
/// before any thread starts. Fails with `invalid` for wrong flags.
[[nodiscard]] Status keep_secret_files(std::vector<std::string>& arguments);

/// Reads the flags. Fails with `invalid` if the exporter would refuse them or no cluster is named.
[[nodiscard]] Result<exporter::ClusterConfig> check_cluster(
    const std::vector<std::string>& arguments);

/// Adds the flags to the exporter's command. An address with a password goes into an environment
/// variable instead, which other users cannot read. Pure.
void give_cluster(Child& exporter, const std::vector<std::string>& arguments);
/// Passes the address and the login of Prometheus among `arguments` on to a daemon.
void give_prometheus(Child& daemon, const std::vector<std::string>& arguments);

/// Returns a line that says how many nodes the exporter sees, or why it cannot read the cluster.
/// Returns "" while neither is known. Pure.
[[nodiscard]] std::string first_sight(const ClusterSnapshot& state);

}  // namespace faultline::cli::launch
