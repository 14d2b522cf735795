#include "cli/proxy/dialect_watch.hpp"

#include <algorithm>

#include "common/base/printable.hpp"
#include "common/base/text.hpp"
#include "common/pgwire/messages.hpp"

namespace faultline::cli::proxy {

namespace {

/// These parts of an error message name something that only CockroachDB has. The first list has its
/// catalogs and settings, which tell a client which server it talks to.
constexpr std::string_view kOwnCatalogs =
    "crdb_|\"system.|parameter*experimental_|\"sql_safe_updates\"|\"vectorize\"|\"distsql\"|"
    "\"serial_normalization\"|\"default_int_size\"|\"autocommit_before_ddl\"|_follower_reads\"";
constexpr std::string_view kOwnObjects =
    "type \"string\"|type \"bytes\"|unique_rowid(|gen_random_ulid(|ulid_to_uuid(|uuid_to_ulid(|"
    "cluster_logical_timestamp(|follower_read_timestamp(|with_max_staleness(|with_min_timestamp(|"
    "gateway_region(|_primary_region(|hlc_to_timestamp(|function experimental_|parameter \"ttl|"
    "\"schema_locked\"|\"exclude_data_from_backup\"|\"bucket_count\"|\"sql_stats_";

/// These words of a statement are syntax that only CockroachDB has. A caret is the beginning of the
/// statement, and a star stands for any words.
constexpr std::string_view kOwnSyntax =
    "^ show ranges |^ show regions |^ show jobs |^ show zone |^ import into |^ export into |"
    "^ upsert into | as of system time | cluster setting | from show | priority low |"
    " priority high | returning nothing | configure zone | split at | changefeed |"
    " inverted index | storing | alter primary key | locality global | locality regional |"
    " primary region | add region | lookup join |^ create table * index |^ create table * family |"
    "^ show commit timestamp ";

bool has_any_part(std::string_view text, std::string_view list) {
  return std::ranges::any_of(split(list, '|'), [&](std::string_view entry) {
    const auto parts = split(entry, '*');
    return std::ranges::all_of(parts, [&](std::string_view part) { return text.contains(part); });
  });
}

/// Reads the words of a statement, and not its values and comments.
bool has_own_syntax(const pg::Statement& statement) {
  std::string words = "^ ";
  for (const auto& name : pg::names_in(statement.text)) words += name + " ";
  return has_any_part(words, kOwnSyntax);
}

}  // namespace

void DialectWatch::observe(const pg::Report& report) {
  const pg::Statement& statement = *report.statement;
  const auto& label = statement.label;
  const auto code = pg::error_field(report.error, 'C');
  const auto message = pg::error_field(report.error, 'M');
  const std::lock_guard lock(mutex_);
  // With 25P02, the statement only follows an earlier error of its transaction.
  if ((statement.reads_table || statement.writes >= pg::Statement::Writes::maybe) &&
      code != "25P02" && label != "DROP" && !label.starts_with("DELETE") &&
      !label.starts_with("TRUNCATE"))
    refused_question_.clear();
  // Only errors about syntax, unknown names and unknown options depend on the dialect.
  if (code.empty() ||
      !std::string_view{"42601 42703 42704 42883 42P01 3F000 22023 0A000"}.contains(code))
    return;
  // A syntax error stops a Query before its first statement, wherever the error is. PostgreSQL
  // takes the name of an index inside CREATE TABLE for an unknown type.
  const auto& all = report.request->statements;
  const bool is_own_syntax = code == "42601" ? all && std::ranges::any_of(*all, has_own_syntax)
                                             : code == "42704" && has_own_syntax(statement);
  if (has_any_part(lower(message), kOwnCatalogs))
    refused_question_ = message;
  else if (refused_work_.empty() && (is_own_syntax || has_any_part(lower(message), kOwnObjects)))
    refused_work_ = message;
}

void DialectWatch::observe_failed_login(std::string_view message) {
  const std::lock_guard lock(mutex_);
  if (has_any_part(lower(message), kOwnCatalogs)) refused_question_ = message;
}

void DialectWatch::clear() {
  const std::lock_guard lock(mutex_);
  refused_question_ = refused_work_ = "";
}

std::string DialectWatch::explain_failure() const {
  const std::lock_guard lock(mutex_);
  const auto& refused = refused_work_.empty() ? refused_question_ : refused_work_;
  if (refused.empty()) return {};
  return "this server has refused SQL that only CockroachDB knows (" + printable(refused) +
         "), so the command probably needs CockroachDB. Run it there, or replace an adapter such "
         "as django-cockroachdb with the one for PostgreSQL";
}

}  // namespace faultline::cli::proxy
