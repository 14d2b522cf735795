#pragma once

#include <optional>
#include <string>
#include <vector>

#include <CLI/CLI.hpp>

#include "exporter/config/cluster_config.hpp"

namespace faultline::cli {

/// Says how a command reaches the cluster itself.
struct SqlSettings {
  exporter::ClusterConfig cluster;
  std::string named_by = {};  ///< The flag or variable that has the addresses; empty: none has.
  std::string database = {};  ///< The one in the URL.
  bool is_given = false;      ///< Some flag or variable is about the addresses or the login.
};

/// Holds --url and the exporter's --cockroach.* flags, with which a command reaches the cluster
/// itself. It outlives the commands to which it adds them.
class ClusterFlags {
 public:
  /// Adds the flags that name the cluster and the login, under that heading.
  void add_cluster_to(CLI::App& command, const std::string& heading);
  /// Adds those and the others with which a command reads the cluster in place of an exporter.
  void add_sources_to(CLI::App& command);
  /// Adds --target, which chooses among the clusters of an exporter.
  void add_target_to(CLI::App& command);
  /// Adds the exporter's --prometheus.* flags under that heading.
  void add_prometheus_to(CLI::App& command, const std::string& heading);

  /// Returns them as arguments for the exporter.
  [[nodiscard]] const std::vector<std::string>& given() const { return given_; }
  /// Returns whether a flag is about the cluster's addresses or the login.
  [[nodiscard]] bool names_cluster() const;
  /// Returns whether a flag says when a node has caught up.
  [[nodiscard]] bool has_catch_up_limit() const;
  [[nodiscard]] bool skips_exporter() const { return skips_exporter_; }
  /// Returns the value of --target, or an empty string.
  [[nodiscard]] const std::string& target() const { return target_; }
  /// Returns the value of --timeout, if it is given.
  [[nodiscard]] std::optional<milliseconds> timeout() const { return timeout_; }

  /// Reads the flags, the variables if asked to, and the secrets' files. Call it once, because a
  /// file may be a pipe. Fails with `invalid`.
  [[nodiscard]] Result<SqlSettings> read(bool with_variables) const;

  static constexpr milliseconds kUsualTimeout{10'000};

 private:
  void add_flag_to(CLI::App& command, const std::string& heading,
                   const exporter::ClusterFlag& flag);

  std::vector<std::string> given_;  ///< As --cockroach.sql=n1:26257.
  std::optional<milliseconds> timeout_;
  std::string target_;
  bool skips_exporter_ = false;
};

}  // namespace faultline::cli
