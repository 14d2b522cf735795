#include "common/pgwire/relay.hpp"

#include <algorithm>
#include <cstring>
#include <future>

#include <fcntl.h>
#include <poll.h>
#include <sys/epoll.h>

#include "common/net/tcp_socket.hpp"

namespace faultline::relay {

using namespace std::chrono_literals;
using std::chrono::steady_clock;

namespace {

constexpr int kSocketBuffer = 65536;  // Else the kernel holds megabytes for a silent reader.
// What a piece costs beside its bytes, so that many small ones count as what they are.
constexpr std::size_t kPieceCost = 96;

void set_option(const Descriptor& socket, int level, int name, const auto& value) {
  (void)::setsockopt(socket.get(), level, name, &value, sizeof value);
}

/// An accepted socket has the options of its listener.
Descriptor tuned(Descriptor socket) {
  set_option(socket, IPPROTO_TCP, TCP_NODELAY, 1);
  set_option(socket, SOL_SOCKET, SO_SNDBUF, kSocketBuffer);
  set_option(socket, SOL_SOCKET, SO_RCVBUF, kSocketBuffer);
  return socket;
}

Descriptor socket_for(const tcp::endpoint& at) {
  return tuned(
      Descriptor{::socket(at.protocol().family(), SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0)});
}

/// Turns the result of recv or send into that of Session.
std::optional<std::size_t> bytes_moved(ssize_t size) {
  if (size > 0) return static_cast<std::size_t>(size);
  return size < 0 && (errno == EAGAIN || errno == EINTR) ? std::optional{0UL} : std::nullopt;
}

}  // namespace

std::optional<std::size_t> Session::read(std::span<char> bytes) {
  return bytes_moved(::recv(socket_, bytes.data(), bytes.size(), 0));
}

std::optional<std::size_t> Session::write(std::string_view bytes) {
  return bytes_moved(::send(socket_, bytes.data(), bytes.size(), MSG_NOSIGNAL));
}

Descriptor listener_at(tcp::endpoint& at) {
  auto socket = socket_for(at);
  auto size = static_cast<socklen_t>(at.size());
  if (at.protocol() == tcp::v6()) set_option(socket, IPPROTO_IPV6, IPV6_V6ONLY, 1);
  if (at.port() != 0) set_option(socket, SOL_SOCKET, SO_REUSEADDR, 1);
  const bool listens = ::bind(socket.get(), at.data(), size) == 0 &&
                       ::listen(socket.get(), SOMAXCONN) == 0 &&
                       ::getsockname(socket.get(), at.data(), &size) == 0;
  return listens ? std::move(socket) : Descriptor{};
}

/// One client, and the connection to the node that was opened for it. It is removed once it waits
/// for nothing. If it did not end by itself, both ends are then reset.
class Relay::Connection : public std::enable_shared_from_this<Connection> {
 public:
  Connection(Relay& relay, Descriptor client) : relay_(relay) {
    up_.from = std::move(client);
    up_.watch.handler = [this](std::uint32_t events) { on_ready(up_, events); };
    down_.watch.handler = [this](std::uint32_t events) { on_ready(down_, events); };
    relay_.connections_count_ += 1;
  }
  ~Connection() {
    close();
    if (interceptor_) (void)interceptor_->server_closed(relay_.fault_.get());
    relay_.held_ -= up_.held + down_.held;
    relay_.connections_count_ -= 1;
  }

  void begin(const tcp::endpoint& server) {
    if (relay_.fault_ != nullptr) interceptor_ = std::make_shared<pg::Interceptor>();
    down_.from = socket_for(server);
    is_connecting_ = true;
    const auto size = static_cast<socklen_t>(server.size());
    if (::connect(down_.from.get(), server.data(), size) != 0 && errno != EINPROGRESS) close();
    update();
  }

  void begin(std::shared_ptr<Session> server, std::shared_ptr<pg::Interceptor> interceptor,
             std::string_view greeting, std::shared_ptr<Session> client_tls) {
    down_.from = Descriptor{::fcntl(server->socket(), F_DUPFD_CLOEXEC, 0)};
    down_.session = std::move(server);
    up_.session = std::move(client_tls);
    interceptor_ = std::move(interceptor);
    push(down_, greeting);
    update();
  }

  /// Passes no more requests, and has the node close the session once it has replied.
  void drain() {
    if (!std::exchange(up_.ended, true)) is_draining_ = true;
    const bool awaits = awaits_reply() && !interceptor_->has_ended() && !down_.ended;
    if (!awaits && std::exchange(is_draining_, false)) push(up_, {});
    update();
  }

