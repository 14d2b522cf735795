#include "exporter/observe/nodes/inventory.hpp"

#include <algorithm>
#include <initializer_list>
#include <ranges>
#include <set>
#include <utility>

#include "common/base/maps.hpp"
#include "common/cluster/identity.hpp"
#include "exporter/sources/drains.hpp"

namespace faultline::observe {

namespace {

ObserverTime time_of(const std::optional<poll::Reading<sources::GossipView>>& reading) {
  return reading ? reading->health.read_at.value_or(ObserverTime{}) : ObserverTime{};
}

std::optional<NodeId> owner_of(const std::map<std::string, Owner>& owners,
                               const std::string& address) {
  return value_at(owners, address).transform([](const Owner& owner) { return owner.id; });
}

/// One kind of address, SQL or HTTP.
struct Book {
  std::map<std::string, Owner>& owners;
  std::map<NodeId, std::string>& dials;
  std::map<NodeId, NodeId>& replaced_by;
  const std::map<NodeId, std::string>& advertised;
  std::set<std::string>& shared;

  /// Whether the address leads to `id` as well as to the node that answered there before.
  [[nodiscard]] bool proves_shared(const std::string& address, NodeId id) const {
    const auto owner = owner_of(owners, address);
    if (!owner || owner == id) return false;
    const auto one = value_at(advertised, *owner);
    const auto other = value_at(advertised, id);
    return one && other && one != other &&
           !std::ranges::contains(advertised | std::views::values, address);
  }

  /// No other node is dialled there any more.
  void take(const std::string& address, NodeId id) {
    std::erase_if(dials, [&](const auto& item) {
      const bool other = item.first != id && item.second == address;
      if (other) replaced_by.insert_or_assign(item.first, id);
      return other;
    });
  }

  void share(const std::string& address) {
    shared.insert(address);
    owners.erase(address);
    std::erase_if(dials, [&](const auto& item) { return item.second == address; });
  }

  void forget(NodeId id) {
    dials.erase(id);
    std::erase_if(owners, [&](const auto& item) { return item.second.id == id; });
  }

  /// The node itself answered there.
  void own(const std::string& address, NodeId id, ObserverTime at) {
    if (proves_shared(address, id)) share(address);
    if (shared.contains(address)) return;
    const auto [owner, is_new] = owners.try_emplace(address, Owner{id, at});
    if (owner->second.at > at) return;  // An older reading.
    const bool changed = is_new || owner->second.id != id;
    owner->second = {id, at};
    if (changed) take(address, id);
    // The first address that worked is kept, so that sessions stay where they are.
    const auto dial = dials.find(id);
    if (dial == dials.end() || owner_of(owners, dial->second) != id)
      dials.insert_or_assign(id, address);
  }

