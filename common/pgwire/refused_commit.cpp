#include <algorithm>

#include "common/pgwire/fault_policy.hpp"

namespace faultline::pg {

namespace {

Decision refuse(ClientFault& fault, const OpenTransaction& open) {
  return fault.offer_commit(open, true) ? Decision{.action = Action::replace, .hit = open}
                                        : Decision{};
}

/// A Sync commits what has run outside a block, except that schema changes may have committed.
Decision on_sync(const SessionView& session) {
  const auto& [fault, tracker, open, prepared, is_in_clients_block] = session;
  if (tracker.is_in_block() || tracker.state() == SessionState::copying) return {};
  if (tracker.awaits_reply()) return {.action = Action::hold};
  const bool has_only_commands =
      !open.write && std::ranges::all_of(open.seen.writes, &Transaction::Write::is_command);
  return tracker.has_failed() || has_only_commands ? Decision{} : refuse(fault, open);
}

/// A Query or a procedure that would commit by itself runs in a block of Faultline's. CockroachDB
/// would commit that block before a schema change, so a schema change that is hit is never sent.
Decision on_statements(const SessionView& session, const Request& request, std::size_t count) {
  const auto& [fault, tracker, open, prepared, is_in_clients_block] = session;
  const auto all = std::span{*request.statements}.first(count);
  const Statement& first = request.next();
  const bool is_implicit =
      !tracker.is_in_block() && std::ranges::all_of(all, &Statement::is_ordinary);
  const bool is_lone_command =
      is_implicit && open.seen.writes.empty() && std::ranges::any_of(all, &Statement::is_command);
  const bool commits_by_itself = is_implicit && (request.ends_cycle() || first.is_procedure()) &&
                                 std::ranges::none_of(all, &Statement::needs_block);
  // The results before this request decide whether its transaction may be hit.
  if (tracker.awaits_reply() && (!first.is_ordinary() || is_lone_command || commits_by_itself))
    return {.action = Action::hold};
  if (!is_lone_command && !first.is_commit()) {
    return {.needs_block =
                commits_by_itself && fault.may_hit(open.with(all, request.bound, &fault, true))};
  }
  if (request.type == 'B' || tracker.has_failed()) return {};
  const auto& ending = first.role == Statement::Role::commits_prepared ? prepared : open;
  return refuse(fault,
                ending.with(is_lone_command ? all : all.first(1), request.bound, &fault, false));
}

}  // namespace

/// Replaces a commit with a rollback (`client.retry`, and `client.ambiguous` with committed=false).
Decision refused_commit(const SessionView& session, const Request& request) {
  if (session.tracker.state() == SessionState::skipping) return {};
  const bool is_due = session.fault.is_due() && !session.fault.order.targets_one_statement();
  if (request.type == 'S') return is_due ? on_sync(session) : Decision{};
  const auto count = split_point(session, request, is_due);
  auto decision = is_due ? on_statements(session, request, count) : Decision{};
  decision.statements = count;
  return decision;
}

}  // namespace faultline::pg
