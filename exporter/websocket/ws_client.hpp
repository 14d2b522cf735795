#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string_view>

#include "common/base/clock.hpp"
#include "common/net/server_request.hpp"
#include "exporter/websocket/outbox.hpp"
#include "exporter/websocket/publication.hpp"
#include "exporter/websocket/ws_upgrade.hpp"

namespace faultline::stream {

class Hub;

/// One client of the stream: sends its outbox as fast as the other side reads, answers what the
/// other side says, closes. The server's thread; owned by the hub.
class WsClient final : public net::WebSocket::Handler,
                       public std::enable_shared_from_this<WsClient> {
 public:
  static constexpr std::size_t kMessageMax = 4096;

  WsClient(Protocol protocol, Hub& hub);

  /// Accepts the request to upgrade. Call it before anything else.
  void start(net::ServerRequest& request);
  [[nodiscard]] Protocol protocol() const { return protocol_; }

  // Each begins to send at once, unless an earlier message is still on its way.
  void offer(const Publication& publication);
  void offer_whole(const Publication& publication);
  void offer_news(const Frame& frame);
  void offer_change(const RangesNews& ranges);
  /// Sends `heartbeat`, or a ping to a client without subprotocol.
  void offer_sign_of_life(const Frame& heartbeat);
  /// What is still in the outbox is not sent.
  void close(net::WebSocket::CloseCode code, std::string_view reason);

  /// Gives up on a client that reads nothing. From time to time.
  void look_after(SteadyTime now);
  [[nodiscard]] bool gone() const { return !socket_; }
  [[nodiscard]] bool watches_ranges() const { return watches_ranges_ && !gone(); }
  [[nodiscard]] std::optional<std::int64_t> followed_range() const {
    return watches_ranges() ? followed_range_ : std::nullopt;
  }

 private:
  void on_open() override;
  void on_sent(std::size_t bytes) override;
  void on_message(std::string_view message, bool is_text) override;
  void on_end() override;

  [[nodiscard]] bool is_served() const { return !gone() && !is_closing_; }
  void flush();
  void subscribe(std::optional<std::int64_t> follow);
  void watch_ranges();
  void drop(std::string_view why);  ///< It cannot keep up.

  std::shared_ptr<net::WebSocket> socket_;
  Protocol protocol_;
  bool is_closing_ = false;
  bool watches_ranges_ = false;
  std::optional<std::int64_t> followed_range_;
  Hub& hub_;
  Outbox outbox_;
  std::optional<SteadyTime> sending_since_;  // Of the message on its way, or of the handshake.
};

}  // namespace faultline::stream
