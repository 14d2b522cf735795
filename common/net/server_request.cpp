#include "common/net/server_request.hpp"

#include <boost/asio/dispatch.hpp>
#include <boost/beast/core/buffers_to_string.hpp>
#include <boost/beast/core/flat_buffer.hpp>
#include <boost/beast/http/parser.hpp>
#include <boost/beast/http/read.hpp>
#include <boost/beast/http/write.hpp>
#include <boost/beast/websocket/rfc6455.hpp>

#include <poll.h>

#include "common/net/server_stream.hpp"

namespace faultline::net {

namespace beast = boost::beast;
namespace http = boost::beast::http;
using boost::system::error_code;

namespace {

/// Reads one request and writes its response. The next request on the connection is another object,
/// so a response that comes late or twice never reaches it.
class BeastRequest final : public ServerRequest, public std::enable_shared_from_this<BeastRequest> {
 public:
  BeastRequest(std::shared_ptr<ServerStream> stream, ServerPeer peer,
               std::shared_ptr<const HttpServer::Options> options)
      : stream_(std::move(stream)), peer_(std::move(peer)), options_(std::move(options)) {
    parser_.header_limit(kHeaderMax);
    parser_.body_limit(UINT64_MAX);  // Only `read_body` reads a body, and it has a limit.
  }

  void read_headers(milliseconds patience) {
    stream_->expire_after(patience);
    const auto done = [self = shared_from_this()](error_code error, std::size_t) {
      self->on_headers(error);
    };
    http::async_read_header(*stream_, buffer_, parser_, ServerStream::Done{done});
  }

  const ServerPeer& peer() const override { return peer_; }
  std::string_view method() const override { return parser_.get().method_string(); }
  std::string_view target() const override { return parser_.get().target(); }
  std::string_view header(std::string_view name) const override { return parser_.get()[name]; }
  std::optional<std::uint64_t> body_size() const override { return body_size_; }
  const std::string& body() const override { return parser_.get().body(); }
  void free_body() override { std::string{}.swap(parser_.get().body()); }
  bool wants_websocket() const override { return beast::websocket::is_upgrade(parser_.get()); }
  void expect_upload() override { drain_bytes_ = SIZE_MAX; }

  std::vector<std::string_view> header_names() const override {
    std::vector<std::string_view> names;
    for (const auto& field : parser_.get()) names.emplace_back(field.name_string());
    return names;
  }

  std::vector<std::string_view> headers(std::string_view name) const override {
    std::vector<std::string_view> values;
    for (auto [field, end] = parser_.get().equal_range(name); field != end; ++field)
      values.emplace_back(field->value());
    return values;
  }

  bool has_left() const override {
    pollfd state{stream_->socket().native_handle(), POLLRDHUP, 0};
    return ::poll(&state, 1, 0) > 0;
  }

  void read_body(BodyLimits limits, std::function<void()> then) override {
    slot_ = std::move(limits.slot);
    if (body_size_.value_or(0) > limits.bytes_max) return write(std::move(limits.too_large));
    if (parser_.is_done()) return then();
    parser_.body_limit(limits.bytes_max);
    buffer_.reserve(buffer_.max_size());
    stream_->expire_after(limits.time_max);
    const auto done = [self = shared_from_this(), too_large = std::move(limits.too_large),
                       then = std::move(then)](error_code error, std::size_t) {
      self->stream_->never_expire();
      if (error == http::error::body_limit) return self->write(too_large);
      error ? self->refuse(400, "malformed", "the body is truncated") : then();
    };
    http::async_read(*stream_, buffer_, parser_, ServerStream::Done{done});
  }

  void respond(ServerReply reply) override {
    auto send = [self = shared_from_this(), reply = std::move(reply)]() mutable {
      self->write(std::move(reply));
    };
    boost::asio::dispatch(stream_->get_executor(), std::move(send));
  }

  std::shared_ptr<WebSocket> upgrade(WebSocket::Options options) override {
    is_answered_ = true;
    stream_->put_back(beast::buffers_to_string(buffer_.data()));
    return accept_websocket(stream_, parser_.get(), std::move(options));
  }

 private:
  static constexpr std::uint32_t kHeaderMax = 8192;

  void on_headers(error_code error) {
    stream_->never_expire();
    if (error == http::error::end_of_stream) return finish();
    if (error == http::error::header_limit) {
      return refuse(431, "header_too_large",
                    "the request headers are over the limit of 8192 bytes");
    }
    // Other errors of the parser mean that it is not HTTP; of the socket, that the client has gone.
    if (error.category() == http::make_error_code(http::error::bad_method).category())
      return refuse(400, "malformed", "not HTTP: " + error.message());
    if (error) return;
    if (parser_.get().version() == 11 && parser_.get().count(http::field::host) != 1)
      return refuse(400, "malformed", "there must be one Host header");
    if (!parser_.chunked()) body_size_ = parser_.content_length().value_or(0);
    options_->handle(shared_from_this());
  }

  void refuse(int status, std::string_view code, const std::string& detail) {
    if (!options_->refusal) return;
    auto reply = options_->refusal(status, code, detail);
    reply.closes = true;
    write(std::move(reply));
  }

  void write(ServerReply reply) {
    if (std::exchange(is_answered_, true)) return;
    // Behind a body that was not read, the next request cannot be found.
    const bool stays = !reply.closes && options_->idle_max > milliseconds{0} && parser_.is_done() &&
                       parser_.get().keep_alive();
    response_.result(static_cast<unsigned>(reply.status));
    for (const auto& [name, value] : reply.headers) response_.set(name, value);
    response_.keep_alive(stays);
    if (reply.status != 304) response_.content_length(reply.body.size());
    if (parser_.get().method() != http::verb::head) response_.body() = std::move(reply.body);
    stream_->expire_after(options_->write_max);
    const auto done = [self = shared_from_this(), stays](error_code error, std::size_t) {
      if (!error) stays ? self->read_next() : self->finish();
    };
    http::async_write(*stream_, std::as_const(response_), ServerStream::Done{done});
  }

  void read_next() {
    const auto next = std::make_shared<BeastRequest>(stream_, peer_, options_);
    next->buffer_ = std::move(buffer_);
    next->read_headers(options_->idle_max);
  }

  void finish() {
    stream_->finish(options_->drain_max, drain_bytes_, [self = shared_from_this()] {});
  }

  const std::shared_ptr<ServerStream> stream_;
  const ServerPeer peer_;
  const std::shared_ptr<const HttpServer::Options> options_;
  beast::flat_buffer buffer_{std::size_t{2} * kHeaderMax};
  http::request_parser<http::string_body> parser_;
  std::optional<std::uint64_t> body_size_;
  std::shared_ptr<const void> slot_;
  http::response<http::string_body> response_;
  std::size_t drain_bytes_ = options_->drain_bytes;
  bool is_answered_ = false;
};

}  // namespace

std::string_view reason_phrase(int status) {
  return http::obsolete_reason(http::int_to_status(static_cast<unsigned>(status)));
}

void serve_requests(std::shared_ptr<ServerStream> stream, ServerPeer peer,
                    std::shared_ptr<const HttpServer::Options> options) {
  const auto patience = options->header_max;
  std::make_shared<BeastRequest>(std::move(stream), std::move(peer), std::move(options))
      ->read_headers(patience);
}

}  // namespace faultline::net
