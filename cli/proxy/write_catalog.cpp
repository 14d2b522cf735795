#include "cli/proxy/write_catalog.hpp"

#include <format>

#include "common/base/text.hpp"

namespace faultline::cli::proxy {

pg::StatementReview WriteCatalog::review_for(Upstream& session, bool asks_again) {
  std::unique_lock lock(mutex_);
  if (asks_again || !can_say_.contains(session.role_and_database())) {
    lock.unlock();
    const bool answer = ask(session);
    lock.lock();
    can_say_[session.role_and_database()] = answer;
  }
  const bool can_say = can_say_[session.role_and_database()];
  if (can_say && !session.is_cockroachdb())
    return [](pg::Statement& one) { one.count = pg::Statement::Count::possible; };
  return [this, can_say](pg::Statement& one) {
    if ((one.runs_code || one.is_command) && (!can_say || names_writer(one)))
      one.writes = std::max(one.writes, pg::Statement::Writes::maybe);
  };
}

bool WriteCatalog::ask(Upstream& session) {
  if (!session.is_cockroachdb()) return session.ask(pg::kRowCount).has_value();
  for (const char* const objects :
       {"proname FROM pg_catalog.pg_proc JOIN pg_catalog.pg_namespace n ON n.oid = pronamespace "
        "WHERE provolatile = 'v'",
        "relname FROM pg_catalog.pg_class JOIN pg_catalog.pg_namespace n ON n.oid = relnamespace "
        "WHERE relkind = 'v'"}) {
    const auto names = session.ask(std::format(
        "SELECT {} AND nspname NOT IN ('pg_catalog', 'crdb_internal', 'information_schema', "
        "'pg_extension')",
        objects));
    // Without such a function, no view can write.
    if (!names || names->empty()) return names.has_value();
    const std::lock_guard lock(mutex_);
    for (const auto& name : *names) writers_.insert(lower(name));
  }
  return true;
}

/// Also keeps the name of a function or a view that the command creates, if that may write.
bool WriteCatalog::names_writer(const pg::Statement& statement) {
  const pg::GeneratedNames none;
  const auto read = pg::read_statements(statement.text, 0, &none);
  if (read.empty()) return true;
  const auto has = [&](const auto& word) {
    return std::ranges::contains(read.front().names, word);
  };
  const std::lock_guard lock(mutex_);
  const bool names_one = std::ranges::any_of(writers_, has);
  const bool is_volatile = has("function") && !has("stable") && !has("immutable");
  if (statement.label == "CREATE" && (is_volatile || (has("view") && names_one))) {
    // The name is the last word before the parameters, the columns or AS.
    for (const auto& head : pg::read_statements(split(statement.text, '(').front(), 0, &none))
      writers_.insert(*std::prev(std::ranges::find(head.names, "as")));
  }
  return names_one || (!writers_.empty() && statement.text.size() >= pg::kTextKeptMax);
}

}  // namespace faultline::cli::proxy
