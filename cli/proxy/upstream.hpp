#pragma once

#include <memory>
#include <optional>
#include <span>
#include <string>

#include "cli/proxy/host_choice.hpp"
#include "cli/proxy/url_options.hpp"
#include "common/base/clock.hpp"
#include "common/base/result.hpp"
#include "common/pgwire/relay.hpp"

#include <openssl/types.h>

struct pg_conn;  // libpq's.

namespace faultline::cli::proxy {

/// How long a server has for a login, and a caller for its first messages.
inline constexpr std::chrono::seconds kLoginLimit{10};

/// PostgreSQL's protocol as TLS names it (ALPN), after the length of that name.
inline constexpr std::array<unsigned char, 12> kAlpn{"\12postgresql"};

/// Turns the settings of PGSERVICE into variables of this process, such as PGSSLMODE. Commands lose
/// PGSERVICE, which would win over the proxy's address. No other thread may run yet.
void expand_service();

/// Waits for `events` on a socket. Returns false at the deadline, or once `stop` is readable.
[[nodiscard]] bool await_socket(int socket, short events, Deadline deadline, int stop);

/// A session that is encrypted once it has a TLS state.
class TlsSession : public relay::Session {
 public:
  explicit TlsSession(int socket = -1) : Session(socket) {}
  TlsSession(const TlsSession&) = delete;
  TlsSession& operator=(const TlsSession&) = delete;

  [[nodiscard]] std::optional<std::size_t> read(std::span<char> bytes) override;
  [[nodiscard]] std::optional<std::size_t> write(std::string_view bytes) override;
  [[nodiscard]] SSL* tls() const { return tls_; }

 protected:
  SSL* tls_ = nullptr;
};

/// A client or a server, while a login is under way.
struct Peer {
  Descriptor socket;
  int stop = -1;
  Deadline deadline = std::chrono::steady_clock::now() + kLoginLimit;
  std::shared_ptr<relay::Session> tls = {};  ///< It reads and writes the socket, unless it is null.

  [[nodiscard]] bool await(short events) const {
    return await_socket(socket.get(), events, deadline, stop);
  }
  /// Returns exactly so many bytes, or none if the peer has left or is too late.
  [[nodiscard]] std::string read(std::size_t size) const;
  [[nodiscard]] std::optional<std::string> read_message() const;
  void write(std::string_view bytes) const;
};

/// Says how a client wants to log in at the server.
struct Login {
  std::string startup = {};  ///< The client's message. If it is empty, the URL says who logs in.
  /// If it is set, it is the only credential. The URL's password and client certificate are then
  /// not used, nor those that libpq finds by itself.
  std::optional<Secret> own_password = {};
};

/// One session with the server. libpq connects, with all that the URL says about TLS, and finds the
/// password. It cannot send another client's startup message, so the login uses only its socket and
/// its TLS state, as the relay does afterwards.
class Upstream final : public TlsSession, public std::enable_shared_from_this<Upstream> {
 public:
  /// Tries the addresses as libpq does. Returns the first session that has logged in and fits
  /// the URL's choice among hosts, or else the last. The URL must have passed check_options().
  [[nodiscard]] static std::shared_ptr<Upstream> log_in(const sql::ConnectionUrl& url,
                                                        const Login& login, int stop);

  Upstream(const sql::Parameters& parameters, int stop);
  ~Upstream() override;

  /// Returns why the login failed, if it did. An error has the server's SQLSTATE, if it gave one.
  [[nodiscard]] const Status& status() const { return status_; }
  /// Adds what libpq has taken from its variables, and puts the address that answered first.
  void complete(sql::ConnectionUrl& url) const;
  /// Returns the password that libpq has, which may come from a variable or a password file.
  [[nodiscard]] std::string password() const;
  /// Returns whether the server has asked for a password.
  [[nodiscard]] bool has_used_password() const { return has_used_password_; }
  /// Returns whether the login has a password or a client certificate.
  [[nodiscard]] bool has_credentials() const;
  [[nodiscard]] bool is_cockroachdb() const;
  [[nodiscard]] std::string role_and_database() const;
  /// Runs a query before the relay has the session, and returns its first column.
  [[nodiscard]] std::optional<std::vector<std::string>> ask(std::string_view sql);
  /// Ends a session that the relay does not get.
  void log_out();
  /// Returns the server's messages from AuthenticationOk to ReadyForQuery.
  [[nodiscard]] const std::string& greeting() const { return greeting_; }
  [[nodiscard]] std::string cancel_key() const;
  [[nodiscard]] std::string database() const;
  /// Returns the id of the session's process, as the server or a pooler has announced it.
  [[nodiscard]] std::size_t process_id() const;
  /// Cancels the running statement. Any thread may call it.
  void cancel(int stop) const;

 private:
  [[nodiscard]] std::string setting(std::string_view name) const;
  [[nodiscard]] bool is_unix_socket() const {
    return host_.address.starts_with('/') && host_.number.empty();
  }
  [[nodiscard]] Peer peer();
  [[nodiscard]] Status connect(Deadline deadline, bool is_direct);
  void begin_direct_tls();
  [[nodiscard]] Status await_login(const sql::ConnectionUrl& url, std::string startup);
  /// Returns whether the server is of the kind that the URL wants.
  [[nodiscard]] bool fits(const HostChoice& choice);
  void fail(Error error);

  pg_conn* const connection_;
  const int stop_;
  Host host_;
  Status status_ = kDone;
  std::string greeting_;
  bool has_used_password_ = false;
};

}  // namespace faultline::cli::proxy
