#pragma once

#include "common/pgwire/client_fault.hpp"
#include "common/pgwire/session_tracker.hpp"

namespace faultline::pg {

/// Shows a session to a policy, which cannot change it.
struct SessionView {
  ClientFault& fault;
  const SessionTracker& tracker;
  const OpenTransaction& open;
  const OpenTransaction& prepared;  ///< The transaction that COMMIT PREPARED would commit.
  bool is_in_clients_block;
};

/// A request that is held is decided again after the next reply.
enum class Action : std::uint8_t { pass, hold, replace };

/// Says what happens to a request.
struct Decision {
  Action action = Action::pass;
  std::size_t statements = SIZE_MAX;  ///< Only so many pass now, and the others are decided later.
  bool needs_block = false;           ///< It passes inside a transaction block of Faultline's.
  bool hits_connection = false;       ///< It is held for as long as the fault lasts.
  std::optional<OpenTransaction> hit = {};  ///< The transaction that a replacement ends.
};

/// Decides what one kind of fault does to a Sync, or to a request that binds or runs statements. It
/// keeps no state, and sends nothing.
using FaultPolicy = Decision(const SessionView& session, const Request& request);

// Each policy has a source file of its name.
FaultPolicy lost_reply, refused_commit, refused_statement, broken_connection;

/// Asks the policy of the session's fault.
[[nodiscard]] Decision decide_by_policy(const SessionView& session, const Request& request);
/// Returns how many statements of a request may pass at once. If one of its transactions may be
/// hit, a Query is split after the end of its first transaction, or `before_commit`.
[[nodiscard]] std::size_t split_point(const SessionView& session, const Request& request,
                                      bool before_commit);

}  // namespace faultline::pg
