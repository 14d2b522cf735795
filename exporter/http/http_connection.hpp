#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include <boost/asio/steady_timer.hpp>
#include <boost/beast/core/flat_buffer.hpp>
#include <boost/beast/core/tcp_stream.hpp>
#include <boost/beast/http.hpp>

#include "exporter/http/pages.hpp"
#include "exporter/websocket/options_and_stats.hpp"

namespace faultline::stream {

/// The server's end of one HTTP/1.1 connection, on the main port or the gate's. It reads requests
/// and writes replies within its limits, and a derived class answers. It lives while an operation
/// is pending, and belongs to the thread of its socket.
class HttpConnection : public std::enable_shared_from_this<HttpConnection> {
 public:
  /// Closing on unread bytes would reset the connection, and the last reply with it. So the
  /// connection first drains: it reads and drops bytes until the client has hung up.
  struct Limits {
    milliseconds idle{0};  ///< Until the next request on the same connection.
    milliseconds write{0};
    milliseconds drain{0};
    std::size_t drain_bytes = SIZE_MAX;
    bool closes_first = false;  ///< It ends its own direction before it drains.
  };

  HttpConnection(boost::asio::ip::tcp::socket socket, ConnectionSlot slot, Limits limits)
      : stream_(std::move(socket)), slot_(std::move(slot)), limits_(limits) {}
  virtual ~HttpConnection() = default;

  /// Reads the headers of the next request, and calls `on_request` unless they are malformed.
  void read(milliseconds patience);

 protected:
  virtual void on_request() = 0;
  /// Reads the body into the parser, and calls `then`. A body over `limit` gets `too_large`.
  void read_body(std::uint64_t limit, milliseconds patience, const Reply& too_large,
                 std::function<void()> then);
  /// Writes a reply, and then reads the next request or ends the connection.
  virtual void send(Reply reply, bool keep_alive);
  void refuse(Reply reply) { send(std::move(reply), false); }

  static constexpr std::uint32_t kHeaderMax = 8192;
  boost::beast::tcp_stream stream_;
  boost::asio::steady_timer timer_{stream_.get_executor()};
  ConnectionSlot slot_;
  Limits limits_;
  boost::beast::flat_buffer buffer_{kHeaderMax + 8192};
  std::optional<boost::beast::http::request_parser<boost::beast::http::string_body>> parser_;
  std::string head_;  ///< The status line and the headers that are being written.

 private:
  void on_read(boost::beast::error_code error);
  void drain();
  void drain_some();

  std::string body_;
  std::size_t drained_ = 0;
};

}  // namespace faultline::stream
