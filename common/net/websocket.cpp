#include "common/net/websocket.hpp"

#include <tuple>

#include <boost/beast/core/flat_buffer.hpp>
#include <boost/beast/websocket/stream.hpp>

#include <netinet/tcp.h>

#include "common/net/server_stream.hpp"

namespace faultline::net {

namespace beast = boost::beast;
namespace http = boost::beast::http;
namespace websocket = boost::beast::websocket;
using boost::system::error_code;

/// How long a client may take to read a close frame and to hang up.
constexpr milliseconds kCloseMax{2000};

/// Beast calls this function to end a connection at once.
void beast_close_socket(ServerStream& stream) {
  error_code ignored;
  std::ignore = stream.socket().close(ignored);
}

/// Beast calls this function to end a connection after a close frame.
template <class Handler>
void async_teardown(beast::role_type /*role*/, ServerStream& stream, Handler&& handler) {
  const auto held = std::make_shared<std::decay_t<Handler>>(std::forward<Handler>(handler));
  stream.finish(kCloseMax, SIZE_MAX, [held] { (*held)(error_code{}); });
}

namespace {

class BeastWebSocket final : public WebSocket, public std::enable_shared_from_this<BeastWebSocket> {
 public:
  BeastWebSocket(std::shared_ptr<ServerStream> stream, std::weak_ptr<Handler> handler)
      : stream_(std::move(stream)), handler_(std::move(handler)) {}

  void accept(const http::request<http::string_body>& request, const Options& options) {
    // Without it, the kernel would wait for a quarter of an hour.
    set_option(IPPROTO_TCP, TCP_USER_TIMEOUT, static_cast<int>(options.unacknowledged_max.count()));
    frames_.auto_fragment(false);
    frames_.read_message_max(options.message_max);
    frames_.set_option(websocket::stream_base::decorator(
        [server = options.server, chosen = options.subprotocol](websocket::response_type& reply) {
          reply.set(http::field::server, server);
          if (!chosen.empty()) reply.set(http::field::sec_websocket_protocol, chosen);
        }));
    frames_.async_accept(request, [self = shared_from_this()](error_code error) {
      if (error) return self->end();
      self->is_open_ = true;
      self->stream_->take_written();
      self->read();
      if (const auto handler = self->handler_.lock()) handler->on_open();
    });
  }

  void send(std::shared_ptr<const std::string> text) override {
    const boost::asio::const_buffer bytes{text->data(), text->size()};
    frames_.async_write(
        bytes, [self = shared_from_this(), text = std::move(text)](error_code error, std::size_t) {
          // After an error the read fails too, but only once a close frame has had its answer.
          const auto handler = self->handler_.lock();
          if (handler && !error) handler->on_sent(self->stream_->take_written());
        });
  }

  void ping() override {
    if (!is_open_ || std::exchange(is_pinging_, true)) return;
    frames_.async_ping({}, [self = shared_from_this()](error_code) { self->is_pinging_ = false; });
  }

  void close(CloseCode code, std::string_view reason) override {
    stream_->expire_after(kCloseMax);
    if (!std::exchange(is_open_, false)) return;
    const websocket::close_reason why{static_cast<websocket::close_code>(code),
                                      reason.substr(0, websocket::reason_string::static_capacity)};
    frames_.async_close(why, [self = shared_from_this()](error_code) { self->end(); });
  }

  void reset() override {
    handler_.reset();
    set_option(SOL_SOCKET, SO_LINGER, linger{1, 0});
    end();
  }

 private:
  void read() {
    frames_.async_read(message_, [self = shared_from_this()](error_code error, std::size_t) {
      error ? self->end() : self->on_message();
    });
  }

  void on_message() {
    const std::string_view text{static_cast<const char*>(message_.data().data()), message_.size()};
    if (const auto handler = handler_.lock()) handler->on_message(text, frames_.got_text());
    message_.clear();
    if (is_open_) read();
  }

  void end() {
    is_open_ = false;
    beast_close_socket(*stream_);
    if (const auto handler = std::exchange(handler_, {}).lock()) handler->on_end();
  }

  /// Not all kernels know all options, and none is needed to be correct.
  void set_option(int level, int name, const auto& value) {
    (void)::setsockopt(stream_->socket().native_handle(), level, name, &value, sizeof value);
  }

  const std::shared_ptr<ServerStream> stream_;
  std::weak_ptr<Handler> handler_;
  websocket::stream<ServerStream&, false> frames_{*stream_};  // Without compression.
  beast::flat_buffer message_;
  bool is_open_ = false;
  bool is_pinging_ = false;
};

}  // namespace

std::shared_ptr<WebSocket> accept_websocket(std::shared_ptr<ServerStream> stream,
                                            const http::request<http::string_body>& request,
                                            WebSocket::Options options) {
  auto socket = std::make_shared<BeastWebSocket>(std::move(stream), std::move(options.handler));
  socket->accept(request, options);
  return socket;
}

}  // namespace faultline::net
