#include "chaosd/faults/net_change.hpp"
#include "common/base/text.hpp"

namespace faultline::chaos {

namespace {

using Addresses = std::vector<std::string>;

/// The items of `list` that `other` does not have, each once.
template <class Item>
std::vector<Item> without(const std::vector<Item>& list, const std::vector<Item>& other) {
  std::vector<Item> both = other;
  add(both, list);
  return {both.begin() + static_cast<std::ptrdiff_t>(other.size()), both.end()};
}

bool is_for_all(const NetRules& rules) { return rules.peers.empty() && !rules.no_peers; }

std::string joined(const Addresses& addresses, const std::map<std::string, std::string>& names) {
  std::string text;
  for (const auto& address : addresses) {
    const auto name = names.find(address);
    add_item(text, ", ", address);
    if (name != names.end()) text += " (" + name->second + ")";
  }
  return text;
}

std::string describe_change(const NetRules& before, const NetRules& now,
                            const NetPicture& picture) {
  std::string text;
  const auto say = [&](const std::string& what, const Addresses& addresses) {
    if (addresses.empty()) return;
    add_item(text, "; ", what + joined(addresses, picture.names));
  };
  say("added ", without(now.peers, before.peers));
  say("removed ", without(before.peers, now.peers));
  say("now exempt ", without(now.exempt, before.exempt));
  say("no longer exempt ", without(before.exempt, now.exempt));
  Addresses ports;
  for (const auto port : without(now.ports, before.ports)) ports.push_back(std::to_string(port));
  say("added port ", ports);
  if (now.no_peers && !before.no_peers) text += "; no peer has an address";
  return text.empty() ? text : "its rules were updated: " + text;
}

}  // namespace

std::vector<std::string> doubtful(const NetRules& before, const NetPicture& now) {
  if (is_for_all(before)) return without(before.exempt, now.rules.exempt);
  if (now.away.empty()) return {};
  Addresses known = before.peers;
  for (const auto& peer : now.away) add(known, peer.addresses);
  return without(known, now.rules.peers);
}

NetChange change_of(const NetRules& before, const NetPicture& now, const Addresses& in_use) {
  NetChange change{now.rules, !now.rules.witnesses.empty(), ""};
  NetRules& rules = change.rules;
  const auto stays = without(doubtful(before, now), in_use);
  // Nothing is listed of a host that does not answer now: its ports stay in the rules.
  add(rules.ports, before.ports);
  if (is_for_all(before)) {
    add(rules.exempt, stays);
  } else {
    add(rules.peers, stays);
    rules.witnesses = rules.peers;
    rules.no_peers = rules.peers.empty();
  }
  change.sentence = describe_change(before, rules, now);
  return change;
}

std::vector<std::string> ip_addresses(const TargetInfo& target) {
  std::vector<std::string> found;
  for (const auto& address : target.addresses) {
    const auto colon = address.rfind(':');
    // "10.0.0.2" and "10.0.0.2:26257"; an IPv6 address has colons of its own.
    const std::string host = is_ipv6(address) ? address : address.substr(0, colon);
    if (is_ipv4(host) || is_ipv6(host)) add(found, {host});
  }
  return found;
}

}  // namespace faultline::chaos
