#include "common/net/server_stream.hpp"

#include <tuple>

#include <boost/asio/post.hpp>

namespace faultline::net {

namespace asio = boost::asio;
using boost::system::error_code;

void ServerStream::start(const TlsContext& tls, bool allows_plain, std::function<void()> then) {
  if (!tls) return then();
  context_ = tls;
  const auto shake_hands = [this, self = shared_from_this(), then] {
    tls_ = std::make_unique<asio::ssl::stream<Socket&>>(socket_, *context_);
    tls_->async_handshake(asio::ssl::stream_base::server, [self, then](error_code error) {
      if (!error) then();
    });
  };
  if (!allows_plain) return shake_hands();
  const auto first = std::make_shared<char>();
  const Done choose = [first, shake_hands, then = std::move(then)](error_code error, std::size_t) {
    constexpr char kHandshake = 0x16;
    if (!error) *first == kHandshake ? shake_hands() : then();
  };
  socket_.async_receive(asio::mutable_buffer{first.get(), 1}, Socket::message_peek, choose);
}

void ServerStream::expire_after(milliseconds time) {
  deadline_.expires_after(time);
  deadline_.async_wait([weak = weak_from_this()](error_code cancelled) {
    const auto self = weak.lock();
    // The deadline may have moved while this handler was already in the queue.
    if (cancelled || !self || self->deadline_.expiry() > std::chrono::steady_clock::now()) return;
    error_code ignored;
    std::ignore = self->socket_.shutdown(Socket::shutdown_both, ignored);
    std::ignore = self->socket_.cancel(ignored);
  });
}

void ServerStream::finish(milliseconds time, std::size_t bytes_max, std::function<void()> then) {
  expire_after(time);
  const auto shut = [this, self = shared_from_this(), bytes_max,
                     then = std::move(then)](error_code error) {
    std::ignore = socket_.shutdown(Socket::shutdown_send, error);
    drain(bytes_max, then);
  };
  if (!tls_) return shut({});
  // Sends TLS's own goodbye, without waiting for that of the client.
  SSL_set_shutdown(tls_->native_handle(), SSL_RECEIVED_SHUTDOWN);
  tls_->async_shutdown(shut);
}

void ServerStream::drain(std::size_t bytes_max, std::function<void()> then) {
  constexpr std::size_t kPiece = 16U << 10U;
  unread_.resize(kPiece);
  const Done next = [this, self = shared_from_this(), bytes_max, then = std::move(then)](
                        error_code error, std::size_t count) {
    error || count >= bytes_max ? then() : drain(bytes_max - count, then);
  };
  socket_.async_read_some(asio::mutable_buffer{unread_.data(), unread_.size()}, next);
}

void ServerStream::read_some(asio::mutable_buffer room, Done done) {
  if (!unread_.empty()) {
    const auto count = asio::buffer_copy(room, asio::buffer(unread_));
    unread_.erase(0, count);
    return asio::post(get_executor(), [done = std::move(done), count] { done({}, count); });
  }
  tls_ ? tls_->async_read_some(room, std::move(done))
       : socket_.async_read_some(room, std::move(done));
}

void ServerStream::write_some(const std::vector<asio::const_buffer>& pieces, Done done) {
  auto counted = [this, done = std::move(done)](error_code error, std::size_t count) {
    written_ += count;
    done(error, count);
  };
  tls_ ? tls_->async_write_some(pieces, std::move(counted))
       : socket_.async_write_some(pieces, std::move(counted));
}

}  // namespace faultline::net