  /// Resets, silences or ends the connection, if the fault chooses it.
  void offer_to(ClientFault& fault) {
    constexpr auto kDrainWait = 11s;  // A draining node waits so long for an open transaction.
    if (!interceptor_ || !interceptor_->tracker().is_following() || up_.ended || !fault.offer({}))
      return;
    fault.note_hit({interceptor_->tracker().application()});
    if (fault.order.effect != ClientFault::Effect::drain) return break_socket(fault);
    pass(interceptor_->drain(false, &fault));
    later(steady_clock::now() + kDrainWait,
          [this] { pass(interceptor_->drain(true, relay_.fault_.get())); });
  }

  /// Returns whether the server may still act on something that the client has done.
  [[nodiscard]] bool is_busy() const {
    pollfd unread{up_.from.get(), POLLIN, 0};
    return up_.ended || awaits_reply() || ::poll(&unread, 1, 0) > 0;
  }

  void close_accounts() {
    if (interceptor_) interceptor_->close_accounts(relay_.fault_.get());
  }

  /// Continues with what has waited for the fault.
  void resume() {
    if (!relay_.fault_ && std::exchange(is_silent_, false) && !net::listen_again(up_.from.get()))
      close();
    if (down_.waits_for == Wait::end_of_silence) write(down_);
    if (interceptor_) pass(interceptor_->from_client({}, relay_.fault_.get()));
  }

 private:
  struct Piece {
    SteadyTime due;
    std::string bytes;  ///< Empty: the end of the stream.
  };
  enum class Wait : std::uint8_t { nothing, time, socket, end_of_silence };
  /// One direction, with the socket that it reads. It writes to the socket of the other direction.
  struct Flow {
    Descriptor from;
    std::shared_ptr<Session> session;  ///< Reads and writes `from`, unless that is a plain socket.
    net::EventLoop::Watch watch;
    std::deque<Piece> pieces;
    Wait waits_for = Wait::nothing;  ///< Why the first piece has not been written.
    std::size_t held = 0;
    std::size_t written = 0;  ///< Of the first piece.
    bool ended = false;       ///< Nothing is read any more.
    bool is_shut = false;     ///< Nothing is written any more.
  };

  Flow& other(const Flow& flow) { return &flow == &up_ ? down_ : up_; }
  [[nodiscard]] bool awaits_reply() const {
    return interceptor_ && interceptor_->tracker().is_following() &&
           interceptor_->tracker().awaits_reply();
  }
  [[nodiscard]] bool may_read(const Flow& flow) const {
    if (flow.ended ||
        (&flow == &up_ && (is_silent_ || (interceptor_ && interceptor_->holds_request()))))
      return false;
    return flow.held < kEnough || (flow.held < kMost && relay_.held_ < kMostTogether);
  }

  void later(SteadyTime due, std::function<void()> task) {
    const auto if_alive = [this, alive = weak_from_this(), task = std::move(task)] {
      if (alive.expired() || !up_.from) return;
      task();
      update();
    };
    relay_.loop_.schedule(if_alive, due);
  }

  /// Waits for the sockets that can make progress. While bytes flow, this makes no system call.
  void update() {
    bool waits = is_silent_;
    for (Flow* const flow : {&up_, &down_}) {
      const bool writes = is_connecting_ ? flow == &down_ : other(*flow).waits_for == Wait::socket;
      const auto events =
          (may_read(*flow) && !is_connecting_ ? EPOLLIN : 0U) | (writes ? EPOLLOUT : 0U);
      if (!flow->from || !relay_.loop_.watch(flow->from.get(), flow->watch, events)) close();
      waits |= events != 0 || flow->waits_for == Wait::time;
    }
    if (waits && up_.from) return;
    relay_.loop_.schedule(
        [&all = relay_.connections_, self = weak_from_this()] { all.erase(self.lock()); });
  }

  void close() {
    for (Flow* const flow : {&up_, &down_}) {
      relay_.loop_.watch(flow->from.get(), flow->watch, 0);
      if (!up_.is_shut || !down_.is_shut)
        set_option(flow->from, SOL_SOCKET, SO_LINGER, linger{1, 0});
      flow->from.reset();
      flow->ended = true;
    }
  }

  void break_socket(const ClientFault& fault) {
    if (fault.order.effect == ClientFault::Effect::reset) close();
    if (fault.order.effect == ClientFault::Effect::silence && !std::exchange(is_silent_, true))
      net::silence(up_.from.get());
    update();
  }

