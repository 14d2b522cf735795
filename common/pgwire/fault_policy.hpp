#pragma once

#include "common/pgwire/open_transaction.hpp"
#include "common/pgwire/session_tracker.hpp"

namespace faultline::pg {

/// Shows a session to a policy, which cannot change it.
struct SessionView {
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

/// Says how far a commit has come. It is `too_late` if a later statement has been sent already.
enum class CommitStage : std::uint8_t { preventable, reply_pending, too_late };

/// Decides what one kind of fault does to sessions. It keeps no state, and sends nothing.
class FaultPolicy {
 public:
  explicit FaultPolicy(ClientFault& fault) : fault_(fault) {}
  virtual ~FaultPolicy() = default;
  /// Decides about a Sync, or about a request that binds or runs statements.
  [[nodiscard]] virtual Decision on_request(const SessionView& session, const Request& request) = 0;
  /// Decides about the reply that would tell the client of a commit.
  [[nodiscard]] virtual Action on_commit(const OpenTransaction& open, CommitStage stage) = 0;

 protected:
  /// Counts a commit that the fault may hit, and returns whether it is to be replaced.
  [[nodiscard]] Action offer_commit(const OpenTransaction& open, bool can_be_hit);
  /// Returns how many statements of a request may pass at once. If one of its transactions may be
  /// hit, a Query is split after the end of its first transaction, or `before_commit`.
  [[nodiscard]] std::size_t split_point(const SessionView& session, const Request& request,
                                        bool before_commit) const;

  ClientFault& fault_;  ///< It owns this policy.
};

// Each policy has a source file of its name.
[[nodiscard]] std::unique_ptr<FaultPolicy> lost_reply(ClientFault& fault);
[[nodiscard]] std::unique_ptr<FaultPolicy> refused_commit(ClientFault& fault);
[[nodiscard]] std::unique_ptr<FaultPolicy> refused_statement(ClientFault& fault);
[[nodiscard]] std::unique_ptr<FaultPolicy> broken_connection(ClientFault& fault, Action action);

}  // namespace faultline::pg
