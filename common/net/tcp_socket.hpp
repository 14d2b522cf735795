#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string_view>

#include <sys/socket.h>

namespace faultline::net {

/// What the kernel knows of a TCP socket of any process in this network namespace.
struct TcpSocket {
  std::optional<uid_t> owner;           ///< Empty: it has been closed.
  std::chrono::milliseconds quiet_for;  ///< The time since it last received data.
  bool is_listener = false;
};

/// Asks the kernel about the socket with these ends. Without one, it describes the listener
/// on `local`. Returns nothing if there is neither, or if the kernel lacks sock_diag.
[[nodiscard]] std::optional<TcpSocket> find_tcp_socket(const sockaddr& local,
                                                       const sockaddr& remote);

/// Returns the user who listens on this port of 127.0.0.1, if the kernel names one.
[[nodiscard]] std::optional<uid_t> listening_user(std::uint16_t port);

/// Returns whether the other end of an accepted connection is on loopback and belongs to our own
/// user or to root. It is false whenever the kernel cannot tell.
[[nodiscard]] bool is_from_owner(int socket);

/// Returns whether an HTTP header shows that a proxy has sent the request. The socket of such a
/// request belongs to the proxy's user, and says nothing about the caller.
[[nodiscard]] bool is_header_of_proxy(std::string_view name);

/// The traffic class (DSCP 7, which is for local use) of Faultline's own SQL connections. Faults of
/// clients spare them by it, even with TLS and from the application's own address.
inline constexpr int kOwnTrafficClass = 0x1c;

/// Keeps all acknowledgements from a connection's peer, so that its TCP timeouts fire. Returns
/// whether it does. Bytes may still arrive, so the caller must neither read nor write meanwhile.
bool silence(int socket);
/// Ends a silence. Returns false if the peer has given up, so that its last bytes must be dropped.
/// A keepalive finds that out about a peer on another machine.
[[nodiscard]] bool listen_again(int socket);

}  // namespace faultline::net
