#include "exporter/websocket/ws_client.hpp"

#include <chrono>
#include <string>
#include <utility>

#include "common/wire/frame_json.hpp"
#include "exporter/websocket/hub.hpp"

namespace faultline::stream {

WsClient::WsClient(Protocol protocol, Hub& hub)
    : protocol_(protocol), hub_(hub), outbox_(protocol, hub.options().events_max) {}

void WsClient::start(net::ServerRequest& request) {
  const std::string subprotocol{protocol_ == Protocol::bare ? "" : kSubprotocolV1};
  sending_since_ = std::chrono::steady_clock::now();
  socket_ = request.upgrade({.handler = weak_from_this(),
                             .server = "faultline-exporter",
                             .subprotocol = subprotocol,
                             .message_max = kMessageMax,
                             .unacknowledged_max = 2 * hub_.options().write_max});
}

void WsClient::offer(const Publication& publication) {
  if (!is_served()) return;
  if (!outbox_.offer(publication)) return drop("too many events are waiting");
  flush();
}

void WsClient::offer_whole(const Publication& publication) {
  if (!is_served()) return;
  outbox_.offer_whole(publication);
  flush();
}

void WsClient::offer_news(const Frame& frame) {
  if (!is_served()) return;
  if (!outbox_.offer_news(frame)) return drop("too many events are waiting");
  flush();
}

void WsClient::offer_change(const RangesNews& ranges) {
  if (!watches_ranges()) return;
  outbox_.offer_change(ranges);
  flush();
}

void WsClient::offer_sign_of_life(const Frame& heartbeat) {
  if (!is_served()) return;
  protocol_ == Protocol::bare ? socket_->ping() : offer_news(heartbeat);
}

void WsClient::close(net::WebSocket::CloseCode code, std::string_view reason) {
  if (!is_served()) return;
  is_closing_ = true;
  socket_->close(code, reason);
}

void WsClient::look_after(SteadyTime now) {
  if (is_served() && sending_since_ && now - *sending_since_ > hub_.options().write_max)
    drop("it is not reading");
}

void WsClient::flush() {
  if (!is_served() || sending_since_ || outbox_.empty()) return;
  sending_since_ = std::chrono::steady_clock::now();
  socket_->send(outbox_.take());
}

void WsClient::on_open() {
  sending_since_.reset();
  flush();
}

void WsClient::on_sent(std::size_t bytes) {
  hub_.count_sent(bytes);
  sending_since_.reset();
  flush();
}

void WsClient::on_message(std::string_view message, bool is_text) {
  using enum net::WebSocket::CloseCode;
  if (!is_text) return close(policy, "messages are text");
  if (protocol_ == Protocol::bare)
    return close(policy, "sending messages requires subprotocol faultline.v1");
  const auto request = wire::read_client_request(std::string{message});
  if (!request) return close(policy, request.error().message);
  switch (request->kind) {
    case wire::ClientRequest::Kind::ping: return offer_news(hub_.heartbeat());
    case wire::ClientRequest::Kind::subscribe_ranges: return subscribe(request->follow);
    case wire::ClientRequest::Kind::unsubscribe_ranges: watches_ranges_ = false; return;
    case wire::ClientRequest::Kind::resync: break;
  }
  if (const Publication* current = hub_.current()) offer_whole(*current);
  if (watches_ranges_) watch_ranges();
}

void WsClient::subscribe(std::optional<std::int64_t> follow) {
  const bool follows_another = std::exchange(followed_range_, follow) != follow;
  if (!watches_ranges_ || !follows_another) watch_ranges();
}

void WsClient::watch_ranges() {
  const RangesNews& ranges = hub_.ranges();
  watches_ranges_ = true;
  if (ranges.known()) outbox_.offer_whole(ranges);
  flush();
}

void WsClient::drop(std::string_view why) {
  hub_.count_dropped(why);
  socket_->reset();
  on_end();
}

void WsClient::on_end() {
  socket_ = nullptr;
  hub_.left();
}

}  // namespace faultline::stream
