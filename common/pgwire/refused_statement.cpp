#include <algorithm>

#include "common/pgwire/fault_policy.hpp"

namespace faultline::pg {

/// Replaces a statement inside a transaction block with a rollback (`client.retry` with
/// at=statement). A statement outside a block is its own commit, and is refused as one.
Decision refused_statement(const SessionView& session, const Request& request) {
  ClientFault& fault = session.fault;
  auto decision = refused_commit(session, request);
  if (decision.action != Action::pass || request.type == 'S' || request.type == 'B' ||
      session.tracker.has_failed())
    return decision;
  const auto& wanted = fault.order.transaction;
  auto open = session.open;
  bool has_block = session.is_in_clients_block;
  for (std::size_t i = 0; i < std::min(decision.statements, request.statements->size()); ++i) {
    const Statement& one = (*request.statements)[i];
    has_block = one.leaves_in_block(has_block);
    const bool may_hit = has_block && one.is_ordinary() && fault.may_hit(open, &one, request.bound);
    const bool is_next =
        wanted ? has_block && one.shape == wanted->write : may_hit && fault.is_due();
    // The client must get the results before a statement that is hit.
    if (is_next && i > 0) return {.statements = i};
    if (is_next && session.tracker.awaits_reply()) return {Action::hold};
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
