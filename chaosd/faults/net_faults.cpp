// Faults of the network of a target.
#include "chaosd/faults/held_fault.hpp"
#include "chaosd/faults/net_change.hpp"

namespace faultline::chaos {

namespace {

constexpr int kLooksForProof = 10;             // Each sends packets of its own.
constexpr milliseconds kNetemJitterMax{2147};  // It silently cuts more to 31 bits of nanoseconds.

/// Those that it advertises: its command line has them with a port.
std::vector<std::string> advertised(const TargetInfo& target) {
  TargetInfo only;
  for (const auto& address : target.addresses) {
    if (!is_ipv6(address) && address.find(':') != std::string::npos) {
      only.addresses.push_back(address);
    }
  }
  return ip_addresses(only);
}

/// The addresses of a peer on another host: those that it advertises. If there are none, those that
/// no target on this host has: an address within the peer's machine may belong to another container
/// here.
Result<std::vector<std::string>> addresses_from(const TargetInfo& target, const TargetInfo& peer,
                                                const Hosts& hosts, Deadline deadline) {
  auto addresses = advertised(peer);
  if (!addresses.empty()) return addresses;
  addresses = ip_addresses(peer);
  const auto others = hosts.list(deadline);
  if (!others) return others.error();
  for (const auto& other : *others) {
    if (other.host != target.host) continue;
    for (const auto& taken : ip_addresses(other)) std::erase(addresses, taken);
  }
  return addresses;
}

Status add_peer(NetPicture& picture, const TargetInfo& target, const Peer& peer, const Hosts& hosts,
                Deadline deadline) {
  const auto found = hosts.inspect(peer.id, deadline);
  if (!found && found.error().code != ErrorCode::not_found) return found.error();
  if (!found) {
    picture.away.push_back({found.error().message, {}});
    return kDone;
  }
  const auto addresses = found->host == target.host
                             ? Result{ip_addresses(*found)}
                             : addresses_from(target, *found, hosts, deadline);
  if (!addresses) return addresses.error();
  if (is_up(*found) && !addresses->empty()) {
    add(picture.rules.peers, *addresses);
  } else {
    picture.away.push_back(
        {peer.name + " has no IP address now (it is " + std::string{to_string(found->state)} + ")",
         *addresses});
  }
  add(picture.rules.ports, found->ports);
  for (const auto& address : *addresses) picture.names[address] = peer.name;
  return kDone;
}

/// Simulated nodes share an IP address, and know each other by what they advertise.
Result<NetPicture> with_simulated_peers(NetPicture picture, Runtime& runtime,
                                        const FaultOrder& order, Deadline deadline) {
  for (const auto& peer : order.params.peers) {
    const auto found = runtime.inspect(peer.id, deadline);
    if (!found) return found.error();
    if (found->simulated != true) {
      return Error{ErrorCode::unsupported, "its peer " + peer.name + " is not a simulated node"};
    }
    add(picture.rules.peers, found->addresses);
  }
  return picture;
}

/// These two codes would mean something else to the caller of keep().
Error not_known(Error error) {
  const bool is_taken = error.code == ErrorCode::not_found || error.code == ErrorCode::conflict;
  if (is_taken) error.code = ErrorCode::unavailable;
  return error;
}

/// What the network faults share: nftables rules in the target's network for the traffic on
/// CockroachDB's ports, in both directions of a connection, whichever side opened it, but not on
/// loopback. Without peers they apply to all traffic except that of our own containers and of the
/// gateways through which published ports come in, so that the console, the exporter and clients
/// from outside still work. A container that is restarted or attached to another network gets a new
/// address: the rules follow.
///
/// A cut in one direction closes the connection for both, as CockroachDB needs to dial back. With
/// path sql a relay delays new client connections, half in each direction. Faults of clients
/// spare the same addresses as that relay, and their helper finds the connections.
class NetFault final : public HeldFault {
 public:
  NetFault(FaultKind of_kind, NetEffect effect)
      : HeldFault(of_kind, {{Ability::nft}, {Ability::owner}}, HoldPlace::network),
        effect_(effect) {
    traits.ends_with_the_run = true;
    if (effect == NetEffect::rate) traits.needs.insert(traits.needs.begin(), Ability::rate);
    if (hits_clients(effect)) traits.needs = {Ability::nft, Ability::clients, Ability::owner};
  }
  /// Each path of a delay needs other abilities.
  [[nodiscard]] FaultSupport support(const MissingAbilities& missing) const final;

