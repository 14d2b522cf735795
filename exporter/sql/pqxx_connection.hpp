#pragma once

#include <memory>
#include <optional>
#include <string>

#include "exporter/sql/login.hpp"
#include "exporter/sql/sql_session.hpp"

struct pg_conn;

namespace faultline::sql {

/// A connection of libpqxx 6 or 7 that never waits and never throws. It runs one statement at a
/// time, without BEGIN and COMMIT, and reads its answer as a whole. One thread.
class PqxxConnection {
 public:
  /// Begins to connect. The caller completes the login through `handle`.
  explicit PqxxConnection(const Parameters& parameters);
  ~PqxxConnection();

  /// libpq's, for what libpqxx has no call for (decision 25).
  [[nodiscard]] pg_conn* handle() const;

  /// libpqxx refuses a server that does not report its version of PostgreSQL.
  [[nodiscard]] bool can_send() const;
  /// False: the connection is lost.
  [[nodiscard]] bool send(const std::string& statement);
  [[nodiscard]] bool is_answer_pending() const;
  /// Takes what has arrived. Empty: more is to come. An error with an SQLSTATE is in the server's
  /// words; after one without, the connection is of no use.
  [[nodiscard]] std::optional<Result<Rows>> receive();

 private:
  struct State;  // Hides libpqxx.
  std::unique_ptr<State> state_;
};

}  // namespace faultline::sql
