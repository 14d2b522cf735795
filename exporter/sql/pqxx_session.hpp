#pragma once

#include <memory>
#include <optional>
#include <string>

#include "common/net/address_book.hpp"
#include "common/poll/wakeup.hpp"
#include "exporter/sql/session_options.hpp"
#include "exporter/sql/sql_session.hpp"

namespace faultline::sql {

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

  /// Of the last answer, also if it had no row. Known only with a limit on rows.
  [[nodiscard]] bool has_only_boolean_columns() const { return has_only_boolean_columns_; }

 private:
  struct Connection;
  enum class Phase : std::uint8_t { idle, looking_up, connecting, sending, answering };
  using Ended = std::optional<Result<Rows>>;  ///< Empty: the statement goes on.

  [[nodiscard]] Ended advance();
  [[nodiscard]] Ended look_up();
  [[nodiscard]] Ended dial();
  /// When to try the host's next address, if this one has not accepted the connection by then.
  [[nodiscard]] SteadyTime leave_address_at() const;
  [[nodiscard]] Ended connect();
  [[nodiscard]] Ended send();
  [[nodiscard]] Ended receive();
  [[nodiscard]] Ended receive_whole();
  /// Takes what libpq has, until the server is ready for the next statement.
  [[nodiscard]] Ended take_single_rows();
  [[nodiscard]] bool is_ready() const;
  [[nodiscard]] bool deserves_new_login(const Error& error) const;
  /// Whether the next statement can use the connection.
  [[nodiscard]] bool can_go_on(const Result<Rows>& ended) const;
  /// Until the socket is ready or the deadline has passed. False: `stop` was rung.
  [[nodiscard]] bool wait();
  [[nodiscard]] Status check_size();
  [[nodiscard]] Error refused(const std::string& sqlstate, const std::string& words) const;
  [[nodiscard]] Error lost() const;

  std::string address_;
  SessionOptions options_;
  net::AddressBook& book_;
  const poll::Wakeup& stop_;
  std::optional<net::AddressFallback> addresses_;  ///< Of the last login.
  std::unique_ptr<Connection> connection_;
  std::int64_t generation_ = 0;
  std::string version_;

  // The current statement.
  Phase phase_ = Phase::idle;
  std::string statement_;  ///< Empty: only the login.
  Deadline deadline_;
  SteadyTime started_;
  int logins_ = 0;
  bool is_in_preamble_ = false;
  bool has_rows_ = false;
  bool has_only_boolean_columns_ = false;
  bool sent_ = false;
  short events_ = 0;        ///< That the socket must be ready for.
  bool was_woken_ = false;  ///< By the socket, in the last `wait`: it is ready.
  Rows rows_;
  const OnRow* on_row_ = nullptr;  ///< Takes them instead.
  std::optional<Error> error_;
};

}  // namespace faultline::sql
