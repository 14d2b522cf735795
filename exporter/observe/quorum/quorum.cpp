#include "exporter/observe/quorum/quorum.hpp"

#include <algorithm>
#include <limits>
#include <ranges>

#include "common/base/maps.hpp"

namespace faultline::observe {

// Takes the fullest nodes until too few are left.
std::int64_t losses_survived(const sources::VoterGroup& group, const Seating& seating,
                             const Attendance& up) {
  auto spare = voters_to_spare(group, up);
  // CockroachDB puts two voters on one node only while it moves one between its stores.
  const auto shares_node = [&](sources::Slot slot) {
    return voters_beside(group, up, seating.nodes(), slot) > 1;
  };
  if (!seating.has_node_with_two_stores() || std::ranges::none_of(group.voters, shares_node))
    return spare;
  std::map<NodeId, std::int64_t> voters_of_node;
  for (const auto slot : group.voters) {
    if (up[slot] != 0) ++voters_of_node[*seating.node(slot)];
  }
  auto counts = voters_of_node | std::views::values | std::ranges::to<std::vector>();
  std::ranges::sort(counts, std::greater{});
  return std::ranges::find_if(counts, [&](auto count) { return (spare -= count) < 0; }) -
         counts.begin();
}

std::optional<NodeId> node_of(StoreId store, const StoreOwners& stores) {
  return value_at(stores, store).value_or(std::nullopt);
}

std::map<NodeId, std::int64_t> replicas_by_node(const sources::VoterGroups& groups,
                                                const StoreOwners& stores) {
  std::map<NodeId, std::int64_t> replicas;
  for (const auto& store : groups.stores()) {
    if (const auto node = node_of(store.id, stores)) replicas[*node] += store.all();
  }
  return replicas;
}

Seating::Seating(const sources::VoterGroups& groups, const StoreOwners& stores) {
  std::set<NodeId> seated;
  for (const auto& store : groups.stores()) {
    if (store.voters > 0 && !stores.contains(store.id)) {
      unknown_.insert(static_cast<sources::Slot>(nodes_.size()));
    }
    const auto node = nodes_.emplace_back(node_of(store.id, stores));
    if (node && !seated.insert(*node).second) has_node_with_two_stores_ = true;
  }
}

std::vector<NodeId> Seating::nodes_at(std::span<const sources::Slot> slots) const {
  std::vector<NodeId> nodes;
  nodes.reserve(slots.size());
  for (const auto slot : slots) {
    if (nodes_[slot]) nodes.push_back(*nodes_[slot]);
  }
  return nodes;
}

bool Seating::is_known(const sources::VoterGroup& group) const {
  return std::ranges::none_of(group.voters, [&](auto slot) { return unknown_.contains(slot); });
}

Attendance Seating::attendance(const std::function<bool(NodeId)>& is_up) const {
  Attendance up;
  up.reserve(nodes_.size());
  for (const auto& node : nodes_) up.push_back(node && is_up(*node) ? 1 : 0);
  return up;
}

Attendance Seating::attendance(const std::set<NodeId>& up) const {
  return attendance([&](NodeId id) { return up.contains(id); });
}

Quorum count_quorum(const sources::PlacementPart& placement, const StoreOwners& stores,
                    const std::set<NodeId>& nodes_up) {
  // The least that CockroachDB gives every range soon after it was created.
  constexpr std::int64_t kSettledVoters = 3;
  const auto& groups = placement.groups;
  const Seating seating{groups, stores};
  const auto up = seating.attendance(nodes_up);
  Quorum quorum;
  quorum.ranges = groups.ranges();
  quorum.stores_known = seating.is_known();
  auto can_lose = std::numeric_limits<std::int64_t>::max();
  for (std::size_t i = 0; i < groups.size(); ++i) {
    const auto group = groups[i];
    if (voters_up(group, up) < std::ssize(group.voters)) quorum.underreplicated += group.ranges;
    if (!has_quorum(group, up)) {
      quorum.without_quorum += group.ranges;
      if (std::ssize(group.voters) < kSettledVoters) quorum.lost_when_small += group.ranges;
      can_lose = 0;
      continue;
    }
    const auto survived = losses_survived(group, seating, up);
    if (survived == 0) quorum.at_risk += group.ranges;
    can_lose = std::min(can_lose, survived);
  }
  quorum.can_lose_nodes = groups.size() == 0 ? 0 : can_lose;
  quorum.only_own_tables =
      quorum.without_quorum > 0 &&
      placement.hits_only_own_tables([&](std::size_t i) { return !has_quorum(groups[i], up); });
  return quorum;
}

}  // namespace faultline::observe
