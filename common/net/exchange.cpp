#include "common/net/exchange.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <utility>

#include <arpa/inet.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/un.h>
#include <unistd.h>

namespace faultline::net {

namespace {

constexpr std::size_t kReadAtOnce = 16U << 10U;
constexpr int kReadsInARow = 4;
constexpr milliseconds kLookupPauseMax{20};

std::string request_text(const HttpRequest& request) {
  std::string text;
  text.reserve(256 + request.body.size());
  text.append(request.method).append(" ").append(request.target).append(" HTTP/1.1\r\nHost: ");
  text.append(request.endpoint.starts_with("unix:") ? "localhost" : request.endpoint.c_str());
  text += "\r\nUser-Agent: faultline\r\n";
  if (!request.keep_open) text += "Connection: close\r\n";
  for (const auto& [name, value] : request.headers) {
    text.append(name).append(": ").append(value).append("\r\n");
  }
  if (!request.body.empty() || request.method == "POST") {
    text += "Content-Length: " + std::to_string(request.body.size()) + "\r\n";
  }
  text.append("\r\n").append(request.body);
  return text;
}

Error broken(const std::string& endpoint, int code) {
  if (code == ECONNREFUSED) {
    return {ErrorCode::unavailable, "connection to " + endpoint + " refused"};
  }
  if (code == EPIPE || code == ECONNRESET) {
    return {ErrorCode::unavailable, endpoint + " closed the connection"};
  }
  return {.code = ErrorCode::unavailable,
          .message = endpoint + ": " + std::strerror(code),
          .cause = code == EACCES ? ErrorCause::socket_denied : ErrorCause::other};
}

/// `host` is numeric.
std::pair<sockaddr_storage, socklen_t> tcp_address(const std::string& host, std::uint16_t port) {
  std::pair<sockaddr_storage, socklen_t> to{};
  auto* const v4 = reinterpret_cast<sockaddr_in*>(&to.first);
  if (::inet_pton(AF_INET, host.c_str(), &v4->sin_addr) == 1) {
    v4->sin_family = AF_INET;
    v4->sin_port = htons(port);
    to.second = sizeof *v4;
    return to;
  }
  auto* const v6 = reinterpret_cast<sockaddr_in6*>(&to.first);
  ::inet_pton(AF_INET6, host.c_str(), &v6->sin6_addr);
  v6->sin6_family = AF_INET6;
  v6->sin6_port = htons(port);
  to.second = sizeof *v6;
  return to;
}

Result<std::pair<sockaddr_storage, socklen_t>> unix_address(const std::string& path) {
  std::pair<sockaddr_storage, socklen_t> to{};
  auto* const address = reinterpret_cast<sockaddr_un*>(&to.first);
  if (path.size() >= sizeof address->sun_path) {
    return Error{ErrorCode::invalid, "the path of the unix socket is too long: " + path};
  }
  address->sun_family = AF_UNIX;
  std::memcpy(address->sun_path, path.c_str(), path.size() + 1);
  to.second = sizeof *address;
  return to;
}

/// Both may be silent for long: the kernel asks whether the other machine still exists.
void set_options(int socket) {
  const auto set = [&](int level, int name, int value) {
    (void)::setsockopt(socket, level, name, &value, sizeof value);
  };
  set(SOL_SOCKET, SO_KEEPALIVE, 1);
  set(IPPROTO_TCP, TCP_KEEPIDLE, 10);
  set(IPPROTO_TCP, TCP_KEEPINTVL, 5);
  set(IPPROTO_TCP, TCP_KEEPCNT, 3);
  set(IPPROTO_TCP, TCP_NODELAY, 1);
}

}  // namespace

Exchange::Exchange(AddressBook& book, HttpRequest request)
    : book_(book), request_(std::move(request)), parser_(request_.response_limit) {}

void Exchange::advance() {
  for (int reads = 0; !is_over();) {
    if (step_ == Step::receive && ++reads > kReadsInARow) return;
    const auto went = [&]() -> Result<bool> {
      switch (step_) {
        case Step::resolve: return resolve();
        case Step::connect: return connect();
        case Step::handshake: return handshake();
        case Step::send: return send();
        case Step::receive: return receive();
        case Step::over: break;
      }
      return false;
    }();
    if (!went) error_ = went.error();
    if (!went || !*went) return;
  }
}

SteadyTime Exchange::advance_at() const {
  if (is_resolving()) return asked_book_at_ + lookup_pause_;
  return is_connecting() && addresses_ ? addresses_->leave_at() : SteadyTime::max();
}

void Exchange::give_up() {
  if (step_ == Step::connect) {
    if (addresses_) addresses_->mark_silent();
    error_ = not_connected(ETIMEDOUT);
  } else if (is_resolving() && !to_.host.empty()) {
    error_ = Error{ErrorCode::timeout, "looking up " + to_.host + " takes too long"};
  } else {
    error_ =
        Error{ErrorCode::timeout, "no answer from " + request_.endpoint + " before the deadline"};
  }
}

void Exchange::reuse(HttpRequest request) {
  request_ = std::move(request);
  parser_ = HttpParser{request_.response_limit};
  step_ = Step::send;
  outgoing_.clear();
  is_reused_ = true;
}

Result<bool> Exchange::resolve() {
  const auto to = parse_endpoint(request_.endpoint);
  if (!to) return to.error();
  to_ = *to;
  if (to->is_unix()) {
    if (const auto address = unix_address(to->path); !address) return address.error();
  } else {
    asked_book_at_ = std::chrono::steady_clock::now();
    auto numeric = book_.resolve(to->host, asked_book_at_);
    if (!numeric && numeric.error().code == ErrorCode::timeout) {
      lookup_pause_ = std::min(lookup_pause_ + milliseconds{1}, kLookupPauseMax);
      return false;
    }
    if (!numeric) return numeric.error();
    addresses_.emplace(book_, to->host, std::move(numeric).value());
  }
  if (request_.tls) {
    auto session = TlsSession::create(request_.tls, request_.endpoint, to->host);
    if (!session) return session.error();
    tls_ = std::move(*session);
  }
  step_ = Step::connect;
  return true;
}

Error Exchange::not_connected(int code) const {
  if (request_.connect_error != nullptr) *request_.connect_error = code;
  if (code != ETIMEDOUT) return broken(request_.endpoint, code);
  return {ErrorCode::unavailable, "cannot connect to " + request_.endpoint + " in time"};
}

int Exchange::begin_connect() {
  const auto [address, length] =
      addresses_
          ? tcp_address(addresses_->address(), static_cast<std::uint16_t>(std::stoi(to_.port)))
          : unix_address(to_.path).value();
  socket_ = Descriptor{::socket(address.ss_family, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0)};
  if (!socket_) return errno;
  events_ = POLLOUT;
  const auto* const to = reinterpret_cast<const sockaddr*>(&address);
  return ::connect(socket_.get(), to, length) == 0 ? 0 : errno;
}

int Exchange::connect_state() {
  if (auto ready = event(); ::poll(&ready, 1, 0) <= 0) {
    if (std::chrono::steady_clock::now() < advance_at()) return EINPROGRESS;
    addresses_->mark_silent();
    return ETIMEDOUT;
  }
  int code = 0;
  socklen_t size = sizeof code;
  ::getsockopt(socket_.get(), SOL_SOCKET, SO_ERROR, &code, &size);
  return code;
}

Result<bool> Exchange::connect() {
  for (int code = socket_ ? connect_state() : begin_connect(); code != 0; code = begin_connect()) {
    if (code == EINPROGRESS) return false;
    if (!addresses_ || !addresses_->next()) return not_connected(code);
  }
  set_options(socket_.get());
  step_ = tls_ ? Step::handshake : Step::send;
  return true;
}

Result<bool> Exchange::handshake() {
  const auto done = tls_->handshake();
  outgoing_ += tls_->to_send();
  const auto sent = flush();  // After a failure, too: the peer gets the reason.
  if (!done) return done.error();
  if (!sent || !*sent) return sent;
  if (*done) {
    step_ = Step::send;
    return true;
  }
  std::array<char, kReadAtOnce> buffer;
  const auto bytes = take(buffer);
  if (!bytes) return bytes.error();
  tls_->receive(*bytes);
  return !bytes->empty();
}

Result<bool> Exchange::send() {
  if (outgoing_.empty()) {
    auto text = request_.greeting.empty() ? request_text(request_) : request_.greeting;
    if (!tls_) {
      outgoing_ = std::move(text);
    } else if (auto written = tls_->write(text); !written) {
      return written.error();
    } else {
      outgoing_ = tls_->to_send();
    }
  }
  const auto sent = flush();
  if (sent && !*sent) return false;
  // A peer that closed the connection may have sent the reason before.
  if (!sent && !tls_) return sent;
  step_ = Step::receive;
  events_ = POLLIN;
  return false;  // The answer is not there yet.
}

Result<bool> Exchange::receive() {
  std::array<char, kReadAtOnce> buffer;
  auto bytes = take(buffer);
  if (bytes && bytes->empty()) return false;
  if (!request_.greeting.empty()) {
    step_ = Step::over;
    return true;
  }
  std::string decrypted;
  if (bytes && tls_) {
    tls_->receive(*bytes);
    const auto read = tls_->read(decrypted);
    bytes = read ? Result<std::string_view>{decrypted} : read.error();
    // A reply to a change of keys: a few bytes, which fit.
    outgoing_ += tls_->to_send();
    if (const auto sent = flush(); !sent) outgoing_.clear();
    events_ = POLLIN;
  }
  if (!bytes) {
    if (bytes.error().code != ErrorCode::unavailable || !parser_.ends_when_closed()) {
      return bytes.error();
    }
    step_ = Step::over;
    return true;
  }
  if (auto parsed = parser_.put(*bytes); !parsed) {
    return Error{parsed.error().code,
                 "the answer of " + request_.endpoint + " is " + parsed.error().message};
  }
  if (parser_.has_head()) is_reused_ = false;
  if (parser_.is_done()) step_ = Step::over;
  return true;
}

Result<bool> Exchange::flush() {
  while (!outgoing_.empty()) {
    const auto count = ::send(socket_.get(), outgoing_.data(), outgoing_.size(), MSG_NOSIGNAL);
    if (count > 0) {
      outgoing_.erase(0, static_cast<std::size_t>(count));
    } else if (errno == EAGAIN) {
      events_ = POLLOUT;
      return false;
    } else if (errno != EINTR) {
      return broken(request_.endpoint, errno);
    }
  }
  return true;
}

Result<std::string_view> Exchange::take(std::span<char> buffer) {
  const auto count = ::recv(socket_.get(), buffer.data(), buffer.size(), 0);
  if (count > 0) return std::string_view{buffer.data(), static_cast<std::size_t>(count)};
  if (count == 0) return broken(request_.endpoint, EPIPE);
  if (errno != EAGAIN && errno != EINTR) return broken(request_.endpoint, errno);
  events_ = POLLIN;
  return std::string_view{};
}

}  // namespace faultline::net
