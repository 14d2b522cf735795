#include "chaosd/nethold/witness.hpp"

#include <array>
#include <cerrno>
#include <csignal>

#include <netdb.h>
#include <poll.h>
#include <sys/socket.h>

namespace faultline::nethold {

namespace {

constexpr int kLookEveryMs = 50;
// SSLRequest: its length, and the number that no version of the protocol has.
constexpr std::array<unsigned char, 8> kQuestion{0, 0, 0, 8, 0x04, 0xd2, 0x16, 0x2f};

Descriptor begin_connection(const std::string& address, std::int64_t port, std::uint32_t mark) {
  addrinfo hints{};
  hints.ai_flags = AI_NUMERICHOST;
  hints.ai_socktype = SOCK_STREAM;
  addrinfo* to = nullptr;
  if (::getaddrinfo(address.c_str(), std::to_string(port).c_str(), &hints, &to) != 0) return {};
  Descriptor socket{::socket(to->ai_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0)};
  if (mark != 0) ::setsockopt(socket.get(), SOL_SOCKET, SO_MARK, &mark, sizeof mark);
  // Whether it comes about does not matter; that it was sent does.
  (void)!::connect(socket.get(), to->ai_addr, to->ai_addrlen);
  ::freeaddrinfo(to);
  return socket;
}

/// SIGTERM waits to be heard by who awaits it; a wait here ends for it.
bool is_asked_to_end() {
  sigset_t waiting;
  sigpending(&waiting);
  return sigismember(&waiting, SIGTERM) == 1 || sigismember(&waiting, SIGINT) == 1;
}

}  // namespace

std::vector<Descriptor> begin_connections(const std::vector<std::string>& addresses,
                                          const std::vector<std::int64_t>& ports,
                                          std::uint32_t mark) {
  std::vector<Descriptor> begun;
  for (const auto& address : addresses) {
    for (const auto port : ports) begun.push_back(begin_connection(address, port, mark));
  }
  std::erase_if(begun, [](const Descriptor& socket) { return !socket; });
  return begun;
}

RoundTrip::RoundTrip(std::vector<Descriptor> connections) {
  for (auto& connection : connections) questions_.push_back({std::move(connection), {}});
}

bool RoundTrip::go_on(Question& one) {
  if (!one.asked) {
    one.asked = Clock::now();
    return ::send(one.socket.get(), kQuestion.data(), kQuestion.size(), MSG_NOSIGNAL) ==
           static_cast<ssize_t>(kQuestion.size());
  }
  std::array<char, 8> answer{};
  const auto read = ::recv(one.socket.get(), answer.data(), answer.size(), 0);
  if (read > 0) {
    took_ = Clock::now() - *one.asked;
    answer_.assign(answer.data(), static_cast<std::size_t>(read));
  }
  return read > 0 || (read < 0 && (errno == EAGAIN || errno == EINTR));
}

std::optional<RoundTrip::Clock::duration> RoundTrip::await(std::chrono::milliseconds patience) {
  const auto until = Clock::now() + patience;
  while (!took_ && !questions_.empty() && !is_asked_to_end()) {
    std::vector<pollfd> files;
    for (const auto& one : questions_) {
      files.push_back({one.socket.get(), static_cast<short>(one.asked ? POLLIN : POLLOUT), 0});
    }
    (void)::poll(files.data(), files.size(), kLookEveryMs);
    for (std::size_t i = files.size(); i-- > 0 && !took_;) {
      if (files[i].revents != 0 && !go_on(questions_[i])) {
        questions_.erase(questions_.begin() + static_cast<std::ptrdiff_t>(i));
      }
    }
    if (Clock::now() >= until) break;
  }
  return took_;
}

}  // namespace faultline::nethold
