#pragma once

#include <optional>

#include "common/pgwire/client_fault.hpp"

namespace faultline::pg {

/// Records what one session has done in its open transaction and in its prepared one, and hands
/// that to a fault that keeps a log. It sends nothing. Each `fault` may be null.
///
/// A statement that has succeeded is in exactly one place: it waits for the count of its rows, or
/// it is in `open()`, or in `prepared()`, or its transaction has ended.
class SessionLedger {
 public:
  [[nodiscard]] OpenTransaction& open() { return open_.transaction; }
  /// Returns the transaction that COMMIT PREPARED would commit.
  [[nodiscard]] OpenTransaction& prepared() { return prepared_.transaction; }
  [[nodiscard]] bool awaits_count() const { return uncounted_.has_value(); }

  /// Adds a statement of the client's that has succeeded.
  void add(const Report& report, ClientFault* fault);
  /// Adds the statement that waits for its count, if there is one. Without `has_changed_rows`, the
  /// server has not said, and the statement may have written.
  void add_count(std::optional<bool> has_changed_rows, ClientFault* fault);
  /// Adds a statement that the server got before the connection ended, and may have run.
  void add_unanswered(const Statement& statement, ClientFault* fault);

  /// Makes the open transaction the prepared one.
  void prepare(ClientFault* fault);
  void end(bool is_committed, ClientFault* fault);
  /// Counts the writes whose end the fault will not see. Those of `open()` go to `group`.
  void close_accounts(WriteGroup group, ClientFault* fault);

 private:
  struct Entry {
    OpenTransaction transaction;
    WriteAccount account;
  };
  /// A statement that has succeeded, and waits for the count of its rows.
  struct Uncounted {
    Statement statement;
    std::uint32_t bound = 0;
    bool has_written = false;
    Yield yield = Yield::full;
  };

  void count_write(const Statement& statement, bool has_written, ClientFault* fault);

  Entry open_;
  Entry prepared_;
  std::optional<Uncounted> uncounted_;
};

}  // namespace faultline::pg
