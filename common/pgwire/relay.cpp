#include "common/pgwire/relay.hpp"

#include <algorithm>
#include <array>
#include <deque>
#include <string>
#include <string_view>

#include <fcntl.h>
#include <poll.h>
#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/ip/v6_only.hpp>
#include <boost/asio/post.hpp>

#include "common/base/clock.hpp"
#include "common/pgwire/commit_watch.hpp"

namespace faultline::relay {

namespace asio = boost::asio;
using namespace std::chrono_literals;
using boost::system::error_code;

namespace {

constexpr int kSocketBuffer = 65536;  // Else the kernel holds megabytes for a silent reader.
constexpr auto kPause = 50ms;         // Until it accepts again.
// What a piece costs beside its bytes, so that many small ones count as what they are.
constexpr std::size_t kPieceCost = 96;

void tune(tcp::socket& socket) {
  error_code ignored;
  socket.set_option(tcp::no_delay{true}, ignored);
  socket.set_option(tcp::socket::send_buffer_size{kSocketBuffer}, ignored);
  socket.set_option(tcp::socket::receive_buffer_size{kSocketBuffer}, ignored);
  socket.non_blocking(true, ignored);
}

}  // namespace

/// One client, and the connection to the node that was opened for it. Its handlers own it.
class Relay::Connection : public std::enable_shared_from_this<Connection> {
 public:
  Connection(Relay& relay, tcp::socket client)
      : relay_(relay), client_(std::move(client)), server_(relay.io_) {
    relay_.connections_.insert(this);
    relay_.connections_count_ += 1;
    if (relay_.fault_ != nullptr) watch_.emplace();
  }
  /// If it did not end by itself, both ends are reset.
  ~Connection() {
    reset();
    relay_.held_ -= up_.held + down_.held;
    relay_.connections_.erase(this);
    relay_.connections_count_ -= 1;
    relay_.notice_drained();
  }
  Connection(const Connection&) = delete;
  Connection& operator=(const Connection&) = delete;

  void begin(const tcp::endpoint& destination) {
    error_code ignored;  // It cannot connect then.
    server_.open(destination.protocol(), ignored);
    tune(client_);
    tune(server_);
    server_.async_connect(destination, [self = shared_from_this()](error_code error) {
      // One that was accepted and reset at once may have said why.
      if (error && error != asio::error::connection_reset) return;
      self->read(self->up_);
      self->read(self->down_);
    });
  }

  void begin(std::shared_ptr<Session> session, std::string application, std::string_view greeting,
             std::shared_ptr<Session> client_tls) {
    error_code error;
    server_.assign(tcp::v4(), ::fcntl(session->socket(), F_DUPFD_CLOEXEC, 0), error);
    if (error) return;
    down_.source = up_.sink = std::move(session);
    up_.source = down_.sink = std::move(client_tls);
    watch_.emplace(std::move(application));
    tune(client_);
    push(down_, greeting);
    read(up_);
    read(down_);
  }

  /// Passes no more requests, and has the node close the session once it has replied.
  void drain() {
    if (!std::exchange(up_.ended, true)) is_draining_ = true;
    const bool awaits = watch_ && watch_->awaits_reply() && !watch_->has_ended() && !down_.ended;
    if (!awaits && std::exchange(is_draining_, false)) push(up_, {});
  }

  /// Resets, silences or ends the connection, if the fault chooses it.
  void strike(ClientFault& fault) {
    if (!watch_ || !watch_->is_users() || up_.ended || !fault.takes({})) return;
    fault.note_hit({watch_->application()});
    if (fault.order.effect == ClientFault::Effect::drain) return end_in_order();
    suffer(fault);
  }

  /// Returns whether the server may still act on something that the client has done.
  [[nodiscard]] bool is_busy() {
    pollfd unread{client_.native_handle(), POLLIN, 0};
    return up_.ended || (watch_ && watch_->awaits_reply()) || ::poll(&unread, 1, 0) > 0;
  }

  /// Goes on with what has waited for the fault.
  void go_on() {
    if (watch_) pass(watch_->from_client({}, relay_.fault_.get()));
  }

