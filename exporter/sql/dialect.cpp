#include "exporter/sql/dialect.hpp"

#include <algorithm>
#include <cstdio>

#include "common/base/text.hpp"

namespace faultline::sql {

namespace {

constexpr ServerVersion kSystemPrivileges{22, 2, 0};  // GRANT SYSTEM is known.
constexpr ServerVersion kActivitySeesRanges{23, 1, 0};

/// VIEWCLUSTERMETADATA opens the tables of nodes instead of the admin role.
constexpr ServerVersion kMetadataPrivilege{23, 1, 12};
/// VIEWSYSTEMTABLE opens the tables of database system, of which no version grants a single one
/// (cockroachdb/cockroach#61410, #109474).
constexpr ServerVersion kSystemTablePrivilege{23, 1, 11};

constexpr std::string_view kRangesOfTable = "SHOW RANGES FROM TABLE ";

/// What opens SHOW RANGES of one table, which is less than what opens those of all.
std::optional<std::string> grant_of_table(const std::string& statement,
                                          const ServerVersion& version) {
  const auto begin = statement.find(kRangesOfTable);
  if (begin == std::string::npos) return std::nullopt;
  const auto at = begin + kRangesOfTable.size();
  const auto table = statement.substr(at, statement.rfind(']') - at);
  const char* const what = version >= kActivitySeesRanges ? "ZONECONFIG"
                           : version >= kSystemPrivileges ? "SELECT, ZONECONFIG"
                                                          : "SELECT";
  return std::string{"GRANT "} + what + " ON TABLE " + table;
}

/// What the probe lacks that wants to make its table, write to it or read it.
std::optional<std::string> grant_of_probe(const std::string& statement, const std::string& message,
                                          const std::string& user) {
  const std::string database{kProbeDatabase};
  if (!statement.contains(database)) return std::nullopt;
  if (statement.starts_with("CREATE DATABASE")) return "ALTER USER " + user + " CREATEDB";
  if (statement.starts_with("CREATE TABLE")) {
    // Which of the two it is depends on the version, and the server says it.
    const auto in =
        message.contains("on schema") ? "SCHEMA " + database + ".public" : "DATABASE " + database;
    return "GRANT CREATE ON " + in + " TO " + user;
  }
  // An UPSERT takes the first three.
  return "GRANT SELECT, INSERT, UPDATE, DELETE ON TABLE " + database + ".public.ledger TO " + user;
}

bool is_plain(const std::string& name) {
  return !name.empty() && (name.front() < '0' || name.front() > '9') &&
         std::all_of(name.begin(), name.end(), [](char c) {
           return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '_';
         });
}

}  // namespace

std::optional<ServerVersion> parse_server_version(std::string_view text) {
  const auto tag = text.find(" v");
  if (!text.starts_with("CockroachDB ") || tag == std::string_view::npos) return std::nullopt;
  return parse_build_tag(text.substr(tag + 1));
}

std::optional<ServerVersion> parse_build_tag(std::string_view tag) {
  ServerVersion found;
  const int parts =
      std::sscanf(std::string{tag}.c_str(), "v%d.%d.%d", &found.major, &found.minor, &found.patch);
  return parts == 3 ? std::optional{found} : std::nullopt;
}

std::string grant_all(const std::string& user) {
  std::string names;
  for (const auto& each : kPrivileges) add_item(names, ", ", each.name);
  return "GRANT SYSTEM " + names + " TO " + identifier(user) + ";";
}

std::string make_user(const std::string& user) {
  return "CREATE USER IF NOT EXISTS " + identifier(user) + ";\n" + grant_all(user);
}

Result<std::vector<std::string>> refusals(Session& session, const std::string& user,
                                          Deadline deadline) {
  std::vector<std::string> found;
  for (const auto& each : kPrivileges) {
    const auto rows = session.query(std::string{each.statement}, deadline);
    // With MODIFYSQLCLUSTERSETTING alone, the server hides our settings without an error.
    if (rows && rows->empty() && each.name == kSeesSettings.name) {
      found.push_back("the user " + user + " may not read the cluster settings: run GRANT SYSTEM " +
                      std::string{each.name} + " TO " + identifier(user));
    }
    if (rows) continue;
    if (rows.error().code != ErrorCode::forbidden) return rows.error();
    found.push_back(rows.error().message);
  }
  return found;
}

std::string grant_for(const std::string& statement, const std::string& message,
                      const std::string& user, const std::optional<ServerVersion>& version) {
  const auto to = " TO " + identifier(user);
  if (auto of_probe = grant_of_probe(statement, message, identifier(user))) return *of_probe;
  const bool ranges = statement == kSeesRanges.statement ||
                      statement.contains("ranges_no_leases") || statement.contains("RANGES");
  const bool settings =
      statement.contains("cluster_settings") || statement.contains("CLUSTER SETTING");
  if (version) {
    if (const auto of_table = grant_of_table(statement, *version)) return *of_table + to;
  }
  const auto known = version.value_or(ServerVersion{});
  if (statement.contains("system.")) {
    return (known >= kSystemTablePrivilege ? "GRANT SYSTEM VIEWSYSTEMTABLE" : "GRANT admin") + to;
  }
  const auto grant = [&](const Privilege& privilege) {
    return std::string{"GRANT SYSTEM "}.append(privilege.name) + to;
  };
  if (ranges && known >= kActivitySeesRanges) return grant(kSeesRanges);
  if (settings && known >= kSystemPrivileges) return grant(kSeesSettings);
  if (!ranges && !settings && known >= kMetadataPrivilege) return grant(kSeesNodes);
  return "GRANT admin" + to;
}

std::optional<std::string> placement_without_internals(
    const std::optional<ServerVersion>& version) {
  // 22.1 calls it a syntax error.
  if (!version || *version < ServerVersion{23, 1, 0}) return std::nullopt;
  return "SELECT range_id, array_to_string(voting_replicas, ',') AS voters, start_key,"
         " array_to_string(non_voting_replicas, ',') AS non_voters,"
         " array_to_string(learner_replicas, ',') AS learners, end_key"
         " FROM [SHOW CLUSTER RANGES]";
}

std::string ranges_of(const std::string& table, std::int64_t limit,
                      const std::optional<ServerVersion>& version) {
  const bool has_leases = version && *version < ServerVersion{23, 1, 0};
  return std::string{"SELECT range_id"} + (has_leases ? ", lease_holder" : "") + " FROM [" +
         std::string{kRangesOfTable} + table + "] LIMIT " + std::to_string(limit);
}

std::string identifier(const std::string& name) {
  return is_plain(name) ? name : quoted_identifier(name);
}

std::string quoted_identifier(const std::string& name) {
  std::string text = "\"";
  for (const char c : name) {
    if (c == '"') text += '"';
    text += c;
  }
  return text + "\"";
}

}  // namespace faultline::sql