 private:
  /// The present addresses of everybody concerned.
  [[nodiscard]] Result<NetPicture> look(Runtime& runtime, const FaultOrder& order,
                                        Deadline deadline) const;

  [[nodiscard]] Result<HoldWhat> what(Runtime& runtime, const FaultOrder& order,
                                      Deadline deadline) const final {
    auto seen = look(runtime, order, deadline);
    if (!seen) return seen.error();
    for (const auto& peer : seen->away) {
      if (peer.addresses.empty()) return Error{ErrorCode::conflict, peer.reason, "/peers"};
      add(seen->rules.peers, peer.addresses);
      seen->rules.witnesses = seen->rules.peers;
    }
    return HoldWhat{std::move(seen->rules)};
  }

  Result<std::string> follow(Runtime& runtime, const FaultOrder& order, const HoldReport& held,
                             Deadline deadline) const final;
  Result<std::string> replace(Runtime& runtime, const FaultOrder& order, const NetChange& change,
                              Deadline deadline) const;

  [[nodiscard]] Proof proof_in(const HoldReport& report) const final {
    // Clients may connect later. The report's judge sees whether any was hit.
    if (hits_clients(effect_)) return {true, ""};
    if (report.rules == 0) return {false, "the kernel does not have its rules"};
    return {report.met > 0, report.note.empty() ? "no packet has matched its rules" : report.note};
  }