  void on_ready(Flow& flow, std::uint32_t events) {
    if (std::exchange(is_connecting_, false)) {
      int error = 0;
      socklen_t size = sizeof error;
      (void)::getsockopt(flow.from.get(), SOL_SOCKET, SO_ERROR, &error, &size);
      // A server that accepts and resets at once may have said why.
      if (error != 0 && error != ECONNRESET) close();
    }
    if (events != EPOLLIN && other(flow).waits_for == Wait::socket) write(other(flow));
    if (events != EPOLLOUT && may_read(flow)) read(flow);
    update();
  }

  void read(Flow& flow) {
    std::array<char, kPiece> buffer;  // NOLINT(cppcoreguidelines-pro-type-member-init)
    const auto size =
        flow.session ? flow.session->read(buffer) : Session{flow.from.get()}.read(buffer);
    const std::string_view bytes{buffer.data(), size.value_or(0)};
    ClientFault* const fault = relay_.fault_.get();
    if (size == 0U) return;
    // The statement of a client that has left must still commit, although it is in our block.
    if (!size && &flow == &up_ && interceptor_ && interceptor_->tracker().awaits_injected())
      return drain();
    if (!size) {
      flow.ended = true;
      if (interceptor_ && &flow == &down_) pass({"", interceptor_->server_closed(fault)});
      push(flow, {});
    } else if (!interceptor_ || (interceptor_->is_passive(fault) && !is_draining_)) {
      // The bytes leave first and without a copy, so the peer does not wait for the tracker.
      push(flow, bytes);
      if (interceptor_) interceptor_->follow(bytes, &flow == &up_, fault);
    } else {
      pass(&flow == &up_ ? interceptor_->from_client(bytes, fault)
                         : interceptor_->from_server(bytes, fault));
    }
  }

  void pass(const pg::Interceptor::Output& output) {
    if (!output.to_server.empty()) push(up_, output.to_server);
    if (!output.to_client.empty()) push(down_, output.to_client);
    if (interceptor_->is_connection_hit() && relay_.fault_) break_socket(*relay_.fault_);
    if (is_draining_ || interceptor_->has_ended()) drain();
    update();
  }

  std::optional<std::size_t> write_some(Flow& flow, std::string_view bytes) {
    const Flow& to = other(flow);
    return to.session && to.from ? to.session->write(bytes) : Session{to.from.get()}.write(bytes);
  }

  void push(Flow& flow, std::string_view bytes) {
    if (flow.is_shut) return;
    if (relay_.late_.delay == 0us && flow.pieces.empty() && !bytes.empty() && !is_silent_) {
      // After an error the rest meets that error again.
      bytes.remove_prefix(write_some(flow, bytes).value_or(0));
      if (bytes.empty()) return;
    }
    std::uniform_int_distribution<std::int64_t> spread{-relay_.late_.jitter.count(),
                                                       relay_.late_.jitter.count()};
    const auto late = relay_.late_.delay + std::chrono::microseconds{spread(relay_.random_)};
    flow.pieces.push_back({steady_clock::now() + late, std::string{bytes}});
    flow.held += bytes.size() + kPieceCost;
    relay_.held_ += bytes.size() + kPieceCost;
    if (flow.waits_for == Wait::nothing) write(flow);
  }

  /// Writes the pieces in their order, as far as they are due and the socket takes them.
  void write(Flow& flow) {
    for (flow.waits_for = Wait::nothing; !flow.pieces.empty(); flow.pieces.pop_front()) {
      const auto& [due, bytes] = flow.pieces.front();
      if (is_silent_ && &flow == &down_) flow.waits_for = Wait::end_of_silence;
      if (due > steady_clock::now()) flow.waits_for = Wait::time;
      if (flow.waits_for == Wait::time) later(due, [this, &flow] { write(flow); });
      if (flow.waits_for != Wait::nothing) return;
      const auto rest = std::string_view{bytes}.substr(flow.written);
      const auto sent = rest.empty() ? std::nullopt : write_some(flow, rest);
      if (!sent) return shut(flow);
      flow.written += *sent;
      flow.waits_for = *sent < rest.size() ? Wait::socket : Wait::nothing;
      if (flow.waits_for != Wait::nothing) return;
      flow.held -= flow.written + kPieceCost;
      relay_.held_ -= std::exchange(flow.written, 0) + kPieceCost;
    }
  }

  void shut(Flow& flow) {
    flow.ended = flow.is_shut = true;
    (void)::shutdown(other(flow).from.get(), SHUT_WR);
    relay_.held_ -= std::exchange(flow.held, 0);
    flow.pieces.clear();
  }

