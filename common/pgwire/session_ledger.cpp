#include "common/pgwire/session_ledger.hpp"

#include <utility>

#include "common/pgwire/row_counter.hpp"

namespace faultline::pg {

namespace {

bool keeps_log(const ClientFault* fault) { return fault != nullptr && fault->order.keeps_log; }

}  // namespace

void SessionLedger::add(const Report& report, ClientFault* fault) {
  const Statement& statement = *report.statement;
  if (statement.role == Statement::Role::commits_prepared) open_ = std::exchange(prepared_, {});
  if (statement.count == Statement::Count::asked) {
    uncounted_ = {.statement = statement,
                  .bound = report.request->bound,
                  .has_written = report.has_written,
                  .yield = report.yield};
    return;
  }
  if (report.end != Report::End::prepared) count_write(statement, report.has_written, fault);
  open().add(statement, report.request->bound, fault, report.has_written, report.yield);
}

void SessionLedger::add_count(std::optional<bool> has_changed_rows, ClientFault* fault) {
  if (!uncounted_) return;
  auto [statement, bound, has_written, yield] = std::move(*uncounted_);
  uncounted_.reset();
  has_written |= has_changed_rows.value_or(false);
  if (has_written || !has_changed_rows.has_value())
    count_write(statement, has_written, fault);
  else
    statement = without_write(std::move(statement));
  open().add(statement, bound, fault, has_written, yield);
}

void SessionLedger::add_unanswered(const Statement& statement, ClientFault* fault) {
  if (keeps_log(fault)) open_.account.add(statement, statement.may_write(), false);
}

void SessionLedger::count_write(const Statement& statement, bool has_written, ClientFault* fault) {
  if (!keeps_log(fault)) return;
  open_.account.add(statement, has_written, open().seen.has_room_for(statement));
}

void SessionLedger::prepare(ClientFault* fault) {
  // Another session may commit the earlier one, or nobody.
  if (keeps_log(fault))
    fault->note_writes(prepared(), prepared_.account.close(WriteGroup::not_understood));
  prepared_ = std::exchange(open_, {});
}

void SessionLedger::end(bool is_committed, ClientFault* fault) {
  if (keeps_log(fault)) {
    const auto group = is_committed ? WriteGroup::committed : WriteGroup::rolled_back;
    fault->note_writes(open(), open_.account.close(group));
    fault->note_end(open(), is_committed);
  }
  open_ = {};
}

void SessionLedger::close_accounts(WriteGroup group, ClientFault* fault) {
  add_count({}, fault);
  if (!keeps_log(fault)) return;
  fault->note_writes(open(), open_.account.close(group));
  fault->note_writes(prepared(), prepared_.account.close(WriteGroup::not_understood));
}

}  // namespace faultline::pg
