#include "cli/proxy/dialect_watch.hpp"

#include <algorithm>

#include "common/base/printable.hpp"
#include "common/base/text.hpp"
#include "common/pgwire/messages.hpp"

namespace faultline::cli::proxy {

namespace {

/// These parts of an error message name something that only CockroachDB has. The first list has
/// what tells a client which server it talks to.
constexpr std::string_view kOwnCatalogs = "crdb_|\"system.|configuration parameter";
constexpr std::string_view kOwnObjects =
    "type \"string|type \"bytes|type \"blob|type \"int64|\"rowid\"|unique_rowid(|gen_random_ulid(|"
    "uuid_v4(|ulid_to_uuid(|uuid_to_ulid(|cluster_logical_timestamp(|follower_read_timestamp(|"
    "with_max_staleness(|with_min_timestamp(|gateway_region(|_primary_region(|hlc_to_timestamp(|"
    "function experimental_|function fnv| crc32ieee(| ifnull(| iferror(| if(|parameter \"ttl|"
    "\"schema_locked\"|\"exclude_data_from_backup\"|\"bucket_count\"|\"sql_stats_|near \"@\"";

/// These words of a statement are syntax that only CockroachDB has. A caret is the beginning of the
/// statement, and a star stands for any words.
constexpr std::string_view kOwnSyntax =
    "^ show |^ use |^ import into |^ export into |^ backup |^ restore |^ cancel |^ pause |^ resume "
    "|"
    " upsert into | as of system time | cluster setting | from show | priority low | priority high "
    "|"
    " priority normal | returning nothing | configure zone | split at | unsplit | scatter |"
    " experimental_relocate | relocate lease | changefeed | create schedule | inverted index |"
    " vector index | storing | not visible | alter primary key | locality global | locality "
    "regional |"
    " primary region | add region | survive | create database if not exists | lookup join |"
    " inner hash join | inner merge join | explain distsql | explain opt | create type if not "
    "exists |"
    "^ create user if not exists |^ create role if not exists |^ drop database * cascade |"
    "^ create table * index |^ create table * family |^ create * using hash |^ delete * limit |"
    "^ update * limit |^ create statistics * from ";

bool has_any_part(std::string_view text, std::string_view list) {
  return std::ranges::any_of(split(list, '|'), [&](std::string_view entry) {
    const auto parts = split(entry, '*');
    return std::ranges::all_of(parts, [&](std::string_view part) { return text.contains(part); });
  });
}

/// Reads the words of a statement, and not its values and comments.
bool has_own_syntax(const pg::Statement& statement) {
  const pg::GeneratedNames none;
  std::string words = "^ ";
  for (const auto& one : pg::read_statements(statement.text, 0, &none)) {
    for (const auto& name : one.names) words += name + " ";
  }
  return has_any_part(words, kOwnSyntax) || statement.text.contains(":::");
}

std::string refusal_of(std::string_view message) {
  return "it refused a statement of the command (" + printable(message) + ")";
}

}  // namespace

void DialectWatch::observe(const pg::Report& report) {
  const pg::Statement& statement = *report.statement;
  const auto& label = statement.label;
  const auto code = pg::error_field(report.error, 'C');
  if (code == "25P02") return;  // The statement only follows an earlier error of its transaction.
  const bool is_work = statement.reads_table || statement.writes >= pg::Statement::Writes::maybe;
  if (ends_with_question_ && is_work && label != "DROP" && !label.starts_with("DELETE") &&
      !label.starts_with("TRUNCATE"))
    ends_with_question_ = false;
  if (report.result == pg::Report::Result::succeeded) {
    if (!is_work && label.starts_with("SELECT") &&
        has_any_part(lower(statement.text), " version()|.version()|(version()"))
      note("the command stopped after it had asked for the server's version", true);
    return;
  }
  // Only errors about syntax, unknown names and unknown options depend on the dialect.
  if (code.empty() ||
      !std::string_view{"42601 42703 42704 42883 42P01 3F000 22023 0A000"}.contains(code))
    return;
  const auto message = pg::error_field(report.error, 'M');
  const bool is_setting = label == "SET" || label == "SHOW" || label == "RESET";
  // A syntax error stops a Query before its first statement, wherever the error is. PostgreSQL
  // takes the name of an index inside CREATE TABLE for an unknown type.
  const auto& all = report.request->statements;
  const bool is_own_syntax = code == "42601" ? all && std::ranges::any_of(*all, has_own_syntax)
                                             : code == "42704" && has_own_syntax(statement);
  if ((is_setting && code == "42704") || has_any_part(lower(message), kOwnCatalogs)) {
    note(refusal_of(message), true);
  } else if (is_own_syntax || has_any_part(lower(message), kOwnObjects)) {
    note(refusal_of(message), false);
  }
}

void DialectWatch::observe_failed_login(std::string_view sqlstate, std::string_view message) {
  if (sqlstate == "42704")
    note("it refused a session setting of the command (" + std::string{message} + ")", true);
}

void DialectWatch::note(std::string sign, bool is_question) {
  const std::lock_guard lock(mutex_);
  if (is_question) ends_with_question_ = true;
  if (is_question || refused_work_.empty()) (is_question ? question_ : refused_work_).swap(sign);
}

void DialectWatch::clear() {
  const std::lock_guard lock(mutex_);
  ends_with_question_ = false;
  refused_work_.clear();
}

std::string DialectWatch::explain_failure(bool was_hit) const {
  const std::lock_guard lock(mutex_);
  if (refused_work_.empty() && (was_hit || !ends_with_question_)) return {};
  return "this server is not CockroachDB, and " +
         (refused_work_.empty() ? question_ : refused_work_) +
         ". The command probably needs CockroachDB. Run it there, or replace an adapter such as "
         "django-cockroachdb with the one for PostgreSQL";
}

}  // namespace faultline::cli::proxy
