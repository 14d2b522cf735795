#include "common/pgwire/write_account.hpp"

#include <utility>

namespace faultline::pg {

namespace {

void move_writes(const WriteCounts& from, WriteGroup group, WriteCounts& to) {
  for (const auto& [one, count] : from)
    to[one.in(one.group == WriteGroup::committed ? group : one.group)] += count;
}

/// Returns whether a tag that counts no row means that the statement has written none. An INSERT
/// may have a trigger that puts its rows into another table.
bool trusts_empty_tag(const Statement& statement) {
  if (statement.writes != Statement::Writes::by_tag) return false;
  if (statement.count == Statement::Count::needless) return true;
  return statement.label.starts_with("UPDATE") || statement.label.starts_with("DELETE");
}

}  // namespace

void WriteAccount::add(const Statement& statement, bool has_written, bool is_recorded) {
  const auto& label = statement.label;
  if (statement.needs_block) follow_savepoint(statement);
  if (!has_written && (!statement.may_write() || trusts_empty_tag(statement))) return;
  const bool is_understood = is_recorded && !statement.is_unread;
  const CountedWrite write{
      .group = is_understood ? WriteGroup::committed : WriteGroup::not_understood,
      .shape = statement.is_unread ? 0 : statement.shape,
      .label = label.empty() ? "statements that it could not read" : label};
  auto& level = savepoints_.empty() ? outermost_ : savepoints_.back().second;
  level[write] += 1;
}

/// ROLLBACK TO ends its savepoint as RELEASE does, and then sets it again.
void WriteAccount::follow_savepoint(const Statement& statement) {
  const bool releases = statement.label == "RELEASE";
  if (statement.label != "SAVEPOINT") {
    auto at = savepoints_.size();
    while (at > 0 && savepoints_[at - 1].first != statement.savepoint) --at;
    const auto group = releases ? WriteGroup::committed : WriteGroup::rolled_back;
    // An unknown savepoint may be older than all writes.
    unwind(at > 0 ? at - 1 : 0, group);
    if (at == 0) move_writes(std::exchange(outermost_, {}), group, outermost_);
  }
  if (!releases) savepoints_.emplace_back(statement.savepoint, WriteCounts{});
}

void WriteAccount::unwind(std::size_t savepoints, WriteGroup group) {
  auto& before = savepoints == 0 ? outermost_ : savepoints_[savepoints - 1].second;
  for (; savepoints_.size() > savepoints; savepoints_.pop_back())
    move_writes(savepoints_.back().second, group, before);
}

WriteCounts WriteAccount::close(WriteGroup group) {
  unwind(0, group);
  WriteCounts all;
  move_writes(std::exchange(outermost_, {}), group, all);
  return all;
}

}  // namespace faultline::pg