  const NetEffect effect_;
};

Result<NetPicture> NetFault::look(Runtime& runtime, const FaultOrder& order,
                                  Deadline deadline) const {
  const auto target = runtime.inspect(order.target_id, deadline);
  if (!target) return target.error();
  NetPicture picture;
  NetRules& rules = picture.rules;
  rules.direction = order.params.direction;
  rules.effect = order.params.path == NetPath::sql ? NetEffect::relay : effect_;
  rules.percent = order.params.number("percent");
  rules.rate_kbit = order.params.number("rate_kbit");
  rules.delay = milliseconds{order.params.number("latency_ms")};
  rules.jitter = milliseconds{order.params.number("jitter_ms")};
  rules.every_s = order.params.number("every_s");
  rules.reply = order.params.reply;
  if (traits.is_simulated) return with_simulated_peers(picture, runtime, order, deadline);
  if (rules.effect == NetEffect::delay && rules.jitter > kNetemJitterMax) {
    return Error{ErrorCode::unsupported,
                 "the kernel's netem has at most " + std::to_string(kNetemJitterMax.count()) +
                     " ms of jitter",
                 "/jitter_ms"};
  }
  if (effect_ == NetEffect::ambiguous && target->requires_tls)
    return Error{ErrorCode::unsupported, kNeedsPlainText};
  rules.is_watched = order.is_watched && hits_clients(effect_);
  rules.ports = target->ports;
  if (rules.ports.empty() && !hits_clients(effect_)) {
    const auto& why = target->undescribed;
    return Error{ErrorCode::unsupported, "its ports are not known: " +
                                             (why.empty() ? "give each flag a port number" : why)};
  }
  for (const auto& peer : order.params.peers) {
    if (auto added = add_peer(picture, *target, peer, *order.hosts, deadline); !added) {
      return added.error();
    }
  }
  if (!order.params.peers.empty()) {
    rules.witnesses = rules.peers;
    return picture;
  }
  // For clients not the gateways: those from outside come through them.
  const bool of_clients = rules.effect == NetEffect::relay || hits_clients(effect_);
  auto exempt = of_clients ? order.hosts->own_addresses(deadline)
                           : runtime.holds()->addresses(true, deadline);
  if (!exempt) return exempt.error();
  rules.exempt = std::move(exempt).value();
  if (!of_clients) add(rules.exempt, target->gateways);
  if (of_clients) rules.witnesses = ip_addresses(*target);
  const auto others = order.hosts->list(deadline);
  if (!others) return others.error();
  for (const auto& other : *others) {
    if (other.id == order.target_id) continue;
    add(of_clients ? rules.exempt : rules.witnesses, ip_addresses(other));
    if (rules.effect != NetEffect::relay && !rules.ports.empty()) add(rules.ports, other.ports);
  }
  return picture;
}

Result<std::string> NetFault::follow(Runtime& runtime, const FaultOrder& order,
                                     const HoldReport& held, Deadline deadline) const {
  if (traits.is_simulated) return std::string{};  // Its addresses are fixed.
  if (!held.laid) {
    return Error{ErrorCode::unsupported,
                 "its helper does not say which rules it has applied; build its image again with "
                 "`faultline helper-image`"};
  }
  const auto seen = look(runtime, order, deadline);
  if (!seen) return not_known(seen.error());
  std::vector<std::string> in_use;
  if (!doubtful(*held.laid, *seen).empty()) {
    auto asked = runtime.holds()->addresses(false, deadline);
    if (!asked) return not_known(asked.error());
    in_use = std::move(asked).value();
  }
  const auto change = change_of(*held.laid, *seen, in_use);
  if (same_rules(change.rules, *held.laid)) return std::string{};
  return replace(runtime, order, change, deadline);
}

Result<std::string> NetFault::replace(Runtime& runtime, const FaultOrder& order,
                                      const NetChange& change, Deadline deadline) const {
  auto report = runtime.holds()->replace(
      {order.fault, order.target_id, HoldWhat{change.rules}, order.time_left, kLease}, deadline);
  for (int looks = 1; report; ++looks) {
    const Proof proof = proof_in(*report);
    if (proof.shown || !change.shows) return change.sentence;
    if (looks >= kLooksForProof) {
      return Error{ErrorCode::conflict,
                   "addresses have changed, and the effect of its new rules could not be proven: " +
                       proof.note};
    }
    report = runtime.holds()->renew(order.fault, deadline);
  }
  const auto code = report.error().code;
  const bool may_pass =
      code == ErrorCode::not_found || code == ErrorCode::timeout || code == ErrorCode::unavailable;
  if (may_pass) return report.error();  // The next renewal tries again.
  return Error{ErrorCode::conflict,
               "addresses have changed, and its rules could not follow: " + report.error().message};
}

FaultSupport NetFault::support(const MissingAbilities& missing) const {
  if (effect_ != NetEffect::delay) return Fault::support(missing);
  const auto first_of = [&](const std::vector<Ability>& needs) {
    for (const Ability ability : needs) {
      if (const auto found = missing.find(ability); found != missing.end()) return found->second;
    }
    return std::string{};
  };
  const auto all = first_of({Ability::nft, Ability::delay});
  const auto sql = first_of({Ability::nft, Ability::relay, Ability::owner});
  if (all.empty() && sql.empty()) return {kind, Support::supported, ""};
  if (all.empty()) {
    return {kind,
            Support::degraded,
            "the delay cannot be limited to SQL clients: " + sql,
            {{NetPath::sql, sql}}};
  }
  if (!sql.empty()) return {kind, Support::unsupported, all};
  const std::string reason = all + "; only SQL clients can be delayed (path sql)";
  return {kind, Support::degraded, reason, {{NetPath::all, all}}};
}

}  // namespace

std::unique_ptr<Fault> net_fault(FaultKind kind, NetEffect effect) {
  return std::make_unique<NetFault>(kind, effect);
}

}  // namespace faultline::chaos
