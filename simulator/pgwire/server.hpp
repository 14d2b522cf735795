#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>

#include "common/base/result.hpp"
#include "common/pgwire/client_fault.hpp"
#include "simulator/sql/catalog.hpp"

namespace faultline::sim::pgwire {

class Throttle;
class TlsContext;

struct ServerOptions {
  std::string host = "127.0.0.1";  ///< An address or a name; "" is all interfaces.
  std::uint16_t port = 0;          ///< 0: any free port, see Server::port().
  std::size_t connections_max = 200;
};

/// Decisions of the node. Every hook may be empty. Connection threads call them concurrently.
struct ServerHooks {
  /// Polled before AuthenticationOk. While it returns false, the client gets no answer, as from a
  /// node that was started without quorum. Empty: always true.
  std::function<bool()> accepts_logins;
  /// True: new logins are refused with 57P01, as by a node that is shutting down.
  std::function<bool()> draining;
  /// For connections that do not speak PostgreSQL: peers use the same port, as on a real node.
  /// The first bytes are still in the socket. Returns true if it took over the descriptor, which
  /// it then closes. Empty or false: the client gets an HTTP/2 SETTINGS frame, as recorded.
  std::function<bool(int descriptor)> other_protocol;
  /// Called after each statement, for metrics.
  std::function<void(bool succeeded, std::chrono::nanoseconds took)> executed = {};
  /// The node's certificates; null: an insecure node, which answers SSLRequest with N.
  std::shared_ptr<const TlsContext> tls = {};
  std::chrono::nanoseconds login_timeout = std::chrono::seconds(10);
  std::shared_ptr<Throttle> throttle = {};  ///< Null: the node never throttles.
};

/// The PostgreSQL port of a simulated node. One thread per connection, and one that accepts
/// connections and cancels the statements of clients that disconnected.
class Server {
 public:
  /// Binds, listens and starts to accept. The catalog outlives the server.
  static Result<std::unique_ptr<Server>> create(const ServerOptions& options, sql::Catalog& catalog,
                                                ServerHooks hooks);
  ~Server();
  Server(const Server&) = delete;
  Server& operator=(const Server&) = delete;

  [[nodiscard]] std::uint16_t port() const;
  [[nodiscard]] std::size_t connections_count() const;

  /// Applies this fault to the clients from now on; null ends it. Call it several times a second.
  void disturb(const std::shared_ptr<ClientFault>& fault);

  /// Ends the sessions that have no statement or transaction under way, or with `busy_too` all of
  /// them. Returns whether a session stays.
  bool end_sessions(bool busy_too);

  /// Sends 57P01 to idle sessions, cancels running statements, and joins all threads. The
  /// destructor calls it, too.
  void stop();

 private:
  class Impl;
  explicit Server(std::unique_ptr<Impl> impl);
  std::unique_ptr<Impl> impl_;
};

}  // namespace faultline::sim::pgwire
