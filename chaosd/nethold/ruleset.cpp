#include "chaosd/nethold/ruleset.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include <netinet/tcp.h>

#include "chaosd/runtime/ownership_marks.hpp"

namespace faultline::nethold {

using chaos::NetDirection;
using chaos::NetEffect;
using chaos::NetRules;

namespace {

/// One rule for each family that has some of the addresses.
std::vector<Rule> rules_for_peers(const std::vector<std::string>& addresses) {
  std::vector<Rule> all;
  for (const auto& [family, is_family] : {std::pair{Rule::Family::ipv4, &chaos::is_ipv4},
                                          std::pair{Rule::Family::ipv6, &chaos::is_ipv6}}) {
    Rule rule{.family = family};
    std::ranges::copy_if(addresses, std::back_inserter(rule.peers), is_family);
    if (!rule.peers.empty()) all.push_back(std::move(rule));
  }
  return all;
}

std::vector<Rule> pass_loopback_and(const std::vector<std::string>& exempt) {
  auto all = rules_for_peers(exempt);
  all.insert(all.begin(), Rule{.loopback_only = true});
  return all;
}

Rule with_effect(Rule rule, const Marks& marks, const NetRules& rules) {
  rule.ports = rules.ports;
  if (rules.effect == NetEffect::drop) {
    rule.action = Rule::Action::drop;
  } else if (rules.effect == NetEffect::loss) {
    rule.action = Rule::Action::lose;
    rule.argument = static_cast<std::uint32_t>(rules.percent);
  } else {
    // htb takes a priority that names one of its classes for the class: no filter is needed.
    rule.action = Rule::Action::classify;
    rule.argument = (marks.major << 16U) | 1U;
  }
  return rule;
}

Chain packet_chain(const Marks& marks, const NetRules& rules, bool incoming) {
  Chain chain{.name = incoming ? "received" : "sent", .incoming = incoming};
  chain.rules = pass_loopback_and(rules.peers.empty() ? rules.exempt : std::vector<std::string>{});
  auto matches = rules_for_peers(rules.peers);
  if (rules.peers.empty() && !rules.no_peers) matches.emplace_back();  // Everybody.
  for (auto& match : matches) {
    // Connections that the peer opened to us, and those that we opened to the peer.
    for (const auto side : {Rule::Side::destination, Rule::Side::source}) {
      match.ports_side = side;
      chain.rules.push_back(with_effect(match, marks, rules));
    }
  }
  return chain;
}

}  // namespace

Result<Marks> marks_of(const std::string& fault_id) {
  Marks marks{"faultline_", 0};
  if (auto fits = chaos::can_be_marked({fault_id}); !fits)
    return Error{ErrorCode::invalid, fits.error().message, "--fault"};
  std::uint32_t hash = 2166136261U;  // FNV-1a
  for (const char letter : fault_id) {
    marks.table += letter == '-' ? '_' : letter;
    hash = (hash ^ static_cast<unsigned char>(letter)) * 16777619U;
  }
  marks.major = 0x4000U + hash % 0x3fffU;
  return marks;
}

std::vector<Chain> packet_chains(const Marks& marks, const NetRules& rules) {
  std::vector<Chain> chains;
  if (rules.direction != NetDirection::out) chains.push_back(packet_chain(marks, rules, true));
  if (rules.direction != NetDirection::in) chains.push_back(packet_chain(marks, rules, false));
  return chains;
}

std::vector<Chain> relay_chains(const NetRules& rules, std::uint16_t port, bool ipv6) {
  Rule redirect{.family = ipv6 ? Rule::Family::any : Rule::Family::ipv4,
                .ports = rules.ports,
                .tcp_flags = TH_SYN | TH_ACK,
                .tcp_flags_set = TH_SYN,
                .action = Rule::Action::redirect,
                .argument = port};
  Chain clients{.name = kClientsChain, .incoming = true, .translates = true};
  clients.rules = pass_loopback_and(rules.exempt);
  clients.rules.push_back(redirect);
  redirect.mark = kWitnessMark;
  return {clients, {.name = "witness", .translates = true, .rules = {redirect}}};
}

std::vector<Chain> client_chains(NetEffect effect, const ClientPorts& clients) {
  Chain received{.name = "received", .incoming = true};
  Chain sent{.name = "sent"};
  for (const auto& [between, ports] : clients) {
    Rule rule = rules_for_peers({between.first}).front();
    rule.ports = ports;
    rule.other_port = between.second;
    rule.action = effect == NetEffect::silence ? Rule::Action::drop : Rule::Action::reset;
    if (effect == NetEffect::silence) sent.rules.push_back(rule);
    // A client's own reset must reach the node, which then rolls its transaction back.
    if (effect == NetEffect::reset) rule.tcp_flags = TH_RST;
    if (effect == NetEffect::ambiguous) rule.tcp_flags = rule.tcp_flags_set = TH_PUSH;
    rule.ports_side = Rule::Side::source;
    received.rules.push_back(std::move(rule));
  }
  received.rules.insert(received.rules.begin(), Rule{.loopback_only = true});
  return {received, sent};
}

int count_rules(const std::vector<Chain>& chains) {
  int count = 0;
  for (const auto& chain : chains) {
    for (const auto& rule : chain.rules) count += rule.action == Rule::Action::pass ? 0 : 1;
  }
  return count;
}

}  // namespace faultline::nethold
