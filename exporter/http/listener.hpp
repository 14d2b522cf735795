#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <utility>

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/steady_timer.hpp>

#include "common/base/log.hpp"
#include "common/base/result.hpp"
#include "exporter/websocket/options_and_stats.hpp"

namespace faultline::stream {

/// Accepts the connections of one port. It belongs to the thread that calls `run`.
class Listener {
 public:
  struct Limits {
    std::size_t connections_max = 0;  ///< Any further connection is closed at once.
    int send_buffer_bytes = 64 * 1024;
  };
  using Serve = std::function<void(boost::asio::ip::tcp::socket,
                                   const boost::asio::ip::address& peer, ConnectionSlot)>;

  /// `io` outlives this.
  Listener(boost::asio::io_context& io, Limits limits, Logger log)
      : io_(io), limits_(limits), log_(std::move(log)) {}

  /// Listens on host:port, or on :port for every address. Fails with `invalid` or `unavailable`,
  /// and the error names `flag`.
  [[nodiscard]] Status open(const std::string& flag, const std::string& address);
  /// Starts to accept connections, and hands each of them to `serve`.
  void accept(Serve serve);
  /// Runs all handlers of the `io_context` until that is stopped.
  void run();
  void close();

  [[nodiscard]] std::uint16_t port() const { return local_.port(); }
  [[nodiscard]] bool is_on_loopback() const;

 private:
  boost::system::error_code bind(const boost::asio::ip::tcp::endpoint& endpoint);
  void accept_next();
  void pause_accepting(const boost::system::error_code& error);

  boost::asio::io_context& io_;
  const Limits limits_;
  const Logger log_;
  Serve serve_;
  const ConnectionSlot open_ = std::make_shared<const int>();
  boost::asio::ip::tcp::acceptor acceptor_{io_};
  boost::asio::ip::tcp::endpoint local_;
  boost::asio::ip::tcp::endpoint peer_;  // The peer of the connection that was accepted last.
  boost::asio::steady_timer pause_{io_};
  bool accept_failing_ = false;
};

}  // namespace faultline::stream