  /// Goes on after a fault has ended.
  void resume() {
    if (std::exchange(is_silent_, false)) listen_again(client_.native_handle());
    if (std::exchange(down_.is_paused, false)) write(down_);
    go_on();
  }

 private:
  struct Piece {
    SteadyTime due;
    std::string bytes;  ///< Empty: the end of the stream.
  };
  /// One direction.
  struct Flow {
    Flow(tcp::socket& sender, tcp::socket& receiver)
        : from(sender), to(receiver), timer(sender.get_executor()) {}
    tcp::socket& from;
    tcp::socket& to;
    std::shared_ptr<Session> source;  ///< Reads `from`, unless that is a plain socket of our own.
    std::shared_ptr<Session> sink;    ///< Writes `to` likewise.
    asio::steady_timer timer;
    std::deque<Piece> pieces;
    std::size_t held = 0;
    std::size_t written = 0;  ///< Of the first piece.
    bool reads = false;
    bool ended = false;      ///< Nothing is read any more.
    bool is_shut = false;    ///< Nothing is written any more.
    bool is_paused = false;  ///< Its pieces wait for the end of a silence.
  };

  void reset() {
    for (Flow* const flow : {&up_, &down_}) {
      error_code ignored;
      flow->ended = true;
      flow->from.set_option(tcp::socket::linger{true, 0}, ignored);
      flow->from.close(ignored);  // The socket's own destructor would lift that option.
    }
  }

  /// Ends the session as a draining node does, which waits so long for an open transaction.
  void end_in_order() {
    constexpr auto kDrainWait = 11s;
    if (watch_) pass(watch_->drain(false, relay_.fault_.get()));
    const auto timer = std::make_shared<asio::steady_timer>(relay_.io_, kDrainWait);
    timer->async_wait([this, timer, alive = weak_from_this()](error_code) {
      if (const auto self = alive.lock(); self && watch_)
        pass(watch_->drain(true, relay_.fault_.get()));
    });
  }

  void suffer(const ClientFault& fault) {
    if (fault.order.effect == ClientFault::Effect::reset) return reset();
    if (fault.order.effect == ClientFault::Effect::silence && !std::exchange(is_silent_, true))
      silence(client_.native_handle());
  }

  /// Both work as those of Session do.
  std::optional<std::size_t> read_some(Flow& flow, std::span<char> bytes) {
    if (flow.source) return flow.source->read(bytes);
    error_code error;
    const auto size = flow.from.read_some(asio::buffer(bytes.data(), bytes.size()), error);
    return error && error != asio::error::would_block ? std::nullopt : std::optional{size};
  }
  std::optional<std::size_t> write_some(Flow& flow, std::string_view bytes) {
    if (flow.sink && flow.to.is_open()) return flow.sink->write(bytes);
    error_code error;
    const auto size = flow.to.write_some(asio::buffer(bytes), error);
    return error && error != asio::error::would_block ? std::nullopt : std::optional{size};
  }

  [[nodiscard]] bool has_room(const Flow& flow) const {
    if (&flow == &up_ && watch_ && watch_->holds_request()) return false;
    return flow.held < kEnough || (flow.held < kMost && relay_.held_ < kMostTogether);
  }

  void read(Flow& flow) {
    if (flow.reads || flow.ended || !has_room(flow)) return;
    flow.reads = true;
    // Without a buffer while nothing arrives.
    flow.from.async_wait(
        tcp::socket::wait_read, [this, &flow, self = shared_from_this()](error_code) {
          flow.reads = false;
          if (flow.ended || !has_room(flow)) return;
          std::array<char, kPiece> bytes;  // NOLINT(cppcoreguidelines-pro-type-member-init)
          const auto size = read_some(flow, bytes);
          if (!size) return pass_end(flow);
          if (*size > 0) pass(flow, {bytes.data(), *size});
          read(flow);
        });
  }

  void pass(Flow& flow, std::string_view bytes) {
    if (!watch_) return push(flow, bytes);
    ClientFault* const fault = relay_.fault_.get();
    pass(&flow == &up_ ? watch_->from_client(bytes, fault) : watch_->from_server(bytes, fault));
  }

