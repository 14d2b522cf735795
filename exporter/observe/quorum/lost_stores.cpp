#include "exporter/observe/quorum/lost_stores.hpp"

#include <algorithm>
#include <cstddef>
#include <ranges>
#include <set>
#include <string>

#include "common/cluster/node_history.hpp"
#include "exporter/observe/nodes/standing.hpp"
#include "exporter/observe/nodes/store_gauges.hpp"

namespace faultline::observe {

namespace {

/// Returns the report of each node that may be up and has listed its stores since its last start.
std::map<NodeId, StoreGauges> reported_stores(const std::vector<NodeView>& nodes,
                                              const Readings& readings, ObserverTime now) {
  std::map<NodeId, StoreGauges> reported;
  for (const auto& node : nodes) {
    if (!may_be_up(node)) continue;
    const auto gauges = (is_up(node) ? gauges_of : gauges_on_page)(node.id, readings, now);
    if (gauges && has_restarted(gauges->written_at, node.started_at)) continue;
    if (gauges && !gauges->values->stores.empty()) reported[node.id] = *gauges;
  }
  return reported;
}

/// Finds a store's node by elimination. A node has at most one replica of a range, so the owner is
/// the only node that shares no range with the store.
std::optional<NodeId> deduce_owner(StoreId store, const sources::VoterGroups& groups,
                                   const std::vector<NodeView>& nodes,
                                   const std::map<StoreId, NodeId>& owners) {
  auto left = ids_where<std::set>(nodes, std::not_fn(awaits_removal));
  const auto id_of = [&](sources::Slot slot) { return groups.stores()[slot].id; };
  for (std::size_t i = 0; i < groups.size(); ++i) {
    const auto voters = groups[i].voters;
    if (std::ranges::count(voters, store, id_of) == 0) continue;
    for (const auto slot : voters) {
      if (const auto owner = owners.find(id_of(slot)); owner != owners.end())
        left.erase(owner->second);
    }
  }
  return left.size() == 1 ? std::optional{*left.begin()} : std::nullopt;
}

/// Returns since when all nodes have had their current stores, which change only when a node
/// starts. Returns nothing if some node has not reported its stores.
std::optional<WallTime> stores_fixed_since(const std::vector<NodeView>& nodes,
                                           const std::map<StoreId, NodeId>& owners, WallTime now) {
  std::optional<WallTime> since;
  for (const auto& node : nodes) {
    if (!is_member(node)) continue;
    if (!node.started_at || !std::ranges::contains(owners | std::views::values, node.id))
      return std::nullopt;
    since = std::max(since, std::optional{std::min(as_wall(*node.started_at), now)});
  }
  return since;
}

}  // namespace

LostStores find_lost_stores(const std::vector<NodeView>& nodes, const Readings& readings,
                            const std::map<StoreId, NodeId>& owners, const LostStores& before,
                            ObserverTime now) {
  if (!readings.placement || !readings.placement->part) return {};
  const auto& groups = readings.placement->part->groups;
  const auto reported = reported_stores(nodes, readings, now);
  LostStores lost;
  for (const auto& store : groups.stores()) {
    if (store.voters == 0) continue;  // An emptied store may have been removed on purpose.
    const auto known = before.find(store.id);
    if (const auto owner = owners.find(store.id); owner != owners.end()) {
      const auto has = reported.find(owner->second);
      if (has == reported.end() || std::ranges::count(has->second.values->stores, store.id) > 0)
        continue;
      const auto since = known == before.end() ? now : known->second.since;
      lost[store.id] = {since, owner->second, has->second.reported_at() <= since};
    } else if (const auto since =
                   stores_fixed_since(nodes, owners, readings.machine.time_at(now))) {
      // Later on, an unknown store may be that of a node that gossip has not listed yet.
      const bool is_first_look = readings.placement->reads <= 1;
      lost[store.id] = known != before.end()
                           ? known->second
                           : LostStore{is_first_look ? readings.machine.to_observer(*since) : now,
                                       deduce_owner(store.id, groups, nodes, owners)};
    }
  }
  return lost;
}

std::vector<MissingStore> surely_lost(const LostStores& lost, ObserverTime now) {
  std::vector<MissingStore> missing;
  for (const auto& [id, store] : lost) {
    if (now - store.since >= kStoreHold && !store.is_seen_once) missing.push_back({id, store.node});
  }
  return missing;
}

std::map<NodeId, std::int64_t> count_lost_stores(const std::vector<NodeView>& nodes,
                                                 const Readings& readings,
                                                 const std::vector<MissingStore>& missing,
                                                 ObserverTime now) {
  std::map<NodeId, std::int64_t> counts;
  if (!readings.placement || !readings.placement->part) return counts;
  if (std::ranges::all_of(missing, [](const auto& store) { return store.node.has_value(); })) {
    for (const auto& item : reported_stores(nodes, readings, now)) counts[item.first] = 0;
  }
  for (const auto& store : missing) {
    if (store.node) ++counts[*store.node];
  }
  return counts;
}

bool lists_stores(NodeId node, const sources::PlacementPart* placement) {
  return placement != nullptr &&
         std::ranges::contains(placement->stores | std::views::values, node);
}

bool lacks_store(NodeId node, const sources::PlacementPart* placement, const StoreOwners& owners) {
  return lists_stores(node, placement) && std::ranges::any_of(owners, [&](const auto& store) {
           return store.second == node && !placement->stores.contains(store.first) &&
                  placement->groups.replicas_on(store.first).voters > 0;
         });
}

Fact fact_of_lost(const std::vector<MissingStore>& missing) {
  using enum FactCode;
  constexpr std::size_t kNamed = 4;
  Fact fact{missing.size() == 1 ? one_store_missing : stores_missing, {}, std::ssize(missing)};
  for (const auto& [id, node] : missing | std::views::take(kNamed))
    fact.parts.push_back({node ? store_of_node : quoted,
                          {node.value_or(NodeId{})},
                          0,
                          0,
                          {},
                          std::to_string(id.value)});
  if (missing.size() > kNamed) fact.parts.push_back({and_so_on});
  return fact;
}

}  // namespace faultline::observe
