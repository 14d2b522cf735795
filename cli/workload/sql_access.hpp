#pragma once

#include <map>
#include <string>
#include <vector>

#include "common/cluster/snapshot.hpp"
#include "exporter/sql/login.hpp"

namespace faultline::cli::workload {

/// Holds the addresses and the login with which the user's checks and commands reach the cluster.
struct SqlAccess {
  std::vector<std::string> given = {};  ///< Addresses that the user named.
  std::vector<std::string> found = {};  ///< Addresses of the nodes that the exporter knows.
  sql::Login login = {};
  std::vector<std::string> settings = {};  ///< Session settings for the checks, as name=value.
  std::string database = "defaultdb";
  /// COCKROACH_URL is set, and may name another cluster. `cockroach sql` would connect to that.
  bool overrules_url = false;

  /// Fills `found` from the exporter's state, with the nodes that are up first.
  void find_nodes(const ClusterSnapshot& state);
  /// Returns all addresses, starting with those that the user named.
  [[nodiscard]] std::vector<std::string> addresses() const;
  /// Returns the environment variables for commands, such as FAULTLINE_SQL_URL.
  [[nodiscard]] std::map<std::string, std::string> variables() const;
  /// Returns the passwords, plain and percent-encoded, as a command might print them.
  [[nodiscard]] std::vector<std::string> secrets() const;
};

}  // namespace faultline::cli::workload
