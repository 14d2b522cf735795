#pragma once

#include <chrono>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "cli/launch/supervisor.hpp"
#include "common/cluster/ranges.hpp"
#include "common/cluster/snapshot.hpp"

namespace faultline::cli::launch {

inline constexpr int kTwoRegionsNodesMax = 5;

/// The simulated nodes of the demo. They are counted from 1, and node n is crdb-n.
struct DemoCluster {
  std::string program;  ///< The path of crdbsim.
  std::string folder;
  std::string release;  ///< The CockroachDB release to simulate.
  int nodes_count = 0;
  int sql_port = 0;  ///< The first node's port; the other nodes use the next ports.
  int http_port = 0;
  /// The cluster's `server.time_until_store_dead`, which start() shortens if it is 0.
  std::chrono::seconds dead_after{0};

  [[nodiscard]] Child node(int number) const;
  /// Returns the contents of chaosd's --process.file. Pure.
  [[nodiscard]] std::string process_file() const;
  /// These two return the flags that tell the exporter and chaosd about the nodes.
  [[nodiscard]] std::vector<std::string> exporter_arguments() const;
  [[nodiscard]] std::vector<std::string> chaosd_arguments() const;
  /// Returns whether the exporter shows every node as live, reachable and running. Pure.
  [[nodiscard]] bool is_shown_in(const ClusterSnapshot& state) const;

  /// Starts a new cluster with the database `bank`. It calls `beside` to start the programs that
  /// need only the first node.
  [[nodiscard]] Status start(Supervisor& supervisor, const std::function<Status()>& beside);
};

/// Returns the --locality of a node. Up to five nodes are in two regions, of which eu has the
/// majority. More nodes are spread evenly over three regions. Pure.
[[nodiscard]] std::string demo_locality(int number, int nodes_count);

/// Returns the number of tables in the database `bank`.
[[nodiscard]] std::size_t bank_tables_count();

/// Returns the steps with which a user of the demo loses a quorum and gets it back. They name the
/// two nodes that share the most tables of the database `bank`, other than n1, to which psql
/// connects. Returns nothing until the replicas are spread over the regions. Pure.
[[nodiscard]] std::optional<std::string> demo_advice(const Ranges& ranges, int nodes_count,
                                                     const std::string& command);

}  // namespace faultline::cli::launch
