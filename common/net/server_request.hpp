#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/base/clock.hpp"
#include "common/net/websocket.hpp"

namespace faultline::net {

/// A response of an HttpServer, which adds `Content-Length` and leaves out the body for HEAD.
struct ServerReply {
  int status = 200;
  std::vector<std::pair<std::string, std::string>> headers = {};  ///< The last of a name counts.
  std::string body = {};
  bool closes = false;  ///< The connection ends, even if the client wants to keep it.
};

/// Returns the usual words for a status, such as "Not Found".
[[nodiscard]] std::string_view reason_phrase(int status);

/// Describes the other end of a connection.
struct ServerPeer {
  std::string address;
  bool is_owner = false;  ///< See `is_from_owner`.
  bool uses_tls = false;
  SteadyTime connected_at = {};
};

/// One request to an HttpServer, whose headers have been read. A handler keeps it until it has the
/// response. If the handler drops it without one, the connection ends. The views that it returns
/// last as long as it does.
///
/// Any thread may call `respond` and the const functions. The others belong to the server's thread.
class ServerRequest {
 public:
  struct BodyLimits {
    std::uint64_t bytes_max = 0;
    milliseconds time_max{0};
    ServerReply too_large = {};
    /// The request holds it until the response is written, so a handler can count large bodies.
    std::shared_ptr<const void> slot = {};
  };

  virtual ~ServerRequest() = default;

  [[nodiscard]] virtual const ServerPeer& peer() const = 0;
  [[nodiscard]] virtual std::string_view method() const = 0;
  [[nodiscard]] virtual std::string_view target() const = 0;
  [[nodiscard]] virtual std::vector<std::string_view> header_names() const = 0;
  /// Returns the value of every header of this name.
  [[nodiscard]] virtual std::vector<std::string_view> headers(std::string_view name) const = 0;
  /// Returns the value of the first header of this name, or an empty text.
  [[nodiscard]] virtual std::string_view header(std::string_view name) const = 0;
  /// Returns the size that the headers announce. That of a chunked body is unknown.
  [[nodiscard]] virtual std::optional<std::uint64_t> body_size() const = 0;
  /// Returns what `read_body` has read.
  [[nodiscard]] virtual const std::string& body() const = 0;
  /// Gives the memory of the body back.
  virtual void free_body() = 0;
  [[nodiscard]] virtual bool wants_websocket() const = 0;
  /// Returns whether the client has closed the connection, or its own direction of it. TCP cannot
  /// tell these apart.
  [[nodiscard]] virtual bool has_left() const = 0;

  /// Reads the body and calls `then`, or else refuses the request.
  virtual void read_body(BodyLimits limits, std::function<void()> then) = 0;
  /// Lifts `drain_bytes`. A browser reads no refusal before it has sent its whole upload.
  virtual void expect_upload() = 0;
  /// Sends the response. Only the first one counts. If the body was not read, the connection ends.
  virtual void respond(ServerReply reply) = 0;
  /// Responds with 101, and turns the connection into a WebSocket.
  [[nodiscard]] virtual std::shared_ptr<WebSocket> upgrade(WebSocket::Options options) = 0;
};

}  // namespace faultline::net
