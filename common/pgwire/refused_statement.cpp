#include <algorithm>

#include "common/pgwire/fault_policy.hpp"

namespace faultline::pg {

namespace {

/// Returns whether a statement in a block is the one that the fault hits next, if it hits any.
bool is_next_target(const ClientFault& fault, const Statement& statement, bool may_hit) {
  if (fault.order.transaction) return statement.shape == fault.order.transaction->write;
  return may_hit && fault.is_due();
}

}  // namespace

/// Replaces a statement inside a transaction block with a rollback (`client.retry` with
/// at=statement). A statement outside a block is its own commit, and is refused as one.
Decision refused_statement(const SessionView& session, const Request& request) {
  ClientFault& fault = session.fault;
  auto decision = refused_commit(session, request);
  if (decision.action != Action::pass || session.tracker.has_failed()) return decision;
  if (request.type == 'S' || request.type == 'B') return decision;
  auto open = session.open;
  bool has_block = session.is_in_clients_block;
  for (std::size_t i = 0; i < std::min(decision.statements, request.statements->size()); ++i) {
    const Statement& one = (*request.statements)[i];
    has_block = one.leaves_in_block(has_block);
    const bool may_hit = has_block && one.is_ordinary() && fault.may_hit(open, &one, request.bound);
    const bool is_next = has_block && is_next_target(fault, one, may_hit);
    // The client must get the results before a statement that is hit.
    if (is_next && i > 0) return {.statements = i};
    if (is_next && session.tracker.awaits_reply()) return {.action = Action::hold};
    if (may_hit && fault.offer(one.label, is_next)) {
      open.record(one, request.bound, &fault);
      open.seen.is_cut_short = true;
      return {.action = Action::replace, .hit = std::move(open)};
    }
    open.add(one, request.bound, &fault, false);
    if (one.ends_transaction()) open = {};
  }
  return decision;
}

}  // namespace faultline::pg
