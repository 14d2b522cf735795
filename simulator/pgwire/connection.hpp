#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "simulator/pgwire/message.hpp"
#include "simulator/pgwire/prepared.hpp"
#include "simulator/pgwire/scram_server.hpp"
#include "simulator/pgwire/startup.hpp"
#include "simulator/sql/ast.hpp"
#include "simulator/sql/catalog.hpp"
#include "simulator/sql/session.hpp"

namespace faultline::sim::pgwire {

/// Simulates the throttling of a node without a licence (pkg/server/license/enforcer.go). Once the
/// grace period is over, it refuses a statement while more than five client transactions are open,
/// including the statement's own. Any thread may call it.
class Throttle {
 public:
  static constexpr std::int64_t kOpenMax = 5;

  /// Counts as an open transaction while it lives. The throttle outlives it.
  class Open {
   public:
    explicit Open(Throttle& throttle) : throttle_(throttle) { ++throttle_.open_; }
    ~Open() { --throttle_.open_; }
    Open(const Open&) = delete;
    Open& operator=(const Open&) = delete;

   private:
    Throttle& throttle_;
  };

  explicit Throttle(std::chrono::steady_clock::time_point grace_ends) : grace_ends_(grace_ends) {}

  /// Returns the error with which the statement is refused, or nothing if it may run.
  [[nodiscard]] std::optional<sql::SqlError> refuse(const sql::Statement& statement) const;

 private:
  const std::chrono::steady_clock::time_point grace_ends_;
  std::atomic<std::int64_t> open_{0};
};

struct CancelKey {
  std::uint32_t pid = 0;
  std::uint32_t secret = 0;
};

/// The client's end of a TLS connection.
struct TlsPeer {
  std::string certificate_user;  ///< Common name of its certificate; empty: it gave none.
};

/// What other threads may see and set of a connection.
struct ConnectionFlags {
  std::atomic<bool> running{false};    ///< A statement is being executed.
  std::atomic<bool> cancelled{false};  ///< Ends that statement with 57014.
  std::atomic<bool> gone{false};       ///< The client hung up.
  std::atomic<bool> in_transaction{false};
};

struct ConnectionOptions {
  CancelKey key;
  std::function<bool()> accepts_logins = {};   ///< Empty: always.
  std::function<bool()> draining = {};         ///< Empty: never.
  std::function<void(CancelKey)> cancel = {};  ///< Empty: cancel requests are ignored.
  /// Called after each statement, for metrics.
  std::function<void(bool succeeded, std::chrono::nanoseconds took)> executed = {};
  /// The node has certificates: clients must use TLS, and log in with a certificate of the
  /// user's name or with a password.
  bool secure = false;
  /// Null until TLS is established.
  std::shared_ptr<const TlsPeer> tls = {};
  std::chrono::nanoseconds login_timeout = std::chrono::seconds(10);
  std::shared_ptr<Throttle> throttle = {};  ///< Null: the node never throttles.
};

/// One client's connection as bytes in and bytes out, without a socket. One thread, except
/// for the flags. The catalog and the flags outlive it.
class Connection {
 public:
  Connection(sql::Catalog& catalog, ConnectionFlags& flags, ConnectionOptions options);

  void feed(std::string_view bytes) { input_.append(bytes); }
  /// Handles the next message. False: it needs more bytes, or (waits_for_login) the node is
  /// not ready.
  bool step();
  [[nodiscard]] std::string take_output() { return out_.take(); }
  [[nodiscard]] bool is_closed() const { return phase_ == Phase::closed; }
  /// After the answer to an SSLRequest: the bytes from here on are TLS.
  [[nodiscard]] bool wants_tls() const { return wants_tls_; }
  void tls_established(std::shared_ptr<const TlsPeer> peer) {
    options_.tls = std::move(peer);
    wants_tls_ = false;
  }
  [[nodiscard]] bool waits_for_login() const { return phase_ == Phase::waiting; }
  /// Sends 57P01 to a client that is logged in, and closes.
  void shut_down();

 private:
  enum class Phase : std::uint8_t { startup, waiting, password, ready, foreign, closed };

  bool first_message();
  void log_in();
  /// False: there is no such virtual cluster, and the login was refused.
  bool choose_cluster();
  /// False: the login was refused. No account: there is no such user.
  bool find_account(std::optional<sql::Account>& account);
  void start_session(const sql::Account& account);
  // By certificate or password (login.cpp).
  void authenticate(const std::optional<sql::Account>& account);
  void password_message(char type, std::string_view payload);
  [[nodiscard]] sql::SqlError password_failed() const;
  void refuse(const sql::SqlError& error);
  bool next_message();
  void dispatch(char type, std::string_view payload);
  void query(std::string_view payload);
  /// Ends the transaction that has no BEGIN, and says ReadyForQuery.
  void become_ready();
  /// Runs `act`. If it throws, the transaction fails, the error is sent, and the result is false.
  bool succeeds(const std::function<void()>& act);
  /// Throws the statement's error as a `Failure`.
  sql::Outcome run(const sql::Statement& statement, sql::Parameters* parameters);
  [[nodiscard]] sql::SqlResult<sql::Outcome> execute(const sql::Statement& statement,
                                                     sql::Parameters* parameters);

  sql::Catalog& catalog_;
  ConnectionFlags& flags_;
  ConnectionOptions options_;
  Phase phase_ = Phase::startup;
  std::string input_;
  MessageWriter out_;
  StartupParameters startup_;
  bool wants_tls_ = false;
  sql::Account account_;  ///< Of the user who is asked for a password.
  std::unique_ptr<ScramServer> scram_;
  std::string cluster_;  ///< The virtual cluster of the session; empty: the release has none.
  std::unique_ptr<sql::Session> session_;
  std::optional<PreparedStatements> prepared_;
  std::optional<Throttle::Open> transaction_;
  bool skips_to_sync_ = false;  ///< After an error in the extended protocol.
};

}  // namespace faultline::sim::pgwire
