#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/ssl/stream.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/beast/core/buffers_prefix.hpp>
#include <boost/beast/core/buffers_range.hpp>
#include <boost/beast/http/message.hpp>
#include <boost/beast/http/string_body.hpp>

#include "common/net/http_server.hpp"

namespace faultline::net {

/// One connection of an HttpServer, with or without TLS, as a stream for Beast. It hides the types
/// of buffers and handlers from the socket, because each pair of them would compile Asio's paths
/// through TCP and TLS again. It belongs to the server's thread.
///
/// Its descriptor stays open as long as it lives, so that any thread may ask whether the client has
/// left. Only a WebSocket closes it earlier.
class ServerStream : public std::enable_shared_from_this<ServerStream> {
 public:
  using executor_type = boost::asio::io_context::executor_type;  // NOLINT(*-identifier-naming)
  using Socket = boost::asio::basic_stream_socket<boost::asio::ip::tcp, executor_type>;
  using Done = std::function<void(boost::system::error_code, std::size_t)>;

  /// The stream holds `slot`, by which the server counts its connections.
  ServerStream(Socket socket, std::shared_ptr<const void> slot)
      : socket_(std::move(socket)), slot_(std::move(slot)) {}

  /// Does the handshake if `tls` is not null, and calls `then` unless that fails. With
  /// `allows_plain`, the client's first byte decides.
  void start(const TlsContext& tls, bool allows_plain, std::function<void()> then);
  /// Makes everything that is pending fail after this time, in place of the last deadline.
  void expire_after(milliseconds time);
  void never_expire() { deadline_.expires_at(SteadyTime::max()); }
  /// Has the next reads return these bytes, which somebody has read too early.
  void put_back(std::string bytes) { unread_ = std::move(bytes); }
  /// Ends our direction, and drops up to `bytes_max` until the client has closed its own. Closing
  /// on unread bytes would reset the connection, and the last response with it.
  void finish(milliseconds time, std::size_t bytes_max, std::function<void()> then);

  [[nodiscard]] Socket& socket() { return socket_; }
  [[nodiscard]] bool uses_tls() const { return tls_ != nullptr; }
  /// Returns the number of bytes that were written since the last call, before encryption.
  std::size_t take_written() { return std::exchange(written_, 0); }

  // What Beast requires of a stream.
  executor_type get_executor() { return socket_.get_executor(); }
  template <class Buffers, class Handler>
  void async_read_some(const Buffers& buffers, Handler&& handler) {
    const auto room = boost::beast::buffers_front(buffers);
    read_some(room, copyable(std::forward<Handler>(handler)));
  }
  template <class Buffers, class Handler>
  void async_write_some(const Buffers& buffers, Handler&& handler) {
    std::vector<boost::asio::const_buffer> pieces;
    for (const auto piece : boost::beast::buffers_range_ref(buffers)) pieces.emplace_back(piece);
    write_some(pieces, copyable(std::forward<Handler>(handler)));
  }

 private:
  template <class Handler>
  static Done copyable(Handler handler) {
    return [held = std::shared_ptr<void>{new Handler(std::move(handler))}](
               boost::system::error_code error, std::size_t count) {
      // Moved out, so that what the handler owns ends with the call.
      Handler once{std::move(*static_cast<Handler*>(held.get()))};
      once(error, count);
    };
  }
  void read_some(boost::asio::mutable_buffer room, Done done);
  void write_some(const std::vector<boost::asio::const_buffer>& pieces, Done done);
  void drain(std::size_t bytes_max, std::function<void()> then);

  Socket socket_;
  std::shared_ptr<const void> slot_;
  TlsContext context_;  // A reload must not free what `tls_` uses.
  std::unique_ptr<boost::asio::ssl::stream<Socket&>> tls_;
  boost::asio::steady_timer deadline_{socket_.get_executor()};
  std::string unread_;
  std::size_t written_ = 0;
};

/// Reads requests from a new connection, and hands them to the handler of `options`.
void serve_requests(std::shared_ptr<ServerStream> stream, ServerPeer peer,
                    std::shared_ptr<const HttpServer::Options> options);

/// Responds to an upgrade, and speaks the WebSocket protocol from then on.
[[nodiscard]] std::shared_ptr<WebSocket> accept_websocket(
    std::shared_ptr<ServerStream> stream,
    const boost::beast::http::request<boost::beast::http::string_body>& request,
    WebSocket::Options options);

}  // namespace faultline::net
