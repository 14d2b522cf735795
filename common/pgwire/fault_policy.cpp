#include "common/pgwire/fault_policy.hpp"

#include <algorithm>

namespace faultline::pg {

Decision decide_by_policy(const SessionView& session, const Request& request) {
  const auto& order = session.fault.order;
  if (!order.hits_transactions()) return broken_connection(session, request);
  if (order.at_statement) return refused_statement(session, request);
  return order.committed ? lost_reply(session, request) : refused_commit(session, request);
}

std::size_t split_point(const SessionView& session, const Request& request, bool before_commit) {
  const ClientFault& fault = session.fault;
  const auto& all = *request.statements;
  auto end = std::ranges::find_if(all, &Statement::ends_transaction);
  if (!request.can_be_split || all.size() == 1 || end == all.end() || !fault.is_near(all.size()))
    return all.size();
  bool may_hit = false;
  for (auto next = all.begin(); next != all.end() && !may_hit;) {
    const auto first = next;
    next = std::ranges::find_if(first, all.end() - 1, &Statement::ends_transaction) + 1;
    const auto open = first == all.begin() ? session.open : OpenTransaction{};
    may_hit = fault.may_hit(open.with({first, next}, 0, &fault, true));
  }
  if (!may_hit) return all.size();
  const bool has_block =
      session.tracker.is_in_block() ||
      std::ranges::count(all.begin(), end, Statement::Role::begins, &Statement::role) > 0;
  if (end == all.begin() || !before_commit || !end->is_commit() || (end->keeps_block && !has_block))
    ++end;
  return static_cast<std::size_t>(end - all.begin());
}

}  // namespace faultline::pg
