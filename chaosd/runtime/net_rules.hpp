#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/result.hpp"
#include "common/cluster/names.hpp"

namespace faultline::chaos {

using faultline::to_string;  // Of the enums of this namespace.

/// What happens to the packets that match the rules. relay: new connections are redirected to the
/// helper, which passes their bytes on late. The last three are the faults of SQL clients.
FAULTLINE_ENUM(NetEffect, drop, loss, rate, delay, relay, reset, silence, ambiguous);
[[nodiscard]] inline bool hits_clients(NetEffect effect) { return effect >= NetEffect::reset; }
/// What a client gets in place of a lost reply: the end of its connection, or error 40003.
FAULTLINE_ENUM(LostReply, close, error);
/// Which traffic is slowed down: all of it, or that of the target's SQL clients.
FAULTLINE_ENUM(NetPath, all, sql);
/// As seen from the target: what it receives, what it sends, or both.
FAULTLINE_ENUM(NetDirection, both, in, out);

/// The rules of a network fault in the network namespace of one target. They apply to TCP and UDP
/// from and to `ports`, in both directions of a connection, but not on the loopback device.
struct NetRules {
  NetEffect effect = NetEffect::drop;
  NetDirection direction = NetDirection::both;
  std::vector<std::string> peers;   ///< IP addresses; empty: all that are not exempt.
  bool no_peers = false;            ///< None of its peers has an address now: no rule at all.
  std::vector<std::string> exempt;  ///< IP addresses; only where `peers` is empty.
  /// IP addresses to connect to, so that a packet matches the rules at once. relay: the target's
  /// own, as the helper is its own client.
  std::vector<std::string> witnesses;
  std::vector<std::int64_t> ports;  ///< For a fault of clients, none means that they are unknown.
  std::int64_t percent = 0;         ///< loss: of the packets. ambiguous: of the commits.
  std::int64_t rate_kbit = 0;       ///< rate: 1000 bits a second.
  std::chrono::milliseconds delay{0};
  std::chrono::milliseconds jitter{0};
  std::int64_t every_s = 0;  ///< reset: 0 is once.
  LostReply reply = LostReply::close;
  bool is_watched = false;  ///< An exporter reads the cluster, and may be among the clients.
  bool operator==(const NetRules&) const = default;
};

/// The rules as one word without blanks, for the helper, and back: "effect=drop,peer=10.0.0.2,…".
/// Anything but an address, a port or a number in its range is refused, as these become part of
/// nftables commands.
[[nodiscard]] std::string to_word(const NetRules& rules);
[[nodiscard]] Result<NetRules> read_word(std::string_view word);
/// Equal, in any order of addresses and ports.
[[nodiscard]] bool same_rules(const NetRules& a, const NetRules& b);

[[nodiscard]] bool is_ipv4(const std::string& text);
[[nodiscard]] bool is_ipv6(const std::string& text);

}  // namespace faultline::chaos
