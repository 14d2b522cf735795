// The faults of SQL clients: rules for their open connections, and a relay for ambiguous commits.
#include <algorithm>
#include <map>
#include <utility>

#include <poll.h>

#include "chaosd/nethold/holder.hpp"
#include "chaosd/nethold/nft_table.hpp"
#include "chaosd/nethold/sockets.hpp"
#include "chaosd/nethold/witness.hpp"
#include "common/base/clock.hpp"
#include "common/base/url.hpp"
#include "common/net/tcp_socket.hpp"
#include "common/pgwire/messages.hpp"
#include "common/pgwire/relay.hpp"

namespace faultline::nethold {

namespace {

using namespace std::chrono_literals;
using chaos::NetEffect;
using chaos::NetRules;
using relay::Relay;

constexpr int kPursueEveryMs = 50;
constexpr auto kBypassLookEvery = 1s;
constexpr auto kSilentLookEvery = 10s;  // Asking a client that does not answer takes a second.

bool has(const auto& list, const auto& item) { return std::ranges::count(list, item) > 0; }

/// What the server in this network namespace listens on.
struct ServerPorts {
  std::vector<std::int64_t> sql;
  bool has_other = false;  ///< One of the node's ports is not for SQL, so nodes connect there.
};

/// Asks each of the node's ports for TLS, or each port if the node's are not known.
ServerPorts ask_ports(const NetRules& rules, const Sockets& sockets) {
  std::map<std::int64_t, std::unique_ptr<RoundTrip>> asked;
  for (const auto& at : sockets.listeners) {
    if (!rules.ports.empty() && !has(rules.ports, at.port())) continue;
    const auto address = at.address().is_unspecified() ? "127.0.0.1" : at.address().to_string();
    if (asked.contains(at.port())) continue;
    asked[at.port()] = std::make_unique<RoundTrip>(begin_connections({address}, {at.port()}));
  }
  ServerPorts ports;
  for (auto until = std::chrono::steady_clock::now() + 3s;
       !asked.empty() && std::chrono::steady_clock::now() < until;) {
    std::erase_if(asked, [&](const auto& one) {
      RoundTrip& trip = *one.second;
      if (!trip.await(0ms) && !trip.failed()) return false;
      const bool is_sql = trip.answer() == "S" || trip.answer() == "N";
      if (is_sql) ports.sql.push_back(one.first);
      if (is_sql) until = std::min(until, std::chrono::steady_clock::now() + 300ms);
      ports.has_other = ports.has_other || !is_sql;
      return true;
    });
  }
  ports.has_other = !rules.ports.empty() && (ports.has_other || !asked.empty());
  return ports;
}

/// Returns the rules with the SQL ports in place of the node's. Nodes connect to each other in both
/// directions, so the addresses that this one has called are exempt too, even if they are no
/// targets.
Result<NetRules> for_clients(NetRules rules) {
  const auto sockets = list_sockets();
  const auto ports = ask_ports(rules, sockets);
  if (ports.sql.empty())
    return Error{ErrorCode::unsupported, "none of its ports responds as a SQL port"};
  for (const Link& out : sockets.links) {
    if (!has(rules.ports, out.remote.port()) && !has(ports.sql, out.remote.port())) continue;
    if (ports.has_other) break;
    const auto node = out.remote.address().to_string();
    const bool calls_back = std::ranges::any_of(sockets.links, [&](const Link& in) {
      return in.remote.address() == out.remote.address() && has(ports.sql, in.local.port());
    });
    if (!calls_back && !has(rules.exempt, node)) {
      return Error{ErrorCode::unsupported,
                   "the node at " + node +
                       " connects from another address, and could be taken "
                       "for a client; give SQL a port of its own with --sql-addr"};
    }
    if (!has(rules.exempt, node)) rules.exempt.push_back(node);
  }
  rules.ports = ports.sql;
  return rules;
}

class ClientsHeld final : public Held {
 public:
  ClientsHeld(NetRules asked, NetRules found, NftTable table)
      : asked_(std::move(asked)),
        rules_(std::move(found)),
        table_(std::move(table)),
        fault_(std::make_shared<ClientFault>(ClientFault::Order{
            .percent = rules_.percent, .as_error = rules_.reply == chaos::LostReply::error})) {}

