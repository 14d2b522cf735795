#include "exporter/sql/access.hpp"

#include <algorithm>
#include <string_view>

#include "common/base/text.hpp"

namespace faultline::sql {

namespace {

constexpr const char* kInVirtualCluster =
    "this is a virtual cluster, which does not show the nodes: use options=-ccluster=system in the "
    "URL; CockroachDB Cloud Basic and Standard have no system cluster for users";

/// The table that a statement is about, for people.
std::string table_of(const std::string& statement) {
  constexpr std::string_view kFromTable = " FROM TABLE ";  // Of a SHOW, within a SELECT.
  const auto table = statement.find(kFromTable);
  const auto from = statement.find(" FROM ");
  if (from == std::string::npos) return "what it asks for";
  const auto begin = table == std::string::npos ? from + 6 : table + kFromTable.size();
  const auto end = std::min(statement.find_first_of(" )]", begin), statement.size());
  return statement.substr(begin, end - begin);
}

/// What the statement does, for messages: "read crdb_internal.gossip_nodes".
std::string deed_of(const std::string& statement) {
  constexpr std::string_view kIfNotExists = "IF NOT EXISTS ";
  const auto name_after = [&](std::string_view words) {
    const auto begin = statement.find(words) + words.size();
    return statement.substr(begin, statement.find(' ', begin) - begin);
  };
  if (statement == kSeesRanges.statement) return "read the range descriptors";
  if (statement.starts_with("CREATE DATABASE")) {
    return "create the database " + name_after(kIfNotExists);
  }
  if (statement.starts_with("CREATE TABLE")) return "create the table " + name_after(kIfNotExists);
  if (statement.starts_with("ALTER TABLE")) return "split the table " + name_after("TABLE ");
  if (statement.starts_with("UPSERT")) return "write to " + name_after(" INTO ");
  if (statement.starts_with("DELETE")) return "delete from " + name_after(" FROM ");
  return "read " + table_of(statement);
}

Error refusal_in_our_words(const Refusal& refusal) {
  const auto message = first_line(refusal.message);
  if (refusal.sqlstate == "42501" && message.contains("is restricted")) {
    return {.code = ErrorCode::forbidden,
            .message =
                "crdb_internal and system are closed to this session, although it asks for "
                "allow_unsafe_internals=true: run ALTER ROLE " +
                identifier(refusal.user) +
                " SET allow_unsafe_internals = on, and on v26.2 and later look at the cluster "
                "setting sql.override.allow_unsafe_internals.enabled",
            .cause = ErrorCause::internals_closed};
  }
  // No documented grant allows a function of crdb_internal, so the server's own words stay.
  if (refusal.sqlstate == "42501" &&
      !refusal.statement.starts_with("SELECT crdb_internal.lease_holder(")) {
    return {ErrorCode::forbidden,
            "the user " + refusal.user + " may not " + deed_of(refusal.statement) + ": run " +
                grant_for(refusal.statement, message, refusal.user, refusal.version)};
  }
  if (message.contains("within a virtual cluster") || message.contains("in multi-tenancy mode")) {
    return {.code = ErrorCode::upstream,
            .message = kInVirtualCluster,
            .cause = ErrorCause::virtual_cluster};
  }
  if (is_throttled(message)) {
    return {ErrorCode::upstream,
            "the node has reached its maximum number of concurrently open transactions, because "
            "without a valid licence it allows 5 open transactions: run SET CLUSTER SETTING "
            "enterprise.license = 'KEY'"};
  }
  if (refusal.sqlstate == "57014") {
    return {ErrorCode::upstream, "57014: the cluster did not finish the statement within " +
                                     std::to_string(refusal.statement_timeout.count()) +
                                     " ms (statement_timeout)"};
  }
  constexpr std::size_t kShown = 240;  // A replica that is not available tells a long story.
  return {ErrorCode::upstream, refusal.sqlstate + ": " + message.substr(0, kShown)};
}

}  // namespace

std::string first_line(std::string_view words) {
  words = words.substr(0, words.find('\n'));
  for (const std::string_view prefix : {"ERROR:  ", "FATAL:  ", "ERROR: ", "FATAL: "}) {
    if (words.starts_with(prefix)) words.remove_prefix(prefix.size());
  }
  return std::string{words};
}

Error explain_refusal(const Refusal& refusal) {
  auto error = refusal_in_our_words(refusal);
  error.sqlstate = SqlState{refusal.sqlstate};
  return error;
}

std::optional<MissingGrant> grant_asked_in(const std::string& error) {
  constexpr std::string_view kRun = ": run GRANT ";
  constexpr std::string_view kTo = " TO ";
  const auto run = error.find(kRun);
  const auto to = error.rfind(kTo);
  if (run == std::string::npos || to == std::string::npos || to < run) return std::nullopt;
  const auto privilege = run + kRun.size();
  return MissingGrant{error.substr(0, run), error.substr(privilege, to - privilege),
                      error.substr(to + kTo.size())};
}

}  // namespace faultline::sql
