#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace faultline::sim::cluster {

/// The releases that can be simulated, oldest first.
enum class Release : std::uint8_t { v22_1, v22_2, v23_1, v24_3, v25_2, v25_4, v26_1 };

/// The differences between releases, with their sources. 22.1 was recorded from a running server.
/// The others follow release notes, source code and documentation.
struct Profile {
  Release release = Release::v22_1;
  const char* name;            ///< As in --profile: "23.1".
  const char* build_tag;       ///< "v23.1.14".
  const char* server_version;  ///< The cluster version: gossip_nodes.server_version.
  const char* go_version;
  double liveness_ttl_s;  ///< Of liveness records and time-based leases.
  double heartbeat_s;     ///< How often a node renews its liveness record.
  double election_s;      ///< Raft's election timeout.
  double store_info_ttl_s;
  double store_dead_s_min;  ///< The minimum of server.time_until_store_dead.

  [[nodiscard]] bool since(Release first) const { return release >= first; }

  /// gossip_nodes.is_live follows the liveness record (#89613, backported to 22.2). Before, it
  /// follows the 2 s gossip-clients key.
  [[nodiscard]] bool is_live_by_liveness() const { return since(Release::v22_2); }
  /// Empty since #89613 and its backport #94074.
  [[nodiscard]] bool has_gossip_network() const { return !since(Release::v22_2); }
  /// GRANT SYSTEM ... came with 22.2.
  [[nodiscard]] bool has_system_privileges() const { return since(Release::v22_2); }
  /// VIEWCLUSTERMETADATA opens gossip_*, kv_* and node_metrics (23.1.12, 23.2: #111131).
  [[nodiscard]] bool metadata_by_privilege() const { return since(Release::v23_1); }
  /// VIEWSYSTEMTABLE opens the tables of database system (23.1.11: #109474).
  [[nodiscard]] bool system_tables_by_privilege() const { return since(Release::v23_1); }
  /// VIEWACTIVITY* opens ranges_no_leases (#98535).
  [[nodiscard]] bool ranges_by_activity() const { return since(Release::v23_1); }
  /// node_id on every series (#99235).
  [[nodiscard]] bool labels_node() const { return since(Release::v23_1); }
  /// ranges_no_leases without table_id ... index_name (#102961).
  [[nodiscard]] bool ranges_without_names() const { return since(Release::v24_3); }
  /// sql.show_ranges_deprecated_behavior.enabled chooses (#93644): 23.1 alone.
  [[nodiscard]] bool ranges_names_by_setting() const { return release == Release::v23_1; }
  /// The view's replica columns are INT2VECTOR until #96287.
  [[nodiscard]] bool ranges_int2vector() const { return release == Release::v22_2; }
  /// crdb_internal.ranges gives an error per range instead of failing (#131232).
  [[nodiscard]] bool ranges_with_errors() const { return since(Release::v25_2); }
  /// rpc.heartbeats.initializing and .failed. 23.1 drops a connection that fails (#88625), and only
  /// 23.2 keeps it again, with new gauges (#99191).
  [[nodiscard]] bool rpc_failed_heartbeat_gauges() const { return !since(Release::v23_1); }
  /// rpc.connection.* instead of rpc.heartbeats.*.
  [[nodiscard]] bool rpc_connection_gauges() const { return since(Release::v24_3); }
  /// Another replica forwards a request to a leaseholder that its sender cannot reach
  /// (kv.dist_sender.proxy.enabled, from 24.1 on: #117340).
  [[nodiscard]] bool forwards_requests() const { return since(Release::v24_3); }
  /// Users other than root need a descriptor's lease. It lasts five minutes, and is renewed in the
  /// last one. From 24.1 on it ends with the node's SQL liveness: 40 s, renewed every 5 s.
  [[nodiscard]] double users_known_s() const { return since(Release::v24_3) ? 40 : 300; }
  [[nodiscard]] double users_renewal_margin_s() const { return since(Release::v24_3) ? 35 : 60; }
  /// Leases depend on store liveness between the replicas, not on the liveness range.
  [[nodiscard]] bool leader_leases() const { return since(Release::v25_2); }
  /// allow_unsafe_internals exists (#151362), and is off by default (#158085).
  [[nodiscard]] bool has_unsafe_internals() const { return since(Release::v25_4); }
  [[nodiscard]] bool unsafe_internals_off() const { return since(Release::v26_1); }
  /// The circuit breaker trips after 1m0s. It is off by default in the recorded server.
  [[nodiscard]] bool circuit_breakers() const { return since(Release::v22_2); }
  /// Neighbouring tables with the same zone configuration share a range (23.2: #98820).
  [[nodiscard]] bool shares_ranges() const { return since(Release::v24_3); }
  /// A node is suspect after a drain too, not only after a failure (#97532).
  [[nodiscard]] bool suspects_drained_nodes() const { return since(Release::v23_1); }

  /// For version() and crdb_version. Names the release and crdbsim.
  [[nodiscard]] std::string version_text() const;
  /// "v23.1.14-crdbsim".
  [[nodiscard]] std::string tag_text() const;
};

/// The release that is simulated unless another is named.
constexpr Release kDefaultRelease = Release::v25_4;

/// Returns whether CRDBSIM_AS_REAL=1 is set, which only tools/testing/rehearse does. The simulator
/// then hides its name, refuses what a real server lacks, and has no kindness left.
[[nodiscard]] bool poses_as_real();

[[nodiscard]] const std::vector<Profile>& profiles();
[[nodiscard]] const Profile& profile(Release release);
/// By name, "23.1" or "v23.1"; null if unknown.
[[nodiscard]] const Profile* find_profile(std::string_view name);
/// "22.1, 22.2, ...", for messages.
[[nodiscard]] std::string profile_names();

}  // namespace faultline::sim::cluster
