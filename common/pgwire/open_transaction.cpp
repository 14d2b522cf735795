#include "common/pgwire/open_transaction.hpp"

#include <algorithm>

#include "common/pgwire/client_fault.hpp"

namespace faultline::pg {

void OpenTransaction::add(const Statement& statement, std::uint32_t bound, const ClientFault* fault,
                          bool has_written, Yield yield) {
  using enum Statement::Writes;
  constexpr std::size_t kSetUpMax = 32;
  if (statement.role == Statement::Role::begins && !seen.is_block) set_up.clear();
  if (statement.sets_up && seen.id.statements == 0 && set_up.size() < kSetUpMax &&
      !statement.text.empty() &&
      (!statement.sets_retry_savepoint || std::ranges::count(set_up, statement.text) == 0))
    set_up.push_back(statement.text);
  const bool surely_writes = has_written || statement.writes == always;
  if (!surely_writes && (statement.writes == by_tag || !statement.may_write()))
    yield = Yield::unchanged;
  has_hidden_write |= statement.awaits_count() && statement.writes < maybe;
  record(statement, bound, fault, has_written ? Yield::full : yield);
  if (fault != nullptr && fault->excludes(statement)) excluded_by = fault->id;
  const bool matches = fault != nullptr && fault->matches(statement);
  if (matches) matched_by = fault->id;
  const bool counts =
      surely_writes || (matches && (statement.writes == if_matched || statement.writes == maybe));
  if (counts && (matches || !write)) write = statement.label;
}

void OpenTransaction::record(const Statement& statement, std::uint32_t bound,
                             const ClientFault* fault, Yield yield) {
  if (statement.touches_data()) was_offered = false;
  if (statement.touches_data() && fault != nullptr && fault->order.keeps_log &&
      !statement.is_unread && seen.has_room_for(statement))
    seen.keep(seen.place_of(statement, bound));
  seen.add(statement, bound, yield);
}

OpenTransaction OpenTransaction::with(std::span<const Statement> statements, std::uint32_t bound,
                                      const ClientFault* fault, bool will_run) const {
  auto longer = *this;
  longer.is_forecast = will_run;
  // A statement by itself either writes and has its forecast id, or makes no commit that matters.
  // A procedure may commit, so it must get a block only if it is to be hit.
  const bool has_one_id =
      statements.size() == 1 && (seen.writes.empty() || statements.front().is_procedure());
  if (will_run && !has_one_id && std::ranges::any_of(statements, &Statement::awaits_count)) {
    longer.possible_last_writes = {seen.id.write};
    for (const Statement& one : statements) longer.possible_last_writes.push_back(one.shape);
  }
  for (const Statement& one : statements)
    longer.add(one, bound, fault, will_run && one.writes == Statement::Writes::by_tag);
  return longer;
}

}  // namespace faultline::pg
