#pragma once

#include <atomic>
#include <map>
#include <memory>
#include <mutex>
#include <set>
#include <string>
#include <thread>
#include <vector>

#include "cli/proxy/client_tls.hpp"
#include "cli/proxy/control.hpp"
#include "cli/proxy/dialect_watch.hpp"
#include "cli/proxy/fault_request.hpp"
#include "cli/proxy/other_writers.hpp"
#include "cli/proxy/upstream.hpp"
#include "cli/proxy/write_catalog.hpp"
#include "common/base/descriptor.hpp"

namespace faultline::cli::proxy {

/// Listens on one loopback port for SQL clients, and for HTTP requests about the fault. Each caller
/// has a thread until it has logged in, and is then handed to the relay. Any thread may use it.
class Proxy {
 public:
  /// Logs in once to check the URL, unless `interrupt` becomes readable. Port 0 is any free one.
  /// With `is_prepared_later` that login may fail, and `check_login` must follow.
  [[nodiscard]] static Result<std::unique_ptr<Proxy>> create(sql::ConnectionUrl url,
                                                             std::uint16_t port, int interrupt,
                                                             bool is_prepared_later = false);
  ~Proxy();
  Proxy(const Proxy&) = delete;
  Proxy& operator=(const Proxy&) = delete;

  /// Logs in at the server, unless that has worked since the database was prepared.
  [[nodiscard]] Status check_login(int interrupt);
  /// Returns all passwords that the proxy knows, for `workload::without_forms_of`.
  [[nodiscard]] std::vector<std::string> secrets() const;
  [[nodiscard]] const ClientTls& tls() const { return tls_; }
  [[nodiscard]] const sql::ConnectionUrl& server() const { return server_; }
  /// Returns how a client reaches the proxy. Its password, if it has one, is the proxy's own.
  [[nodiscard]] sql::ConnectionUrl entrance() const;
  /// Returns a number that grows with each login and each statement.
  [[nodiscard]] std::int64_t uses() const { return uses_; }
  /// Returns the secret path under which the fault is armed and read.
  [[nodiscard]] std::string control_path() const { return "/" + control_token_; }

  /// Replaces the fault, and returns the new one once it is in effect.
  std::shared_ptr<ClientFault> arm(const ProxyFault& wanted);
  /// Reads the catalog for a fault that was just armed. Otherwise the next client's login does.
  void prepare_questions(const ClientFault& fault, int interrupt);
  void disarm() { relay_.arm(nullptr); }
  /// Returns the fault that was armed last, which may have ended, or null.
  [[nodiscard]] std::shared_ptr<const ClientFault> fault() const;
  /// Returns whether faults were armed, and none of them has hit anything.
  [[nodiscard]] bool has_missed() const;
  /// Returns whether the URL's own role may be asked for the proxy's password.
  [[nodiscard]] bool needs_password() const { return needs_password_; }
  [[nodiscard]] bool knows_users() const { return knows_users_; }
  [[nodiscard]] bool is_cockroachdb() const { return is_cockroachdb_; }
  /// Returns whether any of the URL's hosts may serve a client.
  [[nodiscard]] bool has_equal_hosts() const;
  /// Logs in to read the server's counters before a command, unless `interrupt` becomes readable.
  [[nodiscard]] std::optional<ServerMark> mark(int interrupt);
  /// Logs in to learn what the server has done since a mark.
  [[nodiscard]] std::optional<ServerActivity> activity(const ServerMark& since, int interrupt);
  [[nodiscard]] DialectWatch& dialect() { return dialect_; }
  /// Waits until the server has finished what clients have asked. Returns whether it has in time.
  [[nodiscard]] bool settle() { return relay_.settle(kLoginLimit); }
  /// Sends the errors that the fault has released.
  void send_released() { relay_.send_released(); }

 private:
  Proxy() = default;
  void accept_callers();
  void serve(Peer caller, bool has_descriptors);
  [[nodiscard]] Status log_in(Peer& caller, std::string startup);
  [[nodiscard]] Result<std::shared_ptr<Upstream>> open_session(const Peer& caller,
                                                               const std::string& startup);
  [[nodiscard]] std::shared_ptr<Upstream> log_in_at_server(const Login& login, int stop);
  /// Learns what writes through a session of the proxy's own, if that has logged in, and ends it.
  void read_catalog(Upstream& session);
  [[nodiscard]] bool asks_about_writes(const ClientFault& fault) const {
    return !is_cockroachdb_ && fault.counts_all_writes();
  }
  [[nodiscard]] OwnSessions own_sessions() const;
  void cancel(const std::string& key);

  sql::ConnectionUrl server_;
  bool has_credentials_ = true;  ///< The URL's role needs a password or a certificate.
  bool needs_password_ = true;
  bool gives_password_ = true;  ///< A client may be asked for `password_`.
  bool knows_users_ = false;    ///< The kernel tells whose a socket is.
  std::string password_;
  std::string real_password_;  ///< From the URL, or from where libpq has found one.
  std::string control_token_;
  ClientTls tls_;
  std::atomic<bool> is_checked_ = false;
  std::atomic<bool> is_cockroachdb_ = false;
  std::atomic<std::int64_t> uses_ = 0;
  std::atomic<std::int64_t> logins_ = 0;  ///< At the URL's database.
  Descriptor listener_;
  std::uint16_t port_ = 0;
  Descriptor stop_;
  mutable std::mutex mutex_;  // Guards the next four.
  std::set<std::string> used_passwords_;
  std::shared_ptr<ClientFault> fault_;
  bool earlier_has_hit_ = false;
  std::map<std::string, std::weak_ptr<Upstream>> by_cancel_key_;
  DialectWatch dialect_;
  WriteCatalog catalog_;
  relay::Relay relay_;
  Control control_{*this};
  std::jthread acceptor_;
};

/// Compares a secret in a time that does not show where the texts differ.
[[nodiscard]] bool is_secret(std::string_view given, std::string_view secret);

}  // namespace faultline::cli::proxy
