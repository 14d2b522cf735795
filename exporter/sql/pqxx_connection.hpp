#pragma once

#include <memory>
#include <optional>
#include <string>

#include "exporter/sql/login.hpp"
#include "exporter/sql/sql_session.hpp"

struct pg_conn;

namespace faultline::sql {

/// Wraps a connection of libpqxx 6 or 7 so that it never waits and never throws. It runs one
/// statement at a time, without BEGIN and COMMIT, and reads the answer as a whole. One thread.
class PqxxConnection {
 public:
  /// Begins to connect. The caller completes the login through `handle`.
  explicit PqxxConnection(const Parameters& parameters);
  ~PqxxConnection();

  /// Returns libpq's handle, for what libpqxx has no call for (see
  /// docs/development/decisions/0025).
  [[nodiscard]] pg_conn* handle() const;

  /// Returns false if the server reports no usable PostgreSQL version, which libpqxx refuses.
  [[nodiscard]] bool can_send() const;
  /// Sends the statement without waiting for its answer. Returns false if the connection is lost.
  [[nodiscard]] bool send(const std::string& statement);
  [[nodiscard]] bool is_answer_pending() const;
  /// Reads what has arrived, and returns nothing until the answer is complete. An error with an
  /// SQLSTATE is in the server's words; after an error without one, the connection is unusable.
  [[nodiscard]] std::optional<Result<Rows>> receive();

 private:
  struct State;  // Hides libpqxx.
  std::unique_ptr<State> state_;
};

}  // namespace faultline::sql
