#pragma once

#include <set>
#include <tuple>

#include <boost/asio/ip/tcp.hpp>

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

/// Sends `to` a stray SYN-ACK in the name of `from`. An open connection is not affected by it, and
/// answers with an ACK (RFC 5961), which Linux does twice a second at most. Needs NET_RAW.
[[nodiscard]] Status nudge(const tcp::endpoint& from, const tcp::endpoint& to);

/// Nudges the remote ends of `links`, and returns those that answer without kOwnTrafficClass.
/// It reads only the headers of packets, and takes up to a second.
[[nodiscard]] Result<std::set<Link>> foreign_among(std::set<Link> links);

}  // namespace faultline::nethold
