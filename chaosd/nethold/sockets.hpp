#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <vector>

#include <boost/asio/ip/tcp.hpp>

#include "common/base/descriptor.hpp"
#include "common/base/result.hpp"

namespace faultline::nethold {

using boost::asio::ip::tcp;

/// A TCP connection of this network namespace.
struct Link {
  tcp::endpoint local;
  tcp::endpoint remote;
  bool operator==(const Link&) const = default;
  bool operator<(const Link& other) const {
    return std::tie(local, remote) < std::tie(other.local, other.remote);
  }
};

/// The kernel's TCP sockets, without those that only this network namespace can reach.
struct Sockets {
  std::set<tcp::endpoint> listeners;
  std::set<Link> links;  ///< The established connections.
};

[[nodiscard]] Sockets list_sockets();
/// Returns how many TCP connections this network namespace has accepted, if the kernel says so.
[[nodiscard]] std::optional<std::int64_t> count_accepted();

/// Sends `to` a stray SYN-ACK in the name of `from`. An open connection is not affected by it, and
/// answers with an ACK (RFC 5961), which Linux does twice a second at most. Needs NET_RAW.
[[nodiscard]] Status nudge(const tcp::endpoint& from, const tcp::endpoint& to);

/// Nudges the remote ends of `links`, and returns for each that answers whether it has
/// kOwnTrafficClass. It reads only the headers of packets, and takes up to a second.
[[nodiscard]] Result<std::map<Link, bool>> marks_among(std::set<Link> links);

/// Makes connections continue at once after their packets were dropped. TCP would otherwise wait
/// for its next retransmission, for up to two minutes. It waits at most 620 ms for each side to
/// answer a nudge, and does nothing without NET_RAW.
void resume(std::set<Link> links);

/// The startup message of a session without TLS.
struct Login {
  Link link;
  bool is_marked = false;  ///< It has kOwnTrafficClass.
  std::string application;
};

/// Opens a socket that gets a copy of each startup message, and of no other packet. Needs NET_RAW.
[[nodiscard]] Result<Descriptor> tap_logins();
/// Returns the logins that have arrived at such a socket since the last call.
[[nodiscard]] std::vector<Login> read_logins(const Descriptor& tap);

/// SO_ORIGINAL_DST of a connection that the kernel's rules redirected, if it was to one of `ports`.
/// A connection that was made to the relay itself has none.
[[nodiscard]] std::optional<tcp::endpoint> original_destination(
    int client, const std::vector<std::int64_t>& ports);

}  // namespace faultline::nethold
