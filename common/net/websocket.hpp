#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "common/base/clock.hpp"

namespace faultline::net {

/// The server's end of a WebSocket, which sends one message at a time. It answers pings, and closes
/// on whatever breaks the protocol. It belongs to the thread of its HttpServer.
class WebSocket {
 public:
  /// Learns what happens, always in a later turn of the event loop.
  class Handler {
   public:
    virtual ~Handler() = default;
    /// The response to the upgrade has been written, so `send` may be called.
    virtual void on_open() = 0;
    /// The message has been written, so `send` may be called again. `bytes` counts whole frames.
    virtual void on_sent(std::size_t bytes) = 0;
    virtual void on_message(std::string_view message, bool is_text) = 0;
    /// The connection has ended, other than by `reset`. Nothing follows.
    virtual void on_end() = 0;
  };
  struct Options {
    std::weak_ptr<Handler> handler;
    std::string server;       ///< For the header `Server`.
    std::string subprotocol;  ///< Empty: none.
    std::size_t message_max = 0;
    milliseconds unacknowledged_max{0};  ///< Ends the connection to a machine that has vanished.
  };
  enum class CloseCode : std::uint16_t { going_away = 1001, policy = 1008 };

  virtual ~WebSocket() = default;

  /// Sends a text without copying it, so all clients can share it.
  virtual void send(std::shared_ptr<const std::string> text) = 0;
  /// Sends a ping, unless the last one is still on its way.
  virtual void ping() = 0;
  /// Closes after the message that is being sent. The client gets two seconds to respond.
  virtual void close(CloseCode code, std::string_view reason) = 0;
  /// Ends the connection at once, and discards what the kernel still holds for it.
  virtual void reset() = 0;
};

}  // namespace faultline::net
