#include "common/pgwire/client_fault.hpp"

namespace faultline::pg {

/// Chooses the statement at which a connection breaks. `client.reset` and `client.silence` hold the
/// statement while the relay acts on the socket. `client.drain` replaces it with error 57P01.
class BrokenConnection final : public FaultPolicy {
 public:
  BrokenConnection(ClientFault& fault, Action action) : FaultPolicy(fault), action_(action) {}
  Decision on_request(const SessionView& session, const Request& request) override {
    if (!fault_.order.at_statement || request.type == 'S' || request.type == 'B') return {};
    for (const Statement& one : *request.statements) {
      if (fault_.may_hit(session.open, &one) && fault_.offer(one.label))
        return {.action = action_, .hits_connection = true};
    }
    return {};
  }
  Action on_commit(const OpenTransaction&, CommitStage) override { return Action::pass; }

 private:
  Action action_;
};

std::unique_ptr<FaultPolicy> broken_connection(ClientFault& fault, Action action) {
  return std::make_unique<BrokenConnection>(fault, action);
}

}  // namespace faultline::pg
