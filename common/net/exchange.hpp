#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "common/base/descriptor.hpp"
#include "common/net/address_fallback.hpp"
#include "common/net/http_call.hpp"
#include "common/net/tls_session.hpp"

#include <poll.h>
#include <sys/socket.h>

namespace faultline::net {

/// One connection with one request at a time. Never waits: the caller polls for `event`, until
/// `advance_at` at most, and then calls `advance`. One thread.
class Exchange {
 public:
  /// Connects at the first `advance`. `book` outlives this.
  Exchange(AddressBook& book, HttpRequest request);

  /// Does what can be done without waiting, and returns soon even if the peer sends without end.
  void advance();
  [[nodiscard]] pollfd event() const { return {socket_.get(), events_, 0}; }
  [[nodiscard]] SteadyTime advance_at() const;

  [[nodiscard]] bool is_over() const { return error_.has_value() || step_ == Step::over; }
  [[nodiscard]] bool is_resolving() const { return step_ == Step::resolve; }
  [[nodiscard]] bool is_connecting() const { return step_ == Step::connect; }
  [[nodiscard]] const std::optional<Error>& error() const { return error_; }
  [[nodiscard]] HttpParser& parser() { return parser_; }
  [[nodiscard]] const HttpRequest& request() const { return request_; }
  /// What the deadline means: `unavailable` while it connects, else `timeout`.
  void give_up();

  /// Another request on the same connection, which is then `is_reused` until it answers.
  void reuse(HttpRequest request);
  [[nodiscard]] bool is_reused() const { return is_reused_; }

 private:
  enum class Step : std::uint8_t { resolve, connect, handshake, send, receive, over };

  /// True: the next step can begin. False: it has to wait.
  [[nodiscard]] Result<bool> resolve();
  [[nodiscard]] Result<bool> connect();
  /// Both return 0 if it is connected, else EINPROGRESS or why it has failed.
  [[nodiscard]] int begin_connect();
  [[nodiscard]] int connect_state();
  [[nodiscard]] Error not_connected(int code) const;
  [[nodiscard]] Result<bool> handshake();
  [[nodiscard]] Result<bool> send();
  [[nodiscard]] Result<bool> receive();

  [[nodiscard]] Result<bool> flush();
  /// What has arrived; empty: nothing yet.
  [[nodiscard]] Result<std::string_view> take(std::span<char> buffer);

  AddressBook& book_;
  HttpRequest request_;
  Step step_ = Step::resolve;
  Endpoint to_;
  milliseconds lookup_pause_{0};  ///< Grows while the first lookup of the name goes on.
  SteadyTime asked_book_at_;
  std::optional<AddressFallback> addresses_;  ///< Empty for a unix socket.
  Descriptor socket_;
  short events_ = 0;
  std::unique_ptr<TlsSession> tls_;
  std::string outgoing_;
  HttpParser parser_;
  bool is_reused_ = false;
  std::optional<Error> error_;
};

}  // namespace faultline::net
