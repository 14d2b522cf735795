#pragma once

#include <functional>
#include <string>
#include <vector>

#include "cli/launch/supervisor.hpp"
#include "common/cluster/snapshot.hpp"

namespace faultline::cli::launch {

inline constexpr int kTwoRegionsNodesMax = 5;

/// The simulated nodes of the demo. They are counted from 1, and node n is crdb-n.
struct DemoCluster {
  std::string program;  ///< crdbsim.
  std::string folder;
  std::string release;  ///< That it plays.
  int nodes_count = 0;
  int sql_port = 0;  ///< Of the first node; the others follow.
  int http_port = 0;

  [[nodiscard]] Child node(int number) const;
  /// For chaosd's --process.file. Pure.
  [[nodiscard]] std::string process_file() const;
  /// What the exporter and chaosd need to know of the nodes.
  [[nodiscard]] std::vector<std::string> exporter_arguments() const;
  [[nodiscard]] std::vector<std::string> chaosd_arguments() const;
  /// Whether the exporter's state has all of every node. Pure.
  [[nodiscard]] bool is_shown_in(const ClusterSnapshot& state) const;

  /// Starts a new cluster with the database bank. `beside` starts what needs only the first node.
  [[nodiscard]] Status start(Supervisor& supervisor, const std::function<Status()>& beside) const;
};

/// Up to five nodes are in two regions, of which eu has the majority; more are spread evenly over
/// three. Pure.
[[nodiscard]] std::string demo_locality(int number, int nodes_count);

/// How many tables the database bank has.
[[nodiscard]] std::size_t bank_tables_count();

}  // namespace faultline::cli::launch
