#include "exporter/observe/descriptors.hpp"

#include <algorithm>

#include "exporter/observe/liveness.hpp"
#include "exporter/observe/node_fields.hpp"
#include "exporter/observe/standing.hpp"
#include "exporter/observe/verdict.hpp"

namespace faultline::observe {

namespace {

bool sure(const LostStores::value_type& lost, WallTime now) {
  return now - lost.second >= kStoreHold;
}

/// The nodes that are up and report their stores.
std::map<NodeId, const std::vector<StoreId>*> reported_stores(const std::vector<NodeView>& nodes,
                                                              const Readings& readings,
                                                              WallTime now) {
  std::map<NodeId, const std::vector<StoreId>*> reported;
  for (const auto& node : nodes) {
    const auto* page = is_up(node) ? page_of(node.id, readings, now) : nullptr;
    if (page != nullptr && !page->vars->stores.empty()) reported[node.id] = &page->vars->stores;
  }
  return reported;
}

}  // namespace

Descriptors take_descriptors(const Descriptors& before, const Readings& readings) {
  if (!readings.placement || !readings.placement->part) return {};
  const auto& [part, health, reads] = *readings.placement;
  if (before.part == part) return before;
  const milliseconds took{static_cast<std::int64_t>(health.took_ms.value_or(0)) + 1};
  return {part, health.read_at ? *health.read_at - took : WallTime::min(), false};
}

Descriptors age_descriptors(Descriptors descriptors, const Readings& readings, bool outage,
                            WallTime now) {
  const bool young = fresh(readings.placement, now, placement_age_max(readings)) != nullptr;
  if (descriptors.part != nullptr && !young && !outage) descriptors.expired = true;
  return descriptors;
}

std::string why_expired(const Readings& readings) {
  const auto limit = placement_age_max(readings).count() / 1000;
  std::string why = "the range descriptors are older than " + std::to_string(limit) +
                    " s, and ranges may have moved since";
  if (readings.placement && !readings.placement->health.error.empty()) {
    why += "; reading them again fails: " + readings.placement->health.error;
  }
  return why;
}

Departures follow_departures(const Departures& before, const Readings& readings,
                             const std::vector<NodeView>& nodes, WallTime now) {
  Departures after;
  for (const auto& node : nodes) {
    const auto known = before.find(node.id);
    const auto membership = membership_of(node.id, readings);
    auto departure = known == before.end() ? Departure{} : known->second;
    if (membership == sources::Membership::active && !departure.left_at) continue;
    departure.up = is_up(node);
    if (departure.up) departure.up_at = now;
    if (membership == sources::Membership::decommissioned && !departure.left_at) {
      departure.left_at = now;
    }
    after.emplace(node.id, departure);
  }
  return after;
}

bool any_left(const Departures& before, const Departures& after) {
  return std::any_of(after.begin(), after.end(), [&](const Departures::value_type& item) {
    const auto known = before.find(item.first);
    if (known == before.end()) return item.second.left_at.has_value();
    return (item.second.left_at && !known->second.left_at) ||
           (!item.second.left_at && known->second.up && !item.second.up);
  });
}

Moved moved_since(const Departures& departures, WallTime began, WallTime now) {
  Moved moved;
  for (const auto& [id, departure] : departures) {
    if (departure.up) continue;
    const auto& [up, up_at, left_at] = departure;
    if (left_at && began <= *left_at) {
      moved.marked.insert(id);
      // Its process may be stopped a moment before gossip shows that it has left.
      if (up_at && *left_at - *up_at <= kHold) moved.surely.insert(id);
    } else if (!left_at && up_at && began <= *up_at && now - *up_at < kHold) {
      moved.perhaps.insert(id);
    }
  }
  return moved;
}

LostStores find_lost_stores(const std::vector<NodeView>& nodes, const Readings& readings,
                            const std::map<StoreId, NodeId>& owners, const LostStores& before,
                            WallTime now) {
  if (!readings.placement || !readings.placement->part) return {};
  const auto reported = reported_stores(nodes, readings, now);
  LostStores lost;
  for (const auto& [store, node] : owners) {
    const auto has = reported.find(node);
    if (has == reported.end() || std::ranges::count(*has->second, store) > 0) continue;
    // One that has been emptied may be removed for good.
    if (readings.placement->part->groups.replicas_on(store).voters == 0) continue;
    const auto known = before.find(store);
    lost.emplace(store, known == before.end() ? now : known->second);
  }
  return lost;
}

std::map<NodeId, std::int64_t> count_lost_stores(const std::vector<NodeView>& nodes,
                                                 const Readings& readings,
                                                 const std::map<StoreId, NodeId>& owners,
                                                 const LostStores& lost, WallTime now) {
  std::map<NodeId, std::int64_t> missing;
  if (!readings.placement || !readings.placement->part) return missing;
  for (const auto& item : reported_stores(nodes, readings, now)) missing[item.first] = 0;
  for (const auto& each : lost) {
    if (sure(each, now)) ++missing[owners.at(each.first)];
  }
  return missing;
}

StoreOwners owners_left(const std::map<StoreId, NodeId>& owners, const LostStores& lost,
                        WallTime now) {
  StoreOwners left{owners.begin(), owners.end()};
  for (const auto& each : lost) {
    if (sure(each, now)) left[each.first].reset();
  }
  return left;
}

std::string words_of_lost(const std::map<StoreId, NodeId>& owners, const LostStores& lost,
                          WallTime now) {
  std::vector<std::string> names;
  for (const auto& each : lost) {
    if (!sure(each, now)) continue;
    names.push_back(std::to_string(each.first.value) + " of n" +
                    std::to_string(owners.at(each.first).value));
  }
  if (names.empty()) return {};
  if (names.size() == 1) return "store " + names.front() + " is missing";
  constexpr std::size_t kNamed = 4;
  std::string list;
  for (std::size_t i = 0; i < std::min(names.size(), kNamed); ++i) {
    list += (i == 0 ? "" : ", ") + names[i];
  }
  if (names.size() > kNamed) list += ", …";
  return std::to_string(names.size()) + " stores are missing: " + list;
}

EarlyLoss follow_loss(EarlyLoss loss, const std::optional<Quorum>& quorum, bool most_may_be_up,
                      const std::optional<poll::Reading<sources::PlacementPart>>& placement,
                      WallTime now) {
  loss.ranges = 0;
  if (!quorum || !quorum->stores_known || !placement) return loss;
  if (quorum->without_quorum == 0) return {placement->part, std::nullopt, 0};
  const bool all_small = quorum->lost_when_small == quorum->without_quorum;
  if (!loss.since) loss.since = now;
  if (all_small && most_may_be_up && loss.whole == placement->part && now - *loss.since < kHold) {
    loss.ranges = quorum->without_quorum;
  } else {
    loss.whole.reset();  // Reported as lost from now on: that is not taken back.
  }
  return loss;
}

}  // namespace faultline::observe
