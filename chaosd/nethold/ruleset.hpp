#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "chaosd/runtime/net_rules.hpp"

namespace faultline::nethold {

/// What belongs to a fault in a network namespace, from the fault's id: the name of the table, and
/// the major number of the queueing discipline's handle.
struct Marks {
  std::string table;        ///< "faultline_f_6b042173e3f7_1", of family inet.
  std::uint32_t major = 0;  ///< 0x4000 to 0x7ffe; the kernel hands out 0x8000 and more.
};

/// `invalid` if it is not the id of a fault.
[[nodiscard]] Result<Marks> marks_of(const std::string& fault_id);

/// What happens to the packets that meet all of its conditions.
struct Rule {
  enum class Family : std::uint8_t { any, ipv4, ipv6 };
  enum class Side : std::uint8_t { destination, source };
  enum class Action : std::uint8_t {
    pass,      ///< The rest of the chain does not apply. Only these packets are not counted.
    drop,      //
    reset,     ///< Drops them, and answers with a TCP reset.
    lose,      ///< Drops `argument` percent of them.
    classify,  ///< Gives them the priority `argument`.
    redirect,  ///< To the local port `argument`.
  };

  bool loopback_only = false;
  std::uint32_t mark = 0;  ///< 0: any.
  Family family = Family::any;
  std::vector<std::string> peers = {};   ///< Addresses of that family; empty: any.
  std::vector<std::int64_t> ports = {};  ///< Of TCP, and of UDP if it has no flags; empty: any.
  Side ports_side = Side::destination;
  std::uint16_t other_port = 0;    ///< On the other side than `ports`; 0: any.
  std::uint8_t tcp_flags = 0;      ///< The flags of TCP to look at,
  std::uint8_t tcp_flags_set = 0;  ///< and those of them that must be set.
  Action action = Action::pass;
  std::uint32_t argument = 0;
  bool operator==(const Rule&) const = default;
};

/// A chain of our table.
struct Chain {
  std::string name;
  bool incoming = false;    ///< It sees what the target receives; otherwise what it sends.
  bool translates = false;  ///< It sees the first packet of a connection, and may redirect it.
  std::vector<Rule> rules = {};
};

/// The chains that drop packets, or give them the priority of our queue.
[[nodiscard]] std::vector<Chain> packet_chains(const Marks& marks, const chaos::NetRules& rules);

/// The mark on the helper's own connection through the relay, which does not come from outside like
/// those of clients.
inline constexpr std::uint32_t kWitnessMark = 0x00fa17fa;
/// The chain that redirects clients to the relay.
inline constexpr const char* kClientsChain = "clients";
/// The chains that redirect new connections to CockroachDB's ports to the relay at `port`, except
/// those from exempt addresses and from the target itself. Open connections are not affected.
[[nodiscard]] std::vector<Chain> relay_chains(const chaos::NetRules& rules, std::uint16_t port,
                                              bool ipv6);

/// The ports of some clients, by their address and by the port of the target that they use.
using ClientPorts = std::map<std::pair<std::string, std::uint16_t>, std::vector<std::int64_t>>;
/// The chains that reset or silence these connections. Before ambiguous commits, a connection is
/// reset only in place of a request, so that it loses no reply without being counted.
[[nodiscard]] std::vector<Chain> client_chains(chaos::NetEffect effect, const ClientPorts& clients);

/// How many of their rules act on packets.
[[nodiscard]] int count_rules(const std::vector<Chain>& chains);

}  // namespace faultline::nethold
