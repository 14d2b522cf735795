#pragma once

#include <memory>
#include <string>

#include "common/base/clock.hpp"
#include "common/base/result.hpp"
#include "common/pgwire/relay.hpp"
#include "exporter/sql/connection_url.hpp"

struct pg_conn;  // libpq's.

namespace faultline::cli::proxy {

/// How long a server has for a login, and a caller for its first messages.
inline constexpr std::chrono::seconds kLoginLimit{10};

/// Waits for `events` on a socket. Returns false at the deadline, or once `stop` is readable.
[[nodiscard]] bool await_socket(int socket, short events, Deadline deadline, int stop);

/// One session with the server. libpq logs in, with all that the URL says about TLS and passwords.
/// From then on the relay uses libpq's socket, and its TLS state if there is one.
class Upstream final : public relay::Session {
 public:
  /// Tries each address in turn. `startup` has the client's parameters, which win over the URL's.
  /// An error has the server's SQLSTATE, if it gave one.
  [[nodiscard]] static Result<std::shared_ptr<Upstream>> log_in(const sql::ConnectionUrl& url,
                                                                const sql::Parameters& startup,
                                                                int stop);

  explicit Upstream(const sql::Parameters& parameters);
  ~Upstream() override;
  Upstream(const Upstream&) = delete;
  Upstream& operator=(const Upstream&) = delete;

  [[nodiscard]] int socket() const override;
  [[nodiscard]] std::optional<std::size_t> read(std::span<char> bytes) override;
  [[nodiscard]] std::optional<std::size_t> write(std::string_view bytes) override;

  /// Sets the user, database and password that libpq has used, which may come from its variables.
  void complete(sql::ConnectionUrl& url) const;
  /// Returns whether the login took a password, or may have taken a client certificate.
  [[nodiscard]] bool has_credentials() const;
  /// Returns the server's ParameterStatus messages.
  [[nodiscard]] std::string parameter_messages() const;
  [[nodiscard]] std::uint32_t process_id() const;
  /// Cancels the running statement. Any thread may call it.
  void cancel(int stop) const;

 private:
  [[nodiscard]] Status await_login(const std::string& address, int stop);

  pg_conn* const connection_;
  void* tls_ = nullptr;
  bool has_relayed_ = false;
};

}  // namespace faultline::cli::proxy
