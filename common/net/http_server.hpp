#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include <boost/asio/io_context.hpp>

#include "common/base/descriptor.hpp"
#include "common/base/log.hpp"
#include "common/base/result.hpp"
#include "common/net/server_request.hpp"
#include "common/net/server_tls.hpp"

namespace faultline::net {

/// Serves HTTP/1.1 on one or more addresses, with or without TLS. It reads the headers of each
/// request, 8 KiB at most, and hands it to one handler. It belongs to the thread of its
/// `io_context`, which outlives it, and which must not run after it has been destroyed.
class HttpServer {
 public:
  struct Options {
    /// It must not block, but may keep the request and respond later.
    std::function<void(std::shared_ptr<ServerRequest>)> handle = {};
    /// Makes the response to what is no proper request. Without it, the connection just ends.
    std::function<ServerReply(int status, std::string_view code, std::string_view detail)> refusal =
        {};
    /// Returns the TLS of a new connection, or null for none.
    std::function<TlsContext()> tls = [] { return nullptr; };
    bool allows_plain = false;  ///< With TLS, a client may still speak plain HTTP.

    std::size_t connections_max = 0;  ///< Any further connection is closed at once.
    int send_buffer_bytes = 0;        ///< 0: the kernel decides.
    milliseconds header_max{0};  ///< For the handshake, and again for the first request's headers.
    milliseconds idle_max{0};    ///< Until the next request. 0: one request for each connection.
    milliseconds write_max{0};   ///< For one response.
    /// After the last response, the server drops what the client still sends, within these limits.
    milliseconds drain_max{1000};
    std::size_t drain_bytes = std::size_t{64} << 10U;
  };

  HttpServer(boost::asio::io_context& io, Options options, Logger log);
  ~HttpServer() { close(); }
  HttpServer(const HttpServer&) = delete;
  HttpServer& operator=(const HttpServer&) = delete;

  /// Listens on each host:port, or :port for every address, in place of the earlier addresses.
  /// Fails with `invalid` or `unavailable`, and the error names `flag`.
  [[nodiscard]] Status open(const std::string& flag, const std::vector<std::string>& addresses);
  /// Stops listening. The open connections stay.
  void close();
  /// Serves a connection that somebody else has accepted, and that began with `received`. Any
  /// thread may call it.
  void adopt(Descriptor socket, std::string received);
  /// Runs all handlers of the `io_context` until that is stopped. An exception ends only the
  /// connection that it comes from.
  void run();

  /// Returns the port of the address with this index. Any thread may call it after `open`.
  [[nodiscard]] std::uint16_t port(std::size_t index) const { return port_numbers_.at(index); }
  /// Returns whether all addresses are on loopback.
  [[nodiscard]] bool is_on_loopback() const;

 private:
  struct Port;
  void accept_next(const std::shared_ptr<Port>& port);
  void pause_accepting(const std::shared_ptr<Port>& port, const std::string& why);
  void serve(Descriptor descriptor, std::string received);

  boost::asio::io_context& io_;
  const std::shared_ptr<const Options> options_;
  const Logger log_;
  /// Every open connection has a copy, so `use_count` says how many there are.
  const std::shared_ptr<const int> slot_ = std::make_shared<const int>();
  std::vector<std::shared_ptr<Port>> ports_;
  std::vector<std::uint16_t> port_numbers_;  // Only `open` changes them.
  bool accept_failing_ = false;
};

}  // namespace faultline::net
