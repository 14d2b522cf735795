#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <functional>
#include <future>
#include <list>
#include <memory>
#include <optional>
#include <random>
#include <set>
#include <thread>
#include <vector>

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>

#include "common/base/result.hpp"
#include "common/pgwire/commit_watch.hpp"

namespace faultline::nethold {

using boost::asio::ip::tcp;

/// How late bytes arrive: `delay`, give or take `jitter`, and never before they were sent.
struct Lateness {
  std::chrono::microseconds delay{0};
  std::chrono::microseconds jitter{0};
};

/// Accepts the connections that are redirected to its port, connects each to its original address,
/// and forwards bytes late, in order, in both directions, with the end of the stream. It does not
/// read from a client whose server does not read, nor the other way round. One thread for all of
/// them; signals that this process awaits must be blocked before. Its destructor resets all
/// connections, so that both ends notice at once.
class Relay {
 public:
  /// The original address of an accepted connection; empty closes it.
  using Find = std::function<std::optional<tcp::endpoint>(tcp::socket& client)>;
  static constexpr std::size_t kMostConnections = 1000;  ///< More wait to be accepted.
  /// A direction of a connection may always hold `kEnough`, so that one slow reader never stops the
  /// others, and `kMost` while all together hold less than `kMostTogether`.
  static constexpr std::size_t kEnough = std::size_t{8} << 10U;
  static constexpr std::size_t kMost = std::size_t{256} << 10U;
  static constexpr std::size_t kMostTogether = std::size_t{24} << 20U;
  static constexpr std::size_t kPiece = std::size_t{16} << 10U;  ///< Read at once.

  /// Listens on a free port of all addresses. `unavailable` with the kernel's error. If there
  /// is a `fault`, which must outlive the relay, it loses the replies to some commits.
  [[nodiscard]] static Result<std::unique_ptr<Relay>> create(Lateness late, Find destination,
                                                             ClientFault* fault = nullptr);
  ~Relay();
  Relay(const Relay&) = delete;
  Relay& operator=(const Relay&) = delete;

  [[nodiscard]] std::uint16_t port() const { return port_; }
  [[nodiscard]] bool hears_ipv6() const { return listeners_.size() == 2; }
  [[nodiscard]] std::size_t bytes_held() const { return held_; }
  /// Closes each connection once its client has its reply, and waits until all are closed.
  void drain(std::chrono::milliseconds patience);

 private:
  class Connection;
  Relay(Lateness late, Find destination, ClientFault* fault)
      : late_(late), destination_(std::move(destination)), fault_(fault) {}
  void listen(const tcp::endpoint& at);
  void accept(tcp::acceptor& listener);
  void accept_later(tcp::acceptor& listener);
  void notice_drained();

  const Lateness late_;
  const Find destination_;
  ClientFault* const fault_;
  std::uint16_t port_ = 0;
  // What follows belongs to the thread.
  std::minstd_rand random_{std::random_device{}()};
  std::set<Connection*> connections_;
  std::optional<std::promise<void>> drained_;  ///< Kept when the last connection has gone.
  std::atomic<std::size_t> held_{0};
  boost::asio::io_context io_{1};  // Destroys the connections.
  std::list<tcp::acceptor> listeners_;
  std::jthread thread_;
};

/// SO_ORIGINAL_DST of a connection that the kernel's rules redirected, if it was to one of `ports`.
/// A connection that was made to the relay itself has none.
[[nodiscard]] std::optional<tcp::endpoint> original_destination(
    tcp::socket& client, const std::vector<std::int64_t>& ports);

}  // namespace faultline::nethold
