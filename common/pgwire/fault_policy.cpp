#include "common/pgwire/fault_policy.hpp"

#include <algorithm>

#include "common/pgwire/client_fault.hpp"

namespace faultline::pg {

Action FaultPolicy::offer_commit(const OpenTransaction& open, bool can_be_hit) {
  const bool is_hit = fault_.may_hit(open) &&
                      fault_.offer(open.write ? *open.write : open.seen.label(), can_be_hit);
  return is_hit ? Action::replace : Action::pass;
}

std::size_t FaultPolicy::split_point(const SessionView& session, const Request& request,
                                     bool before_commit) const {
  const auto& all = *request.statements;
  auto end = std::ranges::find_if(all, &Statement::ends_transaction);
  if (!request.can_be_split || all.size() == 1 || end == all.end() || !fault_.is_near(all.size()))
    return all.size();
  bool may_hit = false;
  for (auto next = all.begin(); next != all.end() && !may_hit;) {
    const auto first = next;
    next = std::ranges::find_if(first, all.end() - 1, &Statement::ends_transaction) + 1;
    const auto open = first == all.begin() ? session.open : OpenTransaction{};
    may_hit = fault_.may_hit(open.with({first, next}, 0, &fault_, true));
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
