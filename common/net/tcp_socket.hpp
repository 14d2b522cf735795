#pragma once

#include <chrono>
#include <optional>

#include <sys/socket.h>

namespace faultline::net {

/// What the kernel knows of a TCP socket of any process in this network namespace.
struct TcpSocket {
  std::optional<uid_t> owner;           ///< Empty: it has been closed.
  std::chrono::milliseconds quiet_for;  ///< The time since it last received data.
};

/// Asks the kernel about the socket with these ends. Returns nothing if there is none, or if the
/// kernel lacks sock_diag.
[[nodiscard]] std::optional<TcpSocket> find_tcp_socket(const sockaddr& local,
                                                       const sockaddr& remote);

}  // namespace faultline::net
