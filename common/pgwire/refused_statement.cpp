#include <algorithm>

#include "common/pgwire/client_fault.hpp"

namespace faultline::pg {

/// Replaces a statement inside a transaction block with a rollback (`client.retry` with
/// at=statement). A statement outside a block is its own commit, and is refused as one.
class RefusedStatement final : public FaultPolicy {
 public:
  using FaultPolicy::FaultPolicy;
  Decision on_request(const SessionView& session, const Request& request) override {
    auto decision = commits_->on_request(session, request);
    if (decision.action != Action::pass || request.type == 'S' || request.type == 'B' ||
        session.tracker.has_failed())
      return decision;
    const auto& wanted = fault_.order.transaction;
    auto open = session.open;
    bool has_block = session.is_in_clients_block;
    for (std::size_t i = 0; i < std::min(decision.statements, request.statements->size()); ++i) {
      const Statement& one = (*request.statements)[i];
      has_block = one.leaves_in_block(has_block);
      const bool may_hit =
          has_block && one.is_ordinary() && fault_.may_hit(open, &one, request.bound);
      const bool is_next =
          wanted ? has_block && one.shape == wanted->write : may_hit && fault_.is_due();
      // The client must get the results before a statement that is hit.
      if (is_next && i > 0) return {.statements = i};
      if (is_next && session.tracker.awaits_reply()) return {Action::hold};
      if (may_hit && fault_.offer(one.label, is_next)) {
        open.record(one, request.bound, &fault_);
        open.seen.is_cut_short = true;
        return {.action = Action::replace, .hit = std::move(open)};
      }
      open.add(one, request.bound, &fault_, false);
      if (one.ends_transaction()) open = {};
    }
    return decision;
  }
  Action on_commit(const OpenTransaction& open, CommitStage stage) override {
    return commits_->on_commit(open, stage);
  }

 private:
  std::unique_ptr<FaultPolicy> commits_ = refused_commit(fault_);
};

std::unique_ptr<FaultPolicy> refused_statement(ClientFault& fault) {
  return std::make_unique<RefusedStatement>(fault);
}

}  // namespace faultline::pg
