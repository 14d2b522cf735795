#include "exporter/http/http_connection.hpp"

#include <array>
#include <tuple>

#include <boost/asio/write.hpp>

namespace faultline::stream {

namespace asio = boost::asio;
namespace http = boost::beast::http;
using boost::beast::error_code;

void HttpConnection::read(milliseconds patience) {
  parser_.emplace();
  parser_->header_limit(kHeaderMax);
  parser_->body_limit(UINT64_MAX);  // Only `read_body` reads a body, and it has a limit.
  stream_.expires_after(patience);
  http::async_read_header(
      stream_, buffer_, *parser_,
      [self = shared_from_this()](error_code error, std::size_t) { self->on_read(error); });
}

void HttpConnection::on_read(error_code error) {
  if (error == http::error::end_of_stream) return drain();
  if (error == http::error::header_limit) {
    return refuse(
        problem(431, "header_too_large", "the request headers are over the limit of 8192 bytes"));
  }
  // Other errors of the parser mean that it is not HTTP; of the socket, that the client has gone.
  const bool no_http =
      error.category() == http::make_error_code(http::error::bad_method).category();
  if (error && !no_http) return;
  if (error) return refuse(problem(400, "malformed", "not HTTP: " + error.message()));
  const auto& request = parser_->get();
  if (request.version() == 11 && request.count(http::field::host) != 1) {
    return refuse(problem(400, "malformed", "there must be one Host header"));
  }
  on_request();
}

void HttpConnection::read_body(std::uint64_t limit, milliseconds patience, const Reply& too_large,
                               std::function<void()> then) {
  parser_->body_limit(limit);
  buffer_.reserve(buffer_.max_size());
  stream_.expires_after(patience);
  http::async_read(stream_, buffer_, *parser_,
                   [self = shared_from_this(), too_large, then = std::move(then)](error_code error,
                                                                                  std::size_t) {
                     if (error == http::error::body_limit) return self->refuse(too_large);
                     error ? self->refuse(problem(400, "malformed", "the body is truncated"))
                           : then();
                   });
}

void HttpConnection::send(Reply reply, bool keep_alive) {
  http::fields headers;  // A later header replaces an earlier one of the same name.
  headers.set(http::field::server, "faultline-exporter");
  headers.set("X-Content-Type-Options", "nosniff");
  headers.set(http::field::cache_control, "no-store");
  if (!reply.content_type.empty()) headers.set(http::field::content_type, reply.content_type);
  for (const auto& [name, value] : reply.headers) headers.set(name, value);
  if (!keep_alive) headers.set(http::field::connection, "close");
  if (reply.status != 304) {
    headers.set(http::field::content_length, std::to_string(reply.body.size()));
  }
  const auto status = http::int_to_status(static_cast<unsigned>(reply.status));
  head_ = "HTTP/1.1 " + std::to_string(reply.status) + ' ' +
          std::string{http::obsolete_reason(status)} + "\r\n";
  for (const auto& field : headers) {
    head_.append(field.name_string()).append(": ");
    head_.append(field.value()).append("\r\n");
  }
  head_ += "\r\n";
  body_ = parser_->get().method() == http::verb::head ? std::string{} : std::move(reply.body);
  stream_.expires_after(limits_.write);
  asio::async_write(stream_, std::array{asio::buffer(head_), asio::buffer(body_)},
                    [self = shared_from_this(), keep_alive](error_code error, std::size_t) {
                      if (error) return;
                      if (keep_alive) return self->read(self->limits_.idle);
                      self->drain();
                    });
}

void HttpConnection::drain() {
  error_code ignored;
  if (limits_.closes_first)
    std::ignore = stream_.socket().shutdown(asio::ip::tcp::socket::shutdown_send, ignored);
  stream_.expires_after(limits_.drain);
  drain_some();
}

void HttpConnection::drain_some() {
  buffer_.clear();
  stream_.async_read_some(buffer_.prepare(4096),
                          [self = shared_from_this()](error_code error, std::size_t count) {
                            self->drained_ += count;
                            if (!error && self->drained_ < self->limits_.drain_bytes)
                              self->drain_some();
                          });
}

}  // namespace faultline::stream
