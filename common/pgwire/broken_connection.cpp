#include "common/pgwire/fault_policy.hpp"

namespace faultline::pg {

/// Chooses the statement at which a connection breaks. `client.reset` and `client.silence` hold the
/// statement while the relay acts on the socket. `client.drain` replaces it with error 57P01.
Decision broken_connection(const SessionView& session, const Request& request) {
  ClientFault& fault = session.fault;
  if (!fault.order.at_statement || request.type == 'S' || request.type == 'B') return {};
  const bool drains = fault.order.effect == ClientFault::Effect::drain;
  for (const Statement& one : *request.statements) {
    if (fault.may_hit(session.open, &one) && fault.offer(one.label))
      return {.action = drains ? Action::replace : Action::hold, .hits_connection = true};
  }
  return {};
}

}  // namespace faultline::pg
