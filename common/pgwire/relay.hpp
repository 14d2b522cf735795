#pragma once

#include <list>
#include <set>
#include <thread>

#include <boost/asio/ip/tcp.hpp>

#include "common/net/event_loop.hpp"
#include "common/pgwire/interceptor.hpp"

namespace faultline::relay {

using boost::asio::ip::tcp;

/// How late bytes arrive: `delay`, give or take `jitter`, and never before they were sent.
struct Lateness {
  std::chrono::microseconds delay{0};
  std::chrono::microseconds jitter{0};
};

/// Reads and writes a socket that it does not own. A subclass may encrypt the bytes.
class Session {
 public:
  explicit Session(int socket = -1) : socket_(socket) {}
  virtual ~Session() = default;
  [[nodiscard]] int socket() const { return socket_; }
  /// Both return how many bytes they moved without blocking, or nothing if the stream has ended.
  [[nodiscard]] virtual std::optional<std::size_t> read(std::span<char> bytes);
  [[nodiscard]] virtual std::optional<std::size_t> write(std::string_view bytes);

 protected:
  int socket_;
};

/// Returns a socket that listens at `at`, whose port 0 it replaces. If it is empty, see errno.
[[nodiscard]] Descriptor listener_at(tcp::endpoint& at);

/// Accepts connections and connects each to its destination, or adopts both ends from its caller.
/// It forwards bytes late, in order, in both directions, with the end of the stream. It does not
/// read from a client whose server does not read, nor the other way round. One thread for all of
/// them; signals that this process awaits must be blocked before. Its destructor resets all
/// connections, so that both ends notice at once.
class Relay {
 public:
  /// The original address of an accepted connection; empty closes it.
  using Find = std::function<std::optional<tcp::endpoint>(int client)>;
  static constexpr std::size_t kMostConnections = 1000;  ///< More wait to be accepted.
  /// A direction of a connection may always hold `kEnough`, so that one slow reader never stops the
  /// others, and `kMost` while all together hold less than `kMostTogether`.
  static constexpr std::size_t kEnough = std::size_t{8} << 10U;
  static constexpr std::size_t kMost = std::size_t{256} << 10U;
  static constexpr std::size_t kMostTogether = std::size_t{24} << 20U;
  static constexpr std::size_t kPiece = std::size_t{16} << 10U;  ///< Read at once.

  /// Listens on a free port of all addresses. `unavailable` with the kernel's error. If there
  /// is a `fault`, it loses the replies to some commits.
  [[nodiscard]] static Result<std::unique_ptr<Relay>> create(
      Lateness late, Find destination, std::shared_ptr<ClientFault> fault = {});
  /// Makes a relay that does not listen.
  explicit Relay(Lateness late = {}, Find destination = {})
      : late_(late), destination_(std::move(destination)) {}

  [[nodiscard]] std::uint16_t port() const { return port_; }
  [[nodiscard]] bool hears_ipv6() const { return listeners_.size() == 2; }
  [[nodiscard]] std::size_t bytes_held() const { return held_; }
  [[nodiscard]] bool is_full() const { return connections_count_ >= kMostConnections; }
  /// Takes over a client that has logged in, and sends it `greeting` first. `client_tls` reads and
  /// writes the client's socket if that is encrypted.
  void adopt(Descriptor client, std::shared_ptr<Session> server,
             std::shared_ptr<pg::Interceptor> interceptor, std::string_view greeting,
             std::shared_ptr<Session> client_tls = nullptr);
  /// Ends the present fault, and begins `fault` unless that is null. Returns once it is in effect.
  void arm(std::shared_ptr<ClientFault> fault);
  /// Closes each connection once its client has its reply. Returns whether all were closed in time.
  bool drain(std::chrono::milliseconds patience);
  /// Waits until the server has answered all requests, and has ended the sessions of clients that
  /// have left. The other sessions stay open. Returns whether that happened in time.
  [[nodiscard]] bool settle(std::chrono::milliseconds patience);
  /// Sends the errors that the fault has released.
  void send_released();

 private:
  class Connection;
  struct Listener {
    Descriptor socket;
    net::EventLoop::Watch watch = {};
  };
  /// Runs a task on the relay's thread, and waits for it.
  void call(const std::function<void()>& task, std::chrono::milliseconds delay = {});
  /// Waits until a condition is true on the relay's thread. Returns whether it was in time.
  bool await(const std::function<bool()>& condition, std::chrono::milliseconds patience);
  void replace_fault(std::shared_ptr<ClientFault> fault);
  void hit_connections();
  [[nodiscard]] bool listen(tcp::endpoint at);
  void accept(Listener& listener);
  Connection& add_connection(Descriptor client);

  const Lateness late_;
  const Find destination_;
  std::uint16_t port_ = 0;
  // What follows belongs to the thread.
  std::shared_ptr<ClientFault> fault_;
  std::minstd_rand random_{std::random_device{}()};
  std::atomic<std::size_t> connections_count_{0};
  std::atomic<std::size_t> held_{0};
  net::EventLoop loop_;
  std::list<Listener> listeners_;
  std::set<std::shared_ptr<Connection>> connections_;
  std::jthread thread_{[this](const std::stop_token& stop) { loop_.run(stop); }};
};

}  // namespace faultline::relay
