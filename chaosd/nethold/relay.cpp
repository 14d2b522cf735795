#include "chaosd/nethold/relay.hpp"

#include <algorithm>
#include <array>
#include <deque>
#include <string>
#include <string_view>

#include <linux/netfilter_ipv4.h>
#include <boost/asio/ip/v6_only.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/write.hpp>

#include "common/base/clock.hpp"

namespace faultline::nethold {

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
    if (relay_.fault_ != nullptr) watch_.emplace();
  }
  /// If it did not end by itself, both ends are reset.
  ~Connection() {
    relay_.connections_.erase(this);
    relay_.notice_drained();
    if (ended_ == 2) return;
    for (tcp::socket* socket : {&client_, &server_}) {
      error_code ignored;
      socket->set_option(tcp::socket::linger{true, 0}, ignored);
      socket->close(ignored);  // The socket's own destructor would lift that option.
    }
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

  /// Passes no more requests, and has the node close the session once it has replied.
  void drain() {
    if (!std::exchange(up_.ended, true)) is_draining_ = true;
    const bool awaits = watch_ && watch_->awaits_reply() && !watch_->has_ended();
    if (!awaits && std::exchange(is_draining_, false)) push(up_, {});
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
    asio::steady_timer timer;
    std::deque<Piece> pieces;
    std::size_t held = 0;
    bool reads = false;
    bool ended = false;  ///< Nothing is read any more.
  };

  [[nodiscard]] bool has_room(const Flow& flow) const {
    return flow.held < kEnough || (flow.held < kMost && relay_.held_ < kMostTogether);
  }

  void read(Flow& flow) {
    if (flow.reads || flow.ended || !has_room(flow)) return;
    flow.reads = true;
    // Without a buffer while nothing arrives.
    flow.from.async_wait(
        tcp::socket::wait_read, [this, &flow, self = shared_from_this()](error_code) {
          flow.reads = false;
          if (flow.ended) return;
          std::array<char, kPiece> bytes;  // NOLINT(cppcoreguidelines-pro-type-member-init)
          error_code error;
          const auto size = flow.from.read_some(asio::buffer(bytes), error);
          if (error != asio::error::would_block) {
            flow.ended = error.failed();
            pass(flow, {bytes.data(), size});
          }
          read(flow);
        });
  }

  void pass(Flow& flow, std::string_view bytes) {
    if (!watch_) return push(flow, bytes);
    if (&flow == &up_) {
      watch_->from_client(bytes);
      return push(flow, bytes);
    }
    const auto reply = bytes.empty() ? watch_->rest() : watch_->from_server(bytes, relay_.fault_);
    if (!reply.empty()) push(flow, reply);
    if (bytes.empty()) push(flow, {});
    if (is_draining_ || watch_->has_ended()) drain();
  }

  void push(Flow& flow, std::string_view bytes) {
    if (relay_.late_.delay == 0us && flow.pieces.empty() && !bytes.empty()) {
      error_code ignored;  // Then the rest waits, or meets the error again.
      bytes.remove_prefix(flow.to.write_some(asio::buffer(bytes), ignored));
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
    flow.timer.async_wait([this, &flow, self = shared_from_this()](error_code) {
      const std::string& bytes = flow.pieces.front().bytes;
      if (bytes.empty()) return end(flow);
      asio::async_write(flow.to, asio::buffer(bytes), [this, &flow, self](error_code error, auto) {
        const auto gone = flow.pieces.front().bytes.size() + kPieceCost;
        flow.held -= gone;
        relay_.held_ -= gone;
        flow.pieces.pop_front();
        if (error) return end(flow);
        if (!flow.pieces.empty()) write(flow);
        read(flow);
      });
    });
  }

  void end(Flow& flow) {
    error_code ignored;
    flow.ended = true;
    flow.to.shutdown(tcp::socket::shutdown_send, ignored);
    for (const auto& piece : flow.pieces) relay_.held_ -= piece.bytes.size() + kPieceCost;
    flow.pieces.clear();
    if (++ended_ < 2) return;
    client_.close(ignored);
    server_.close(ignored);
  }

  Relay& relay_;
  tcp::socket client_;
  tcp::socket server_;
  Flow up_{client_, server_};
  Flow down_{server_, client_};
  int ended_ = 0;  ///< Directions.
  std::optional<CommitWatch> watch_;
  bool is_draining_ = false;
};

Result<std::unique_ptr<Relay>> Relay::create(Lateness late, Find destination, ClientFault* fault) {
  std::unique_ptr<Relay> relay{new Relay{late, std::move(destination), fault}};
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
  relay->thread_ = std::jthread{[&io = relay->io_] { io.run(); }};
  return relay;
}

Relay::~Relay() { io_.stop(); }

void Relay::drain(std::chrono::milliseconds patience) {
  std::promise<void> promise;
  const auto drained = promise.get_future();
  asio::post(io_, [this, promise = std::move(promise)]() mutable {
    drained_ = std::move(promise);
    for (Connection* const connection : connections_) connection->drain();
    notice_drained();
  });
  (void)drained.wait_for(patience);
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
  if (connections_.size() >= kMostConnections) return accept_later(listener);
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

std::optional<tcp::endpoint> original_destination(tcp::socket& client,
                                                  const std::vector<std::int64_t>& ports) {
  error_code error;
  tcp::endpoint found = client.local_endpoint(error);
  const int level = found.protocol() == tcp::v6() ? IPPROTO_IPV6 : IPPROTO_IP;
  auto size = static_cast<socklen_t>(found.size());
  // The number is the same in both families.
  if (::getsockopt(client.native_handle(), level, SO_ORIGINAL_DST, found.data(), &size) != 0 ||
      std::find(ports.begin(), ports.end(), found.port()) == ports.end()) {
    return std::nullopt;
  }
  return found;
}

}  // namespace faultline::nethold
