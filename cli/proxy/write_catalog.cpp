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
    UNION SELECT p.oid, proname, refobjid::text FROM pg_proc p
      JOIN pg_depend ON classid = 'pg_proc'::regclass AND objid = p.oid
    UNION SELECT c.oid, relname, refobjid::text FROM pg_class c JOIN pg_rewrite r
      ON ev_class = c.oid AND relkind = 'v'
      JOIN pg_depend ON classid = 'pg_rewrite'::regclass AND objid = r.oid
  ), found AS (
    SELECT id, name FROM uses WHERE used ~ '^dblink|^(pg_)?notify$'
    UNION SELECT uses.id, uses.name
      FROM found, unnest(ARRAY[found.id::text, lower(found.name)]) AS key, uses WHERE used = key
  ) SELECT name FROM found)";

constexpr std::string_view kCatalogTables =
    "SELECT string_agg(oid::text, ',') FROM pg_class WHERE oid < 16384 AND relkind = 'r'";

bool has_one_of(const std::vector<std::string>& words, const pg::Names& names) {
  return std::ranges::any_of(words, [&](const auto& word) { return names.contains(word); });
}

bool may_name_one_of(const pg::Statement& statement, const pg::Names& names) {
  return !names.empty() && (statement.text.size() >= pg::kTextKeptMax ||
                            has_one_of(pg::names_in(statement.text), names));
}

}  // namespace

pg::WriteKnowledge WriteCatalog::knowledge_for(Upstream& session) {
  const auto key = session.role_and_database();
  std::unique_lock lock(mutex_);
  if (const auto version = version_; readings_[key].version != version) {
    lock.unlock();
    auto reading = read(session);
    reading.version = version;
    lock.lock();
    readings_[key] = std::move(reading);
  }
  const bool can_say = readings_[key].can_say;
  const bool counts = can_say && !session.is_cockroachdb();
  pg::WriteKnowledge knowledge{
      .review = [this, can_say, counts](pg::Statement& one) { review(one, can_say, counts); },
      .catalog_tables = readings_[key].catalog_tables};
  if (counts)
    knowledge.review_before_run = [this, key](pg::Statement& one) { review_before_run(one, key); };
  return knowledge;
}

void WriteCatalog::outdate() {
  const std::lock_guard lock(mutex_);
  version_ += 1;
}

void WriteCatalog::review(pg::Statement& one, bool can_say, bool counts) {
  const std::lock_guard lock(mutex_);
  if (one.label == "CREATE" || one.label == "PREPARE") note_definition(one.text);
  // A cursor runs its query at FETCH. One WITH HOLD runs it in the commit, after all questions.
  const auto& names = counts && !one.is_held ? uncounted_ : writers_;
  const bool may_write = one.runs_code && (!can_say || may_name_one_of(one, names));
  if (may_write) one.writes = std::max(one.writes, pg::Statement::Writes::maybe);
  if (!counts) return;
  one.count = pg::Statement::Count::possible;
  if (may_write || one.label.starts_with("DECLARE")) one.runs_code = false;
  if (!may_define_code(one)) return;
  has_new_code_ = true;
  new_code_reads_query_text_ |= lower(one.text).contains("current_query");
}

void WriteCatalog::review_before_run(pg::Statement& one, const std::string& role_and_database) {
  using enum pg::Statement::Writes;
  if (!one.runs_code && one.writes != by_tag) return;
  const std::lock_guard lock(mutex_);
  const Reading& reading = readings_.at(role_and_database);
  const auto& code = reading.code;
  const bool may_run_code =
      has_new_code_ || reading.version != version_ || !code || code->may_run_in(one);
  // The tag of SELECT INTO, or of a query with a write in WITH, does not count what it has written.
  const bool hides_write = one.writes == maybe || one.writes == always;
  if (!may_run_code && !hides_write) {
    one.count = pg::Statement::Count::needless;
    one.runs_code = false;
    return;
  }
  one.reads_own_text = new_code_reads_query_text_ || names_query_text(one);
  if (!may_run_code || !code) return;
  one.reads_own_text |= code->reads_query_text();
  has_new_code_ |= code->may_define_more() && code->may_run_in(one);
}

WriteCatalog::Reading WriteCatalog::read(Upstream& session) {
  if (session.is_cockroachdb()) return {.can_say = read_writers(session)};
  const auto tables = session.ask(kCatalogTables);
  if (!tables || tables->empty() || !session.ask(pg::row_count_question(tables->front())))
    return {};
  if (!collect(session, kUncounted, uncounted_) || !read_writers(session)) return {};
  return {.can_say = true, .catalog_tables = tables->front(), .code = UserCode::read(session)};
}

bool WriteCatalog::read_writers(Upstream& session) {
  const bool counts = !session.is_cockroachdb();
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