  [[nodiscard]] Status install() override {
    if (rules_.effect == NetEffect::ambiguous) {
      const auto find = [ports = rules_.ports](int client) {
        return original_destination(client, ports);
      };
      auto relay = Relay::create({}, find, fault_);
      if (!relay) return relay.error();
      relay_ = std::move(relay).value();
    } else {
      auto tap = tap_logins();
      if (!tap) return tap.error();
      logins_ = std::move(tap).value();
    }
    // The relay comes first, so that no client connects past it after the others were chosen.
    if (auto laid = table_.install(chains()); !laid) return laid;
    auto struck = strike();
    // A reset is complete before the fault counts as active, unless a client does not answer.
    const auto until = std::chrono::steady_clock::now() + 2s;
    while (struck && rules_.effect == NetEffect::reset && !hit_.empty() &&
           std::chrono::steady_clock::now() < until) {
      (void)::poll(nullptr, 0, kPursueEveryMs);
      struck = pursue();
    }
    return struck;
  }

  [[nodiscard]] Status replace(NetRules rules) override {
    std::erase_if(rules_.exempt, [&](const auto& address) { return has(asked_.exempt, address); });
    rules_.exempt.insert(rules_.exempt.end(), rules.exempt.begin(), rules.exempt.end());
    asked_ = std::move(rules);
    return table_.replace(chains());
  }

  [[nodiscard]] Status tend() override {
    note_logins();
    if (std::chrono::steady_clock::now() < due_) return pursue();
    return relay_ ? catch_bypasses() : strike();
  }

  [[nodiscard]] Status remove() override {
    note_logins();
    if (relay_) {
      // No more clients are redirected. Closing their connections needs the address translation.
      (void)table_.empty(kClientsChain);
      fault_->disarm();
      relay_->drain(2s);
      relay_.reset();
    }
    auto removed = table_.remove();
    if (removed && rules_.effect == NetEffect::silence) resume(hit_);
    return removed;
  }

  [[nodiscard]] Result<std::int64_t> met(bool /*first*/) override { return table_.packets(); }
  [[nodiscard]] std::string laid() const override { return chaos::to_word(asked_); }
  [[nodiscard]] int parts() const override { return table_.rules(); }
  [[nodiscard]] bool owned() const override { return table_.owned(); }
  [[nodiscard]] std::string hits() const override {
    const auto hits = fault_->hits();
    auto words = " connections=" + std::to_string(hits.connections) +
                 " commits=" + std::to_string(hits.commits) +
                 " idle=" + std::to_string(hits.idle.value_or(0)) +
                 " unread=" + std::to_string(hits.unread.value_or(0)) +
                 " bypassed=" + std::to_string(bypassed_);
    for (const auto& name : hits.applications) words += " application=" + percent_encoded(name);
    return words;
  }

 private:
  [[nodiscard]] std::vector<Chain> chains() const {
    ClientPorts clients;
    for (const auto& [local, remote] : hit_)
      clients[{remote.address().to_string(), local.port()}].push_back(remote.port());
    auto all = client_chains(rules_.effect, clients);
    if (!relay_) return all;
    for (auto& chain : relay_chains(rules_, relay_->port(), relay_->hears_ipv6()))
      all.push_back(std::move(chain));
    return all;
  }

  /// Lays rules for the connections of clients that are open now.
  [[nodiscard]] Status strike() {
    due_ = rules_.every_s > 0
               ? std::chrono::steady_clock::now() + std::chrono::seconds{rules_.every_s}
               : SteadyTime::max();
    if (relay_) due_ = std::chrono::steady_clock::now() + kBypassLookEvery;
    const auto chosen = choose_clients();
    return chosen ? table_.replace(chains()) : chosen;
  }

  /// Counts the clients that are connected past the relay, and makes them connect again.
  [[nodiscard]] Status catch_bypasses() {
    // Listing the sockets walks the table of the whole machine, and all clients wait for that CPU
    // time. Without a new connection, only a client that did not answer needs another look.
    const auto accepted = count_accepted();
    const bool is_same = accepted.has_value() && std::exchange(accepted_, accepted) == accepted;
    due_ = std::chrono::steady_clock::now() + kBypassLookEvery;
    if (is_same && std::chrono::steady_clock::now() < listed_at_ + kSilentLookEvery) return kDone;
    const auto known = hit_.size();
    auto chosen = choose_clients();
    listed_at_ = std::chrono::steady_clock::now();
    due_ = listed_at_ + kBypassLookEvery;
    bypassed_ += hit_.size() - known;
    return chosen && hit_.size() > known ? table_.replace(chains()) : chosen;
  }

