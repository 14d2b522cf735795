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

/// The traffic class (DSCP 7, which is for local use) of Faultline's own SQL connections. Faults of
/// clients spare them by it, even with TLS and from the application's own address.
inline constexpr int kOwnTrafficClass = 0x1c;

/// Makes the kernel drop all that a connection receives, unacknowledged. Returns whether it does.
bool silence(int socket);
/// Ends a silence. A keepalive then finds out whether the client has given up meanwhile.
void listen_again(int socket);

}  // namespace faultline::net