  /// The node advertises the address, since `at`. A node that answered there later keeps it.
  void claim(const std::string& address, NodeId id, ObserverTime at) {
    if (shared.contains(address)) return;
    if (const auto owner = owners.find(address); owner != owners.end() && owner->second.id != id) {
      if (owner->second.at >= at) {
        replaced_by.insert_or_assign(id, owner->second.id);
        return;
      }
      owner->second = {id, at};
    }
    const auto [dial, is_new] = dials.try_emplace(id, address);
    if (is_new || dial->second != address) take(address, id);
  }
};

sources::Answering answering_of(const NodeProcess& process) {
  using enum sources::Answering;
  if (process.state != ProcessState::reachable) return is_silent(process) ? silent : unknown;
  return process.ready == true ? ready : answers;
}

/// A node that advertises a load balancer is tried at its address for other nodes, which serves SQL
/// too unless it was started with --sql-addr.
const std::optional<std::string>& own_sql_address(const sources::GossipRow& row,
                                                  const Directory& known) {
  return row.sql_address && known.balancers.contains(*row.sql_address) ? row.address
                                                                       : row.sql_address;
}

/// Of two witnesses, the one counts that knows the node's later start; else the last of `views`.
void add_advertised(Directory& known, Book& sql, Book& http,
                    std::initializer_list<const sources::GossipView*> views, ObserverTime read_at) {
  std::map<NodeId, const sources::GossipRow*> newest;
  for (const auto* view : views) {
    if (view == nullptr) continue;
    // They are kept, because after a restart of all nodes it takes seconds to tell them again.
    known.balancers.merge(sources::advertised_balancers(*view));
    for (const auto& row : view->rows) {
      auto& kept = newest[row.id];
      if (kept == nullptr || row.started_at >= kept->started_at) kept = &row;
    }
  }
  for (const auto& address : known.balancers) sql.share(address);
  for (const auto& [id, row] : newest) {
    const auto& address = own_sql_address(*row, known);
    if (!address) continue;
    auto& before = known.advertised.try_emplace(id, *address).first->second;
    if (before != *address && !known.balancers.contains(before)) {
      known.moved_at[id] = read_at;
      sql.forget(id);
      http.forget(id);
    }
    before = *address;
    known.shared.erase(*address);
  }
}

bool has_moved_since(const Directory& known, NodeId id, ObserverTime at) {
  return at < value_at(known.moved_at, id).value_or(at);
}

/// Takes the gateway's own address, and what the nodes advertise.
void add_gossip(const Directory& known, Book& sql, const sources::GossipView& view,
                ObserverTime read_at) {
  if (!has_moved_since(known, view.witness, read_at)) sql.own(view.gateway, view.witness, read_at);
  std::vector<AddressClaim> claims;
  std::map<std::string_view, AddressClaim> latest;
  for (const auto& row : view.rows) {
    const auto& address = own_sql_address(row, known);
    // The row may have an address that the node has left.
    if (!address || address != value_at(known.advertised, row.id)) continue;
    const auto& claim = claims.emplace_back(row.id, *address, row.started_at);
    auto& last = latest.try_emplace(*address, claim).first->second;
    if (has_replaced(claim, last)) last = claim;
  }
  const auto cluster = offset_of(view.database_now, read_at);
  for (const auto& claim : claims) {
    if (const auto last = *latest.at(claim.address).id; last == claim.id) {
      const auto since = cluster.to_observer(claim.started_at).value_or(ObserverTime{});
      sql.claim(std::string{claim.address}, last, since);
    } else {
      sql.replaced_by.insert_or_assign(*claim.id, last);
    }
  }
}

void add_metrics(Directory& known, Book& sql, Book& http, const sources::MetricsPart& metrics) {
  for (const auto& page : metrics.pages) {
    if (!page.vars || !page.vars->node_id) continue;
    const auto id = *page.vars->node_id;
    for (const auto store : page.vars->stores) known.stores.insert_or_assign(store, id);
    if (page.http.empty() || has_moved_since(known, id, page.read_at)) continue;
    http.own(page.http, id, page.read_at);
    if (owner_of(http.owners, page.http) != id) continue;
    // A page that the source has given up gives way to one that answers.
    auto& dial = http.dials[id];
    if (dial != page.http &&
        !std::ranges::contains(metrics.pages, dial, &sources::NodeMetrics::http))
      dial = page.http;
  }
  for (const auto& identity : metrics.identities) {
    if (has_moved_since(known, identity.id, identity.told_at)) continue;
    sql.own(identity.sql, identity.id, identity.told_at);
    if (!identity.http) continue;
    // Asked at its own address, a node names its own page, whoever had that address before.
    if (value_at(known.advertised, identity.id) == identity.sql) known.shared.erase(*identity.http);
    http.claim(*identity.http, identity.id, identity.told_at);
  }
}

/// Decommissioned and stopped: it never comes back.
bool has_left(const NodeView& node) {
  return node.liveness.state == Liveness::decommissioned && is_silent(node.process);
}

/// Marks each address that one node advertises but at which another has answered, so that it is
/// checked again. Outdated DNS answers cause that after containers swap their IP addresses.
void add_disputed(std::vector<sources::Member>& members, const Directory& directory,
                  const std::vector<NodeView>& nodes) {
  for (const auto& node : nodes) {
    const auto address = value_at(directory.advertised, node.id);
    if (has_left(node) || !address) continue;
    const auto owner = owner_of(directory.sql_owner, *address);
    if (!owner || value_at(directory.advertised, *owner).value_or(*address) == address) continue;
    auto member = std::ranges::find(members, *address, &sources::Member::sql);
    if (member == members.end()) member = members.insert(member, {{}, *address, {}});
    member->is_disputed = true;
  }
}

}  // namespace

Directory learn(Directory known, const Readings& readings) {
  Book sql{known.sql_owner, known.sql_dial, known.replaced_by, known.advertised, known.shared};
  Book http{known.http_owner, known.http_dial, known.replaced_by, known.advertised, known.shared};
  const auto* older = &readings.gossip;
  const auto* younger = &readings.second_gossip;
  if (time_of(*older) > time_of(*younger)) std::swap(older, younger);
  add_advertised(known, sql, http, {last_good(*older), last_good(*younger)}, time_of(*younger));
  if (const auto* metrics = last_good(readings.metrics)) add_metrics(known, sql, http, *metrics);
  for (const auto* reading : {older, younger}) {
    if (const auto* view = last_good(*reading)) add_gossip(known, sql, *view, time_of(*reading));
  }
  std::erase_if(known.replaced_by, [&](const auto& item) {
    return known.sql_dial.contains(item.first) || known.http_dial.contains(item.first);
  });
  if (const auto* placement = last_good(readings.placement)) {
    // Only to fill gaps: the nodes' own pages are newer.
    for (const auto& [store, node] : placement->stores) known.stores.try_emplace(store, node);
  }
  if (const auto* status = last_good(readings.kv_status)) {
    for (const auto& store : status->stores) known.stores.try_emplace(store.id, store.node);
  }
  return known;
}

Inventory take_inventory(Inventory known, const Readings& readings) {
  const auto stores_before = known.directory.stores;
  known.directory = learn(std::move(known.directory), readings);
  std::set<NodeId> listed;
  for (const auto* reading : {&readings.second_gossip, &readings.gossip}) {
    const auto* view = last_good(*reading);
    if (view == nullptr) continue;
    for (const auto& row : view->rows) listed.insert(row.id);
    if (!view->cluster_id.empty()) known.cluster.cluster_id = view->cluster_id;
    if (!view->version.empty()) known.cluster.version = view->version;
  }
  const auto& version = known.cluster.version;
  known.cluster.simulated = version && version->contains("crdbsim");
  // A node leaves only when gossip no longer lists it, which is when the cluster deletes its
  // record.
  if (!listed.empty()) {
    known.nodes = std::move(listed);
    known.named = true;
    // A new node may name its stores before gossip lists it. They would count as down until then.
    std::erase_if(known.directory.stores, [&](const auto& store) {
      return !known.nodes.contains(store.second) && !stores_before.contains(store.first);
    });
  } else if (const auto* metrics = last_good(readings.metrics)) {
    for (const auto& page : metrics->pages) {
      if (page.vars && page.vars->node_id) known.nodes.insert(*page.vars->node_id);
    }
  }
  if (const auto* status = last_good(readings.kv_status)) {
    if (status->time_until_store_dead)
      known.cluster.time_until_store_dead = status->time_until_store_dead;
    known.time_after_store_suspect =
        status->time_after_store_suspect.value_or(known.time_after_store_suspect);
  }
  // Last, because a question has it read again.
  if (const auto* placement = last_good(readings.placement)) {
    if (placement->time_until_store_dead)
      known.cluster.time_until_store_dead = placement->time_until_store_dead;
  }
  return known;
}

std::vector<sources::Member> members_of(const Directory& directory, const Seeds& seeds,
                                        const std::vector<NodeView>& nodes) {
  std::vector<sources::Member> members;
  for (const auto& node : nodes) {
    if (has_left(node)) continue;
    sources::Member member{node.id, value_at(directory.sql_dial, node.id).value_or(""),
                           value_at(directory.http_dial, node.id), answering_of(node.process)};
    if (member.sql.empty() && !member.http) continue;
    members.push_back(std::move(member));
  }
  // A seed whose node is gone may belong to another node by now.
  const auto is_known = [&](const std::map<std::string, Owner>& owners, const std::string& seed) {
    return std::ranges::any_of(members, [&, owner = owner_of(owners, seed)](const auto& member) {
      return member.id && (member.id == owner || member.sql == seed || member.http == seed);
    });
  };
  for (const auto& seed : seeds.sql) {
    if (!is_known(directory.sql_owner, seed)) members.push_back({{}, seed, {}});
  }
  for (const auto& seed : seeds.http) {
    if (!is_known(directory.http_owner, seed)) members.push_back({{}, {}, seed});
  }
  add_disputed(members, directory, nodes);
  return members;
}

}  // namespace faultline::observe