  /// Adds the clients that are connected to the node itself to `hit_`.
  [[nodiscard]] Status choose_clients() {
    auto open = list_sockets().links;
    auto spared = rules_.exempt;  // A node may have joined since the fault began.
    for (const auto& [local, remote] : open) {
      if (has(asked_.ports, remote.port())) spared.push_back(remote.address().to_string());
    }
    std::erase_if(applications_, [&](const auto& one) { return !open.contains(one.first); });
    std::erase_if(next_look_, [&](const auto& one) { return !open.contains(one.first); });
    const auto now = std::chrono::steady_clock::now();
    std::erase_if(open, [&](const Link& link) {
      return hit_.contains(link) || !has(rules_.ports, link.local.port()) ||
             (relay_ && now < next_look_[link]);
    });
    if (open.empty()) return kDone;
    for (const Link& link : open) next_look_[link] = now + kSilentLookEvery;
    const auto marks = marks_among(std::move(open));
    if (!marks) return marks.error();
    note_logins();
    // If no connection of the exporter has its mark, they come through a proxy that removes it.
    const bool may_be_ours = rules_.is_watched && std::ranges::none_of(*marks, [](const auto& one) {
                               return one.second;
                             });
    for (const auto& [link, is_marked] : *marks) {
      if (!is_marked && !has(spared, link.remote.address().to_string())) hit(link, may_be_ours);
      next_look_[link] = SteadyTime::max();
    }
    return kDone;
  }

  void hit(const Link& link, bool may_be_ours) {
    ClientFault::Client client{std::nullopt, {}, link.remote.address().to_string()};
    if (applications_.contains(link)) client.application = applications_.at(link);
    if (pg::is_own_application(client.application.value_or(""))) return;
    hit_.insert(link);
    if (relay_) return;
    if (const auto socket = net::find_tcp_socket(*link.local.data(), *link.remote.data()))
      client.quiet_for = socket->quiet_for;
    if (may_be_ours) fault_->doubt(client.address);
    fault_->note_hit(std::move(client));
  }

  /// Learns from new sessions who the clients are. Those that were open before show no name.
  void note_logins() {
    for (const auto& [link, is_marked, application] : read_logins(logins_)) {
      if (is_marked || !has(rules_.ports, link.local.port())) continue;
      const auto address = link.remote.address().to_string();
      if (pg::is_own_application(application)) {
        fault_->doubt(address);
      } else {
        fault_->note_login(application, address);
      }
      if (rules_.every_s > 0) applications_[link] = application;
    }
  }

  /// Makes both ends notice a reset. A nudged client meets the rule although it is idle. A nudged
  /// node writes to the client, whose kernel tells it if the connection is gone.
  [[nodiscard]] Status pursue() {
    if (hit_.empty() || rules_.effect == NetEffect::silence) return kDone;
    const auto open = list_sockets().links;
    const auto gone = std::erase_if(hit_, [&](const Link& link) { return !open.contains(link); });
    for (const auto& [local, remote] : hit_) {
      if (!relay_) (void)nudge(local, remote);
      (void)nudge(remote, local);
    }
    return gone > 0 ? table_.replace(chains()) : Status{kDone};
  }

  NetRules asked_;  ///< As chaosd gave them.
  NetRules rules_;  ///< See for_clients().
  NftTable table_;
  std::shared_ptr<ClientFault> fault_;
  Descriptor logins_;
  std::map<Link, std::string> applications_;
  std::unique_ptr<Relay> relay_;
  std::set<Link> hit_;
  std::map<Link, SteadyTime> next_look_;  ///< With a relay: when to ask whose a connection is.
  std::size_t bypassed_ = 0;
  SteadyTime due_;
  std::optional<std::int64_t> accepted_;  ///< From count_accepted(), at the last look for bypasses.
  SteadyTime listed_at_;
};

}  // namespace

Status check_clients(const NetRules& rules) {
  const auto found = for_clients(rules);
  return found ? Status{kDone} : found.error();
}

Result<std::unique_ptr<Held>> hold_clients(const std::string& fault_id, NetRules rules) {
  auto table = NftTable::create(fault_id);
  if (!table) return table.error();
  auto found = for_clients(rules);
  if (!found) return found.error();
  return std::unique_ptr<Held>{std::make_unique<ClientsHeld>(
      std::move(rules), std::move(found).value(), std::move(table).value())};
}

}  // namespace faultline::nethold
