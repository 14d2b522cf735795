#pragma once

#include <optional>

#include "common/cluster/snapshot.hpp"
#include "exporter/sql/sql_session.hpp"

namespace faultline::sources {

/// Holds the cluster settings that Faultline uses. An empty one was not read, or does not exist.
struct ClusterSettings {
  /// The table is in the node's memory, whereas SHOW CLUSTER SETTING version needs a quorum. It
  /// also has the settings that SHOW ALL hides.
  static constexpr auto kStatement =
      "SELECT variable, value FROM crdb_internal.cluster_settings WHERE variable IN ("
      "'server.time_until_store_dead', 'server.time_after_store_suspect', 'version', "
      "'cluster.preserve_downgrade_option', 'cluster.auto_upgrade.enabled')";

  std::optional<milliseconds> time_until_store_dead;
  std::optional<milliseconds> time_after_store_suspect;
  UpgradeSettings upgrade;
};

/// Parses the rows of `kStatement`. A failure gives empty settings, as the privilege is optional.
[[nodiscard]] ClusterSettings parse_settings(const Result<sql::Rows>& rows);

}  // namespace faultline::sources
