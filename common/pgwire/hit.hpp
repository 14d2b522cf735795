#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace faultline::pg {

/// Describes the latest hit of a session's transaction.
///
/// A hit goes through its stages in the order of their declaration, and ends in `over` or `closed`.
/// It skips `ending` if its error need not wait for the server, as after a lost reply. In every
/// stage but `over`, the client gets no result of the server's.
struct Hit {
  enum class Stage : std::uint8_t {
    /// The transaction is still open on the server, and the client's error waits.
    chosen,
    /// Our ROLLBACK or COMMIT was sent. The error and all requests wait for its reply, and for the
    /// concurrent writer if the fault has one.
    ending,
    /// The client has its error. Its requests are dropped until it ends the cycle.
    reported,
    /// No hit is under way. The other fields still describe the last one.
    over,
    /// The connection must end. A session never leaves this stage.
    closed,
  };

  Stage stage = Stage::over;
  std::uint64_t fault = 0;  ///< The id of the fault that has made it, or 0 before the first hit.
  std::string error = {};   ///< The client's ErrorResponse. If it is empty, the connection closes.
  /// The BEGIN, SET and SAVEPOINT statements with which the transaction began.
  std::vector<std::string> set_up = {};
  bool keeps_block = false;   ///< The client is left in an aborted transaction block.
  bool ends_cycle = false;    ///< In `ending`: the client waits for ReadyForQuery too.
  std::int64_t rollback = 0;  ///< In `ending`: the number from ClientFault::note_rollback, or 0.
};

}  // namespace faultline::pg