  Relay& relay_;
  Flow up_;                                       ///< From the client.
  Flow down_;                                     ///< From the server.
  std::shared_ptr<pg::Interceptor> interceptor_;  ///< Null in a relay that only delays.
  bool is_connecting_ = false;
  bool is_draining_ = false;
  bool is_silent_ = false;
};

Result<std::unique_ptr<Relay>> Relay::create(Lateness late, Find destination,
                                             std::shared_ptr<ClientFault> fault) {
  auto relay = std::make_unique<Relay>(late, std::move(destination));
  int error = 0;
  relay->call([&] {
    relay->fault_ = std::move(fault);
    if (!relay->listen({tcp::v4(), 0})) error = errno;
    (void)relay->listen({tcp::v6(), relay->port_});  // This machine may have no IPv6.
  });
  if (error == 0) return relay;
  return Error{ErrorCode::unavailable,
               std::string{"the relay cannot listen: "} + std::strerror(error)};
}

void Relay::adopt(Descriptor client, std::shared_ptr<Session> server,
                  std::shared_ptr<pg::Interceptor> interceptor, std::string_view greeting,
                  std::shared_ptr<Session> client_tls) {
  call([&] {
    add_connection(tuned(std::move(client)))
        .begin(std::move(server), std::move(interceptor), greeting, std::move(client_tls));
  });
}

void Relay::arm(std::shared_ptr<ClientFault> fault) {
  const auto end = [this, id = fault ? fault->id : 0] {
    if (fault_ && fault_->id == id) replace_fault(nullptr);
  };
  call([&] { replace_fault(fault); });
  if (fault && fault->order.duration > 0s)
    loop_.schedule(end, steady_clock::now() + fault->order.duration);
}

bool Relay::drain(std::chrono::milliseconds patience) {
  call([this] { std::ranges::for_each(connections_, &Connection::drain); });
  return await([this] { return connections_.empty(); }, patience);
}

bool Relay::settle(std::chrono::milliseconds patience) {
  return await([this] { return std::ranges::none_of(connections_, &Connection::is_busy); },
               patience);
}

void Relay::send_released() {
  loop_.schedule([this] { std::ranges::for_each(connections_, &Connection::resume); });
}

void Relay::call(const std::function<void()>& task, std::chrono::milliseconds delay) {
  const auto once = std::make_shared<std::packaged_task<void()>>(task);
  const auto done = once->get_future();
  loop_.schedule([once] { (*once)(); }, steady_clock::now() + delay);
  done.wait();
}

bool Relay::await(const std::function<bool()>& condition, std::chrono::milliseconds patience) {
  const auto end = steady_clock::now() + patience;
  bool is_true = false;
  for (auto delay = 0ms; !is_true && steady_clock::now() < end; delay = 1ms)
    call([&] { is_true = condition(); }, delay);
  return is_true;
}

void Relay::replace_fault(std::shared_ptr<ClientFault> fault) {
  std::ranges::for_each(connections_, &Connection::close_accounts);
  if (const auto ended = std::exchange(fault_, nullptr)) ended->disarm();
  std::ranges::for_each(connections_, &Connection::resume);
  fault_ = std::move(fault);
  if (fault_ && !fault_->order.hits_transactions() && !fault_->order.at_statement)
    hit_connections();
}

void Relay::hit_connections() {
  for (const auto& connection : connections_) connection->offer_to(*fault_);
  const auto again = [this, id = fault_->id] {
    if (fault_ && fault_->id == id) hit_connections();
  };
  if (fault_->order.every > 0s) loop_.schedule(again, steady_clock::now() + fault_->order.every);
}

bool Relay::listen(tcp::endpoint at) {
  auto socket = listener_at(at);
  if (!socket) return false;
  port_ = at.port();
  Listener& listener = listeners_.emplace_back(Listener{std::move(socket)});
  listener.watch.handler = [this, &listener](std::uint32_t) { accept(listener); };
  return loop_.watch(listener.socket.get(), listener.watch, EPOLLIN);
}

void Relay::accept(Listener& listener) {
  const int from = listener.socket.get();
  Descriptor client{is_full() ? -1
                              : ::accept4(from, nullptr, nullptr, SOCK_CLOEXEC | SOCK_NONBLOCK)};
  if (!client) {  // Clients wait until a connection or a descriptor is free.
    loop_.watch(from, listener.watch, 0);
    loop_.schedule([this, from, &listener] { loop_.watch(from, listener.watch, EPOLLIN); },
                   steady_clock::now() + 50ms);
  } else if (const auto destination = destination_(client.get())) {
    add_connection(std::move(client)).begin(*destination);
  }
}

Relay::Connection& Relay::add_connection(Descriptor client) {
  return **connections_.insert(std::make_shared<Connection>(*this, std::move(client))).first;
}

}  // namespace faultline::relay
