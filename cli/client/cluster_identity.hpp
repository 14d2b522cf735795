#pragma once

#include <optional>
#include <string>
#include <vector>

#include "common/client/chaos_client.hpp"
#include "common/cluster/snapshot.hpp"
#include "exporter/config/cluster_config.hpp"

namespace faultline::cli {

/// Says which cluster is behind one connection, as far as that can be seen.
struct ClusterIdentity {
  std::optional<std::string> id = {};
  /// Of its nodes, with and without their ports. A chaosd without an exporter knows only these.
  std::vector<std::string> addresses = {};
  std::string shown_address = {};  ///< One address by which a user knows the cluster.

  /// Returns "ID at ADDRESS".
  [[nodiscard]] std::string text() const;
};

/// Holds an identity with the connection that has it, in the words of an error: "COCKROACH_URL".
struct ConnectionIdentity {
  std::string connection;
  ClusterIdentity cluster;
};

/// Returns the identity of the cluster that an exporter or a command has read. Pure.
[[nodiscard]] ClusterIdentity identity_of(const ClusterSnapshot& state);
/// Asks chaosd whose nodes its targets are.
[[nodiscard]] Result<ClusterIdentity> read_identity(client::ChaosClient& chaosd);
/// Asks the first SQL address that responds. That needs no privilege, and no quorum.
[[nodiscard]] Result<ClusterIdentity> read_identity(const exporter::ClusterConfig& cluster,
                                                    net::AddressBook& book, milliseconds limit);

/// Fails with `invalid`, and names both clusters, if they are seen to differ: by their ids or,
/// where one has no id, because they share no address. Pure.
[[nodiscard]] Status check_not_different(const ConnectionIdentity& one,
                                         const ConnectionIdentity& other);

}  // namespace faultline::cli
