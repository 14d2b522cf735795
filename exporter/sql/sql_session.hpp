#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/base/clock.hpp"
#include "common/base/result.hpp"

namespace faultline::sql {

using Cell = std::optional<std::string>;  ///< Text form; empty is NULL.
using Row = std::vector<Cell>;
using Rows = std::vector<Row>;
/// Takes a row as it arrives. An error ends the statement.
using OnRow = std::function<Status(const Row&)>;

/// Whether a statement ran out of time: ours, or the server's statement_timeout.
/// `error` is an Error, or the health of a source whose read has failed.
[[nodiscard]] bool is_late(const auto& error) {
  return error.code == ErrorCode::timeout || error.sqlstate == "57014";
}

/// What the sources know of a database. One thread uses a session.
class Session {
 public:
  virtual ~Session() = default;
  /// Ends by `deadline` whatever the peer does. Errors: `timeout`, `unavailable`
  /// (the session is gone, the next call dials again), `unauthorized` (no login),
  /// `forbidden` (a privilege is missing), `upstream` (the server said no for another
  /// reason). The last two have an SQLSTATE.
  [[nodiscard]] virtual Result<Rows> query(const std::string& statement, Deadline deadline) = 0;
  /// The same for an answer that is too large to keep.
  [[nodiscard]] virtual Status scan(const std::string& statement, Deadline deadline,
                                    const OnRow& on_row) {
    const auto rows = query(statement, deadline);
    if (!rows) return rows.error();
    for (const auto& row : *rows) {
      if (auto taken = on_row(row); !taken) return taken;
    }
    return kDone;
  }
  /// Logs in, which `query` does as well. After a `timeout` the next call goes on with that login.
  [[nodiscard]] virtual Status open(Deadline /*deadline*/) { return kDone; }
  /// Whether the peer has said anything in the current login: then it is slow, and not silent.
  [[nodiscard]] virtual bool was_heard() const { return false; }
  /// Whether the next statement needs a new login, as after a load balancer's idle timeout.
  [[nodiscard]] virtual bool was_closed() const { return false; }
  /// Whether the connection should be replaced, because it may delay a drain, or because the host
  /// has another IP address now, so that the connection may lead to another node.
  [[nodiscard]] virtual bool is_expired() const { return false; }
  /// Changes with each new connection: what was asked before may not hold any more.
  [[nodiscard]] virtual std::int64_t generation() const = 0;
  /// The session's crdb_version; empty before the first query, and from others.
  [[nodiscard]] virtual std::string server_version() const { return {}; }
};

/// A session that never waits, so that one thread serves many. One statement at a time.
class AsyncSession {
 public:
  virtual ~AsyncSession() = default;
  /// It ends by `deadline`, with the errors of Session::query.
  virtual void start(const std::string& statement, Deadline deadline) = 0;
  /// The answer, once. Empty: call again when `waits_for` is ready, or at the deadline.
  [[nodiscard]] virtual std::optional<Result<Rows>> poll() = 0;
  /// Whether the last statement was sent. If not, nothing was done.
  [[nodiscard]] virtual bool was_sent() const = 0;
  struct Wait {
    int socket = -1;  ///< None while a name is looked up.
    short events = 0;
  };
  [[nodiscard]] virtual Wait waits_for() const = 0;
};

/// Makes a session that dials `address` ("host:port") when it is first used.
using SessionFactory = std::function<std::unique_ptr<Session>(const std::string& address)>;

}  // namespace faultline::sql
