#pragma once

#include <cstdint>
#include <string>

#include <arpa/inet.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>
#include <unistd.h>

namespace faultline::test {

/// A socket that listens on a free port of 127.0.0.1, for as long as this lives.
class LoopbackSocket {
 public:
  static constexpr int kNoListener = -1;  ///< The backlog of a socket that is only bound.

  explicit LoopbackSocket(int backlog = 16)
      : socket_(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0)) {
    sockaddr_in where{};
    where.sin_family = AF_INET;
    where.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    ::bind(socket_, reinterpret_cast<sockaddr*>(&where), sizeof where);
    if (backlog != kNoListener) ::listen(socket_, backlog);
    socklen_t size = sizeof where;
    ::getsockname(socket_, reinterpret_cast<sockaddr*>(&where), &size);
    port_ = std::to_string(ntohs(where.sin_port));
  }
  ~LoopbackSocket() { ::close(socket_); }
  LoopbackSocket(const LoopbackSocket&) = delete;
  LoopbackSocket& operator=(const LoopbackSocket&) = delete;

  [[nodiscard]] const std::string& port() const { return port_; }
  /// -1 after end().
  [[nodiscard]] int accept() const { return ::accept4(socket_, nullptr, nullptr, SOCK_CLOEXEC); }
  /// Connections that were not accepted yet.
  [[nodiscard]] std::uint32_t waiting() const {
    tcp_info info{};
    socklen_t size = sizeof info;
    ::getsockopt(socket_, IPPROTO_TCP, TCP_INFO, &info, &size);
    return info.tcpi_unacked;  // What it means for a socket that listens.
  }
  /// Ends accept(), in another thread too.
  void end() const { ::shutdown(socket_, SHUT_RDWR); }

 private:
  int socket_;
  std::string port_;
};

/// A port of 127.0.0.1 that refuses connections. It stays bound, so that no listener can get it.
class ClosedPort {
 public:
  [[nodiscard]] std::string address() const { return "127.0.0.1:" + socket_.port(); }

 private:
  LoopbackSocket socket_{LoopbackSocket::kNoListener};
};

}  // namespace faultline::test
