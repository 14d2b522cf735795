#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/steady_timer.hpp>

#include "common/base/log.hpp"
#include "common/base/result.hpp"
#include "exporter/websocket/options_and_stats.hpp"

namespace faultline::stream {

/// Accepts connections on one or more addresses. It belongs to the thread that calls `run`.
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

  /// Listens on each host:port, or :port for every address, in place of the earlier addresses.
  /// Fails with `invalid` or `unavailable`, and the error names `flag`.
  [[nodiscard]] Status open(const std::string& flag, const std::vector<std::string>& addresses);
  /// Starts to accept connections, and hands each of them to `serve`.
  void accept(Serve serve);
  /// Runs all handlers of the `io_context` until that is stopped.
  void run();
  void close();

  /// Returns the port of the address with this index.
  [[nodiscard]] std::uint16_t port(std::size_t index) const { return locals_.at(index).port(); }
  /// Returns whether all addresses are on loopback.
  [[nodiscard]] bool is_on_loopback() const;

 private:
  /// Holds a listening socket. Its handlers share it, because they may run after `close`.
  struct Port {
    explicit Port(boost::asio::io_context& io) : acceptor(io), pause(io) {}
    boost::asio::ip::tcp::acceptor acceptor;
    boost::asio::steady_timer pause;
    boost::asio::ip::tcp::endpoint peer;  ///< Of the connection that was accepted last.
  };

  boost::system::error_code bind(const boost::asio::ip::tcp::endpoint& endpoint, bool is_v6_only);
  void accept_next(const std::shared_ptr<Port>& port);
  void pause_accepting(const std::shared_ptr<Port>& port, const boost::system::error_code& error);

  boost::asio::io_context& io_;
  const Limits limits_;
  const Logger log_;
  Serve serve_;
  const ConnectionSlot open_ = std::make_shared<const int>();
  std::vector<std::shared_ptr<Port>> ports_;
  std::vector<boost::asio::ip::tcp::endpoint> locals_;  // Only `open` changes them.
  bool accept_failing_ = false;
};

}  // namespace faultline::stream