  void pass(const CommitWatch::Output& output) {
    if (!watch_) return;
    if (!output.to_server.empty()) push(up_, output.to_server);
    if (!output.to_client.empty()) push(down_, output.to_client);
    if (watch_->is_struck() && relay_.fault_) suffer(*relay_.fault_);
    if (is_draining_ || watch_->has_ended()) drain();
    read(up_);
  }

  void pass_end(Flow& flow) {
    flow.ended = true;
    if (watch_ && &flow == &down_) {
      watch_->note_closed(relay_.fault_.get());
      pass({"", watch_->rest()});
    }
    push(flow, {});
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
    auto due = std::chrono::steady_clock::now() + std::max(late, 0us);
    if (!flow.pieces.empty())
      due = std::max(due, flow.pieces.back().due);  // They keep their order.
    flow.pieces.push_back({due, std::string{bytes}});
    flow.held += bytes.size() + kPieceCost;
    relay_.held_ += bytes.size() + kPieceCost;
    if (flow.pieces.size() == 1) write(flow);
  }

  /// Sends the first piece when it is due, and then the next.
  void write(Flow& flow) {
    flow.timer.expires_at(flow.pieces.front().due);
    flow.timer.async_wait(
        [this, &flow, self = shared_from_this()](error_code) { write_due(flow); });
  }

  void write_due(Flow& flow) {
    flow.is_paused = is_silent_ && &flow == &down_;
    if (flow.is_paused) return;
    const std::string_view bytes = flow.pieces.front().bytes;
    const auto sent = bytes.empty() ? std::nullopt : write_some(flow, bytes.substr(flow.written));
    if (!sent) return end(flow);
    flow.written += *sent;
    if (flow.written < bytes.size()) {
      return flow.to.async_wait(tcp::socket::wait_write, [this, &flow, self = shared_from_this()](
                                                             error_code) { write_due(flow); });
    }
    const auto gone = std::exchange(flow.written, 0) + kPieceCost;
    flow.held -= gone;
    relay_.held_ -= gone;
    flow.pieces.pop_front();
    if (!flow.pieces.empty()) write(flow);
    read(flow);
  }

  void end(Flow& flow) {
    error_code ignored;
    flow.ended = flow.is_shut = true;
    flow.to.shutdown(tcp::socket::shutdown_send, ignored);
    relay_.held_ -= std::exchange(flow.held, 0);
    flow.pieces.clear();
    if (!up_.is_shut || !down_.is_shut) return;
    client_.close(ignored);
    server_.close(ignored);
  }

