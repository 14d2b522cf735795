#pragma once

#include <map>
#include <string>
#include <vector>

#include "common/base/result.hpp"
#include "common/cluster/snapshot.hpp"
#include "exporter/sql/login.hpp"

namespace faultline::cli::workload {

/// Where the user's checks and commands find the cluster.
struct SqlAccess {
  std::vector<std::string> given = {};  ///< Addresses that the user named.
  std::vector<std::string> found = {};  ///< Those of the exporter's nodes.
  sql::Login login = {};
  std::vector<std::string> settings = {};  ///< Of the checks' sessions, as name=value.
  std::string database = "defaultdb";

  /// `arguments`: the exporter's, as --url=postgresql://root@n1:26257. Fails with `invalid`.
  [[nodiscard]] static Result<SqlAccess> create(const std::vector<std::string>& arguments,
                                                bool reads_variables);

  /// From the exporter's state.
  void find_nodes(const ClusterSnapshot& state);
  /// The given ones first.
  [[nodiscard]] std::vector<std::string> addresses() const;
  /// FAULTLINE_SQL_URL and its like.
  [[nodiscard]] std::map<std::string, std::string> variables() const;
  /// As they may stand in the output of a command.
  [[nodiscard]] std::vector<std::string> secrets() const;
};

}  // namespace faultline::cli::workload
