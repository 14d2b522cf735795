#pragma once

#include <memory>
#include <string>
#include <vector>

#include "common/net/address_book.hpp"
#include "common/poll/wakeup.hpp"
#include "exporter/sources/login.hpp"
#include "exporter/sources/open_connections.hpp"
#include "exporter/sources/sql_session.hpp"

namespace faultline::sql {

/// Of one answer. Of a scan only the bytes count, for each row.
struct AnswerLimits {
  std::size_t rows = 200'000;
  std::size_t bytes = 32U << 20U;  ///< As received from the network.
};

struct SessionOptions {
  Login login;
  /// The server's own limit; ours is the deadline of each call.
  milliseconds statement_timeout{2000};
  bool read_only = true;  ///< The server itself then rejects writes.
  /// More session settings, each "name=value" as check_session_setting wants it.
  std::vector<std::string> settings = {};
  AnswerLimits limits = {};
  /// For a user's own statements: their database. Errors are then in the server's words.
  std::string users_database = {};
  OpenConnections* connections = nullptr;  ///< Lists the connection, and outlives it; may be null.
  bool is_replaced_by_owner = false;       ///< As in OpenConnections::Connection.
};

/// libpq's parameters for one numeric address, but for those of the login. Pure.
[[nodiscard]] Parameters session_parameters(const SessionOptions& options, const net::Endpoint& to,
                                            const std::string& numeric);

/// Why a "name=value" cannot be a startup option; empty when it can. Pure.
[[nodiscard]] std::string check_session_setting(const std::string& text);

/// A session in database `system` (any other hangs without quorum until its descriptor is cached).
/// Connects at the first query and after each loss, within the deadline of that query. An answer
/// over the limits ends the connection with `too_large`.
class PqxxSession final : public Session, public AsyncSession {
 public:
  /// `book` and `stop` outlive this. A ring of `stop` ends the current query and all later ones.
  PqxxSession(std::string address, SessionOptions options, net::AddressBook& book,
              const poll::Wakeup& stop);
  ~PqxxSession() override;

  [[nodiscard]] Result<Rows> query(const std::string& statement, Deadline deadline) override;
  [[nodiscard]] Status scan(const std::string& statement, Deadline deadline,
                            const OnRow& on_row) override;
  [[nodiscard]] Status open(Deadline deadline) override;
  [[nodiscard]] bool was_heard() const override;
  [[nodiscard]] bool was_closed() const override;
  [[nodiscard]] bool is_expired() const override;
  [[nodiscard]] std::int64_t generation() const override { return generation_; }
  [[nodiscard]] std::string server_version() const override { return version_; }

  void start(const std::string& statement, Deadline deadline) override;
  [[nodiscard]] std::optional<Result<Rows>> poll() override;
  [[nodiscard]] bool was_sent() const override { return sent_; }
  [[nodiscard]] Wait waits_for() const override;

 private:
  class Connection;  // Hides libpq: only the source file includes it.
  enum class Phase : std::uint8_t { idle, looking_up, connecting, sending, answering };
  using Ended = std::optional<Result<Rows>>;  ///< Empty: the statement goes on.

  [[nodiscard]] Ended advance();
  [[nodiscard]] Ended look_up();
  [[nodiscard]] Ended connect();
  [[nodiscard]] Ended send();
  [[nodiscard]] Ended receive();
  [[nodiscard]] bool is_ready() const;
  [[nodiscard]] bool deserves_new_login(const Error& error) const;
  /// Whether the next statement can use the connection.
  [[nodiscard]] bool can_go_on(const Result<Rows>& ended) const;
  /// Until the socket is ready or the deadline has passed. False: `stop` was rung.
  [[nodiscard]] bool wait();
  [[nodiscard]] Status check_size();
  [[nodiscard]] Error refused(const std::string& sqlstate, const std::string& what) const;
  [[nodiscard]] Error lost() const;

  std::string address_;
  SessionOptions options_;
  net::AddressBook& book_;
  const poll::Wakeup& stop_;
  std::unique_ptr<Connection> connection_;
  std::int64_t generation_ = 0;
  std::string version_;

  // The current statement.
  Phase phase_ = Phase::idle;
  std::string statement_;  ///< Empty: only the login.
  Deadline deadline_;
  SteadyTime started_;
  int logins_ = 0;
  bool has_rows_ = false;
  bool sent_ = false;
  short events_ = 0;        ///< That the socket must be ready for.
  bool was_woken_ = false;  ///< By the socket, in the last `wait`: it is ready.
  Rows rows_;
  const OnRow* on_row_ = nullptr;  ///< Takes them instead.
  std::optional<Error> error_;
};

}  // namespace faultline::sql
