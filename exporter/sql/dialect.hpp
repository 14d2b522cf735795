#pragma once

#include <array>
#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "exporter/sql/sql_session.hpp"

namespace faultline::sql {

// All SQL that depends on the server's version or on what a user may see. What the sources ask
// otherwise is made of columns that v22.1 to v26.3 have in common. An empty version: not known.

/// A CockroachDB release; alphas and betas count as the release that they lead to.
struct ServerVersion {
  int major = 0;
  int minor = 0;
  int patch = 0;
  auto operator<=>(const ServerVersion&) const = default;
};

/// The newest release whose documentation Faultline was checked against.
inline constexpr ServerVersion kNewestKnown{26, 3, INT32_MAX};

/// Out of the session's crdb_version, as "CockroachDB CCL v23.1.14 (linux amd64, …)". Empty
/// for anything else: server_version is a made-up PostgreSQL version and no help. Pure.
[[nodiscard]] std::optional<ServerVersion> parse_server_version(std::string_view text);

/// The same out of a node's build tag, as "v23.1.14" or "v22.1.0-alpha.20220214". Pure.
[[nodiscard]] std::optional<ServerVersion> parse_build_tag(std::string_view tag);

/// A system privilege that the exporter's user needs.
struct Privilege {
  std::string_view name;
  std::string_view needed_for;
  std::string_view statement;  ///< Is refused without it.
};

inline constexpr Privilege kSeesNodes{"VIEWCLUSTERMETADATA",
                                      "which nodes are live, and their stores",
                                      "SELECT node_id FROM crdb_internal.gossip_liveness LIMIT 1"};
/// Any read of the descriptors scans them all, also with a LIMIT. This table is in the node's
/// memory and needs the same privilege.
inline constexpr Privilege kSeesRanges{
    "VIEWACTIVITYREDACTED", "where the ranges are: `can-i stop`, plans of faults, lost quorum",
    "SELECT node_id FROM crdb_internal.node_transaction_statistics LIMIT 1"};
inline constexpr Privilege kSeesSettings{
    "VIEWCLUSTERSETTING", "when the replicas of a dead node are replaced, if you changed that",
    "SELECT value FROM crdb_internal.cluster_settings WHERE variable = "
    "'server.time_until_store_dead'"};

/// All of them, from v23.2 on; `grant_for` knows what is optional.
inline constexpr std::array kPrivileges{kSeesNodes, kSeesRanges, kSeesSettings};

/// GRANT SYSTEM with all of them. It does no harm to a user who has some.
[[nodiscard]] std::string grant_all(const std::string& user);
/// The statements, one per line, that make a user for the exporter. docs/PRODUCTION.md has them for
/// the user faultline.
[[nodiscard]] std::string make_user(const std::string& user);

/// What the server answers where the session's user lacks a privilege; empty: it has all. Fails if
/// the server does not answer.
[[nodiscard]] Result<std::vector<std::string>> refusals(Session& session, const std::string& user,
                                                        Deadline deadline);

/// The database that the probe makes for itself; all else is only read.
inline constexpr std::string_view kProbeDatabase = "faultline_probe";
inline constexpr std::string_view kCounterTable = "counter";  ///< In the probe's database.

/// The statement that gives `user` what `statement` needs. `message`: what the server said to it.
[[nodiscard]] std::string grant_for(const std::string& statement, const std::string& message,
                                    const std::string& user,
                                    const std::optional<ServerVersion>& version);

/// The range descriptors where crdb_internal is closed, in the columns of
/// PlacementSource::kStatement. Empty: this version has no other way.
[[nodiscard]] std::optional<std::string> placement_without_internals(
    const std::optional<ServerVersion>& version);

/// The ids of one table's ranges, `limit` at most; before v23.1 also the store that has their
/// lease. Later releases tell that only WITH DETAILS, which asks the nodes for statistics of all
/// the table's ranges, whatever the limit. `table`: in quotes already.
[[nodiscard]] std::string ranges_of(const std::string& table, std::int64_t limit,
                                    const std::optional<ServerVersion>& version);

/// A name as SQL wants it.
[[nodiscard]] std::string identifier(const std::string& name);
/// A name that SQL takes for nothing else, whatever it says.
[[nodiscard]] std::string quoted_identifier(const std::string& name);

}  // namespace faultline::sql
