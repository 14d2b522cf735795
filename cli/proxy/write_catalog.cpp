#include "cli/proxy/write_catalog.hpp"

#include <format>

#include "common/base/text.hpp"

namespace faultline::cli::proxy {

namespace {

/// Finds the user's functions and views that reach dblink or a notification, also through others.
/// A body in quotes shows what it uses only by its words. The ids below 16384 are the server's.
constexpr std::string_view kUncounted = R"(WITH RECURSIVE uses(id, name, used) AS (
    SELECT oid, proname, regexp_split_to_table(lower(prosrc), '[^[:alnum:]_]+')
      FROM pg_proc WHERE oid >= 16384 AND prorettype <> 'trigger'::regtype
    UNION SELECT p.oid, proname, refobjid::text FROM pg_proc p JOIN pg_depend ON objid = p.oid
    UNION SELECT c.oid, relname, refobjid::text FROM pg_class c JOIN pg_rewrite r
      ON ev_class = c.oid AND relkind = 'v' JOIN pg_depend ON objid = r.oid
  ), found AS (
    SELECT id, name FROM uses WHERE used ~ '^dblink|^(pg_)?notify$'
    UNION SELECT uses.id, uses.name
      FROM found, unnest(ARRAY[found.id::text, lower(found.name)]) AS key, uses WHERE used = key
  ) SELECT name FROM found)";

bool has_one_of(const std::vector<std::string>& words, const pg::Names& names) {
  return std::ranges::any_of(words, [&](const auto& word) { return names.contains(word); });
}

bool may_name_one_of(const pg::Statement& statement, const pg::Names& names) {
  return !names.empty() && (statement.text.size() >= pg::kTextKeptMax ||
                            has_one_of(pg::names_in(statement.text), names));
}

}  // namespace

pg::StatementReview WriteCatalog::review_for(Upstream& session, bool asks_again) {
  const auto key = session.role_and_database();
  std::unique_lock lock(mutex_);
  if (asks_again || !can_say_.contains(key)) {
    lock.unlock();
    const bool answer = ask(session);
    lock.lock();
    can_say_[key] = answer;
  }
  const bool can_say = can_say_[key];
  return [this, can_say, counts = can_say && !session.is_cockroachdb()](pg::Statement& one) {
    const std::lock_guard guard(mutex_);
    if (one.label == "CREATE" || one.label == "PREPARE") note_definition(one.text);
    // A cursor runs its query at FETCH. One WITH HOLD runs it in the commit, after all questions.
    const auto& names = counts && !one.is_held ? uncounted_ : writers_;
    const bool may_write = one.runs_code && (!can_say || may_name_one_of(one, names));
    if (may_write) one.writes = std::max(one.writes, pg::Statement::Writes::maybe);
    if (counts) one.count = pg::Statement::Count::possible;
    if (counts && (may_write || one.label.starts_with("DECLARE"))) one.runs_code = false;
  };
}

bool WriteCatalog::ask(Upstream& session) {
  const bool counts = !session.is_cockroachdb();
  if (counts && !(session.ask(pg::kRowCount) && collect(session, kUncounted, uncounted_)))
    return false;
  const auto collect_writers = [&](const char* prefix, const char* table, const char* condition) {
    const auto sql = std::format(
        "SELECT {0}name FROM pg_catalog.{1} JOIN pg_catalog.pg_namespace n ON n.oid = {0}namespace "
        "WHERE {2} AND nspname NOT IN ('pg_catalog', 'crdb_internal', 'information_schema', "
        "'pg_extension')",
        prefix, table, condition);
    return collect(session, sql, writers_);
  };
  // On PostgreSQL, a stable function may call a volatile one. Without either, no view can write.
  const auto functions = collect_writers("pro", "pg_proc", counts ? "true" : "provolatile = 'v'");
  return functions == 0U || (functions && collect_writers("rel", "pg_class", "relkind = 'v'"));
}

std::optional<std::size_t> WriteCatalog::collect(Upstream& session, std::string_view sql,
                                                 pg::Names& names) {
  const auto answer = session.ask(sql);
  if (!answer) return std::nullopt;
  const std::lock_guard lock(mutex_);
  for (const auto& name : *answer) names.insert(lower(name));
  return answer->size();
}

/// Keeps the name of what the command itself defines, if that may write.
void WriteCatalog::note_definition(std::string sql) {
  // The name is the last word before the parameters, the columns or AS.
  auto head = pg::names_in(split(sql, '(').front());
  head.erase(std::ranges::find(head, "as"), head.end());
  if (has_one_of(head, {"extension"}) && has_one_of(head, {"dblink"}))
    uncounted_.insert({"dblink", "dblink_exec", "dblink_send_query"});
  if (!has_one_of(head, {"function", "procedure", "view", "prepare"})) return;
  const bool is_volatile =
      has_one_of(head, {"function"}) && !has_one_of(pg::names_in(sql), {"stable", "immutable"});
  std::ranges::replace_if(
      sql, [](char quote) { return quote == '\'' || quote == '$'; }, ' ');
  const auto with_body = pg::names_in(sql);
  if (is_volatile || has_one_of(with_body, writers_)) writers_.insert(head.back());
  if (has_one_of(with_body, {"notify", "pg_notify"}) || has_one_of(with_body, uncounted_))
    uncounted_.insert(head.back());
}

}  // namespace faultline::cli::proxy