  Relay& relay_;
  tcp::socket client_;
  tcp::socket server_;
  Flow up_{client_, server_};
  Flow down_{server_, client_};
  std::optional<CommitWatch> watch_;
  bool is_draining_ = false;
  bool is_silent_ = false;
};

Result<std::unique_ptr<Relay>> Relay::create(Lateness late, Find destination,
                                             std::shared_ptr<ClientFault> fault) {
  std::unique_ptr<Relay> relay{new Relay{late, std::move(destination), std::move(fault)}};
  try {
    relay->listen({tcp::v4(), 0});
  } catch (const boost::system::system_error& error) {
    return Error{ErrorCode::unavailable, std::string{"the relay cannot listen: "} + error.what()};
  }
  relay->port_ = relay->listeners_.front().local_endpoint().port();
  try {
    relay->listen({tcp::v6(), relay->port_});
  } catch (const boost::system::system_error&) {
    // This machine has no IPv6.
  }
  relay->start();
  return relay;
}

Relay::~Relay() { io_.stop(); }

void Relay::start() {
  thread_ = std::jthread{[this, busy = asio::make_work_guard(io_)] { io_.run(); }};
}

void Relay::adopt(Descriptor client, std::shared_ptr<Session> server, std::string application,
                  std::string greeting, std::shared_ptr<Session> client_tls) {
  asio::post(io_, [this, client = std::move(client), server = std::move(server),
                   application = std::move(application), greeting = std::move(greeting),
                   client_tls = std::move(client_tls)]() mutable {
    tcp::socket socket{io_};
    error_code error;
    socket.assign(tcp::v4(), client.get(), error);
    if (error) return;
    (void)client.release();
    std::make_shared<Connection>(*this, std::move(socket))
        ->begin(server, application, greeting, client_tls);
  });
}

void Relay::arm(std::shared_ptr<ClientFault> fault, std::chrono::milliseconds duration) {
  std::promise<void> promise;
  const auto armed = promise.get_future();
  asio::post(io_,
             [this, fault = std::move(fault), duration, promise = std::move(promise)]() mutable {
               replace_fault(fault);
               fault_end_.expires_at(duration > 0ms ? std::chrono::steady_clock::now() + duration
                                                    : SteadyTime::max());
               fault_end_.async_wait([this, fault](error_code cancelled) {
                 if (!cancelled && fault == fault_) replace_fault(nullptr);
               });
               promise.set_value();
             });
  armed.wait();
}

void Relay::replace_fault(std::shared_ptr<ClientFault> fault) {
  if (const auto ended = std::exchange(fault_, nullptr)) ended->disarm();
  for (Connection* const connection : connections_) connection->resume();
  fault_ = std::move(fault);
  if (fault_ && !fault_->order.hits_transactions() && !fault_->order.at_statement) strike();
}

void Relay::strike() {
  for (Connection* const connection : connections_) connection->strike(*fault_);
  if (fault_->order.every == 0s) return;
  next_strike_.expires_after(fault_->order.every);
  next_strike_.async_wait([this, id = fault_->id](error_code cancelled) {
    if (!cancelled && fault_ && fault_->id == id) strike();
  });
}

bool Relay::drain(std::chrono::milliseconds patience) {
  std::promise<void> promise;
  const auto drained = promise.get_future();
  asio::post(io_, [this, promise = std::move(promise)]() mutable {
    drained_ = std::move(promise);
    for (Connection* const connection : connections_) connection->drain();
    notice_drained();
  });
  return drained.wait_for(patience) == std::future_status::ready;
}

bool Relay::settle(std::chrono::milliseconds patience) {
  const auto answer = std::make_shared<std::promise<bool>>();
  auto is_settled = answer->get_future();
  asio::post(io_, [this, answer, end = std::chrono::steady_clock::now() + patience] {
    look_until_settled(answer, end);
  });
  return is_settled.get();
}

void Relay::look_until_settled(const std::shared_ptr<std::promise<bool>>& answer, Deadline end) {
  const bool is_settled = std::ranges::none_of(connections_, &Connection::is_busy);
  if (is_settled || std::chrono::steady_clock::now() >= end) return answer->set_value(is_settled);
  const auto timer = std::make_shared<asio::steady_timer>(io_, 1ms);
  timer->async_wait([this, answer, end, timer](error_code) { look_until_settled(answer, end); });
}

void Relay::go_on() {
  asio::post(io_, [this] {
    for (Connection* const connection : connections_) connection->go_on();
  });
}

void Relay::notice_drained() {
  if (!drained_ || !connections_.empty()) return;
  drained_->set_value();
  drained_.reset();
}

void Relay::listen(const tcp::endpoint& at) {
  tcp::acceptor listener{io_, at.protocol()};
  if (at.protocol() == tcp::v6()) listener.set_option(asio::ip::v6_only{true});
  // An accepted socket has what its listener has; the window is agreed on before that.
  listener.set_option(tcp::acceptor::receive_buffer_size{kSocketBuffer});
  listener.bind(at);
  listener.listen();
  accept(listeners_.emplace_back(std::move(listener)));
}

void Relay::accept(tcp::acceptor& listener) {
  if (is_full()) return accept_later(listener);
  listener.async_accept([this, &listener](error_code error, tcp::socket client) {
    if (error) return accept_later(listener);  // No descriptor is free.
    if (const auto destination = destination_(client)) {
      std::make_shared<Connection>(*this, std::move(client))->begin(*destination);
    }
    accept(listener);
  });
}

void Relay::accept_later(tcp::acceptor& listener) {
  const auto timer = std::make_shared<asio::steady_timer>(io_, kPause);
  timer->async_wait([this, &listener, timer](error_code) { accept(listener); });
}

}  // namespace faultline::relay
