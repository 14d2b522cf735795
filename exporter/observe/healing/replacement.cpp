#include "exporter/observe/healing/replacement.hpp"

#include <algorithm>
#include <iterator>
#include <ranges>
#include <set>
#include <unordered_map>
#include <utility>
#include <vector>

#include "common/cluster/timings.hpp"
#include "exporter/observe/basis/ranges.hpp"
#include "exporter/observe/nodes/standing.hpp"
#include "exporter/observe/nodes/store_gauges.hpp"

namespace faultline::observe {

namespace {

using timings::kCopiesBeforeDeadMax;

/// The counts stay this long after the last node has returned, so that they can be read.
constexpr milliseconds kKeptAfterReturn{15'000};

std::int64_t rebuilt_of(const NodeLoss& node) { return node.replicas - node.left; }

std::int64_t rebuilt_by_descriptors(const ReplacementMemory& memory) {
  return sum_of(memory.lost | std::views::values, rebuilt_of);
}

std::set<NodeId> still_down(const ReplacementMemory& memory) {
  return ids_where<std::set>(memory.lost, [](const NodeLoss& node) { return !node.back_at; });
}

bool is_large(const sources::PlacementPart& placement) {
  return placement.groups.ranges() > kRangesListed;
}

/// Compares one range with its previous descriptor. CockroachDB adds the new replica before it
/// removes the lost one, so the two changes can show in different reads.
void compare_range(ReplacementMemory& memory, const std::set<NodeId>& down,
                   NodesByRange& rebuilt_on, std::int64_t range, const std::vector<NodeId>& before,
                   const std::vector<NodeId>& now) {
  const auto is_lost = [&](NodeId id) { return down.contains(id); };
  const auto has_left = [&](NodeId id) { return !std::ranges::contains(now, id); };
  if (const auto marked = rebuilt_on.find(range); marked != rebuilt_on.end()) {
    std::erase_if(marked->second, has_left);
    if (marked->second.empty()) rebuilt_on.erase(marked);
  }
  if (std::ranges::none_of(before, is_lost)) return;
  auto& arriving = memory.arriving[range];
  std::erase_if(arriving, has_left);
  std::ranges::copy_if(now, std::back_inserter(arriving),
                       [&](NodeId id) { return !std::ranges::contains(before, id); });
  for (const auto id : before) {
    if (!is_lost(id) || !has_left(id) || arriving.empty()) continue;
    ++memory.lost.at(id).replicas;
    ++memory.gained[arriving.front()];
    rebuilt_on[range].push_back(arriving.front());
    std::ranges::sort(rebuilt_on[range]);
    arriving.erase(arriving.begin());
  }
  if (arriving.empty() || std::ranges::none_of(now, is_lost)) memory.arriving.erase(range);
}

/// Adds the replicas that were rebuilt between `memory.counted` and the descriptors of `basis`.
void compare_ranges(ReplacementMemory& memory, const ImpactBasis& basis) {
  const auto& before = memory.counted->groups;
  const auto& now = basis.placement->groups;
  const Seating seating_before{before, basis.stores};
  const Seating seating_now{now, basis.stores};
  std::unordered_map<std::int64_t, std::size_t> group_before;
  for (const auto& range : before.named()) group_before.emplace(range.id, range.group);
  const auto down = still_down(memory);
  auto rebuilt_on = memory.rebuilt_on ? *memory.rebuilt_on : NodesByRange{};
  for (const auto& range : now.named()) {
    const auto known = group_before.find(range.id);
    if (known == group_before.end()) continue;
    compare_range(memory, down, rebuilt_on, range.id,
                  seating_before.nodes_at(before[known->second].replicas()),
                  seating_now.nodes_at(now[range.group].replicas()));
  }
  memory.rebuilt_on = std::make_shared<const NodesByRange>(std::move(rebuilt_on));
}

/// Returns whether replicas that have left the lost nodes were only rebalanced. The cluster goes on
/// with that until it notices a loss, and the descriptors may show it later still.
bool is_too_soon_to_rebuild(const ReplacementMemory& memory, MachineOffset machine,
                            ObserverTime now) {
  return std::ranges::all_of(std::views::values(memory.lost), [&](const NodeLoss& node) {
    return node.back_at || (as_wall(node.dead_at) > machine.time_at(now) + kCopiesBeforeDeadMax &&
                            now - node.down_since < kCopiesBeforeDeadMax);
  });
}

/// Takes the counts from descriptors that were just read.
void count_descriptors(ReplacementMemory& memory, const ImpactBasis& basis, ObserverTime now) {
  const bool is_too_soon = is_too_soon_to_rebuild(memory, basis.machine, now);
  const bool by_range = !is_large(*basis.placement) && !is_large(*memory.counted);
  if (by_range && !is_too_soon) compare_ranges(memory, basis);
  auto replicas = replicas_by_node(basis.placement->groups, basis.stores);
  for (auto& [id, node] : memory.lost) {
    if (node.back_at) continue;
    const auto removed =
        by_range || is_too_soon ? 0 : std::max<std::int64_t>(0, node.left - replicas[id]);
    const auto rebuilt = rebuilt_of(node) + removed;
    node.left = replicas[id];
    node.replicas = rebuilt + node.left;
  }
  memory.ahead = 0;
}

/// Notes which lost nodes are back, and forgets those of which there is nothing to tell.
void follow_returns(ReplacementMemory& memory, const ClusterSnapshot& snapshot, ObserverTime now) {
  for (auto& [id, node] : memory.lost) {
    // While the verdict settles, a node in doubt counts as up although it has not returned.
    const auto* view = find_node(snapshot.nodes, id);
    if (!node.back_at && view != nullptr && is_up(*view)) node.back_at = now;
  }
  const bool all_back = still_down(memory).empty();
  std::erase_if(memory.lost, [&](const auto& entry) {
    const NodeLoss& node = entry.second;
    const auto* view = find_node(snapshot.nodes, entry.first);
    if (view == nullptr) return true;
    if (view->liveness.state == Liveness::decommissioned && node.left == 0) return true;
    return node.back_at && (rebuilt_of(node) + memory.ahead == 0 ||
                            (all_back && now - *node.back_at >= kKeptAfterReturn));
  });
  if (all_back) memory.rebuilt_on.reset();
}

/// Forgets what was rebuilt so far, and the nodes that have nothing left to replace.
void begin_new_count(ReplacementMemory& memory) {
  auto lost = std::exchange(memory, {}).lost;
  for (auto& [id, node] : lost) {
    if (node.back_at || node.left == 0) continue;
    node.replicas = node.left;
    memory.lost.emplace(id, node);
  }
}

/// Adds the nodes that have just gone down, and sets when each lost node is declared dead.
void follow_losses(ReplacementMemory& memory, const ClusterSnapshot& snapshot,
                   const ImpactBasis& basis, const std::set<NodeId>& up, ObserverTime now) {
  auto replicas = replicas_by_node(basis.placement->groups, basis.stores);
  const auto& dead_after = snapshot.cluster.time_until_store_dead;
  for (const auto& view : snapshot.nodes) {
    if (up.contains(view.id)) continue;
    const auto& liveness = view.liveness;
    if (!still_down(memory).contains(view.id)) {
      const auto held = replicas[view.id];
      if (held == 0 || liveness.state == Liveness::decommissioned) continue;
      if (memory.places.to_come() == 0) begin_new_count(memory);
      memory.lost[view.id] = {held, held, now};
    }
    if (liveness.expires_at && dead_after)
      memory.lost.at(view.id).dead_at = *liveness.expires_at + *dead_after;
  }
}

/// Returns the sum of the nodes' gauges of under-replicated ranges, if each node that is up has
/// counted them after `since`.
std::optional<std::int64_t> underreplicated_by_gauges(const std::set<NodeId>& up,
                                                      ObserverTime since, const Readings& readings,
                                                      ObserverTime now) {
  std::int64_t sum = 0;
  for (const auto id : up) {
    const auto gauges = gauges_of(id, readings, now);
    if (!gauges || gauges->counted_after < since) return std::nullopt;
    const auto& count = gauges->values->ranges_underreplicated;
    if (!count) return std::nullopt;
    sum += std::clamp<std::int64_t>(*count, 0, sources::VoterGroups::kRangesMax);
  }
  return sum;
}

/// Counts the progress in a large cluster. Splits also add replicas, and a range whose lease moves
/// may be counted by no node. So a replica counts as rebuilt only if the nodes have gained one, and
/// also count one under-replicated range less, or none at all.
void count_gauges(ReplacementMemory& memory, const ClusterSnapshot& snapshot,
                  const Readings& readings) {
  bool has_begun = rebuilt_by_descriptors(memory) > 0;
  ObserverTime last_loss;
  std::int64_t all_gained = 0;
  for (const auto id : still_down(memory)) {
    has_begun = has_begun || find_node(snapshot.nodes, id)->liveness.state == Liveness::dead;
    last_loss = std::max(last_loss, memory.lost.at(id).down_since);
  }
  for (const auto& view : snapshot.nodes) {
    if (!memory.roles.up.contains(view.id) || !view.ranges) continue;
    const auto now = std::clamp<std::int64_t>(*view.ranges, 0, sources::VoterGroups::kRangesMax);
    auto& before = memory.replicas_before.try_emplace(view.id, now).first->second;
    if (!has_begun) before = now;
    all_gained += now - before;
    memory.gained[view.id] = now - before;
  }
  const auto missing =
      underreplicated_by_gauges(memory.roles.up, last_loss + timings::kRecordExpiredAfter, readings,
                                readings.machine.to_observer(snapshot.at));
  if (!has_begun || !missing) return;
  auto ahead = memory.places.total - *missing;
  if (*missing > 0) ahead = std::min(ahead, all_gained - rebuilt_by_descriptors(memory));
  memory.ahead = std::max(memory.ahead, ahead);
}

}  // namespace

ReplacementMemory follow_replacement(ReplacementMemory memory, const ClusterSnapshot& snapshot,
                                     const ImpactBasis& basis, const Readings& readings) {
  if (!snapshot.ranges_total || basis.placement == nullptr) return memory;
  const auto up = up_nodes(basis);
  if (memory.lost.empty() && up.size() == basis.nodes.size()) return {};
  const auto now = readings.machine.to_observer(snapshot.at);
  const bool is_new_read = memory.counted != basis.placement;
  if (is_new_read && memory.counted != nullptr) count_descriptors(memory, basis, now);
  follow_returns(memory, snapshot, now);
  follow_losses(memory, snapshot, basis, up, now);
  if (memory.lost.empty()) return {};
  memory.counted = basis.placement;
  const auto down = still_down(memory);
  auto roles = roles_of(basis);
  if (is_new_read || roles != memory.roles || memory.zones.lock() != basis.zones) {
    memory.zones = basis.zones;
    memory.places = find_places(basis, down);
    memory.roles = std::move(roles);
  }
  if (down.empty()) return memory;
  if (is_large(*basis.placement)) count_gauges(memory, snapshot, readings);
  memory.ahead = std::min(memory.ahead, memory.places.to_come());
  return memory;
}

bool may_begin_to_copy(const ReplacementMemory& memory, ClusterTime now) {
  const auto is_nearly_dead = [&](const NodeLoss& node) {
    return !node.back_at && node.dead_at > now && *node.dead_at - now <= kCopiesBeforeDeadMax;
  };
  return memory.places.to_come() > 0 &&
         std::ranges::any_of(std::views::values(memory.lost), is_nearly_dead);
}

void show_counted_replicas(ClusterSnapshot& snapshot, const ImpactBasis& basis) {
  const auto& counts = snapshot.healing.replacement;
  if (!counts || counts->rebuilt == 0 || basis.placement == nullptr) return;
  auto placed = replicas_by_node(basis.placement->groups, basis.stores);
  for (auto& node : snapshot.nodes) {
    const auto lost = std::ranges::find(counts->lost, node.id, &LostNode::node_id);
    if (counts->counted_by == ReplicaCounter::descriptors) node.ranges = placed[node.id];
    if (lost != counts->lost.end() && !lost->back_at) node.ranges = lost->left;
  }
}

bool awaits_refill(const ReplacementMemory& memory) {
  return !memory.lost.empty() && still_down(memory).empty();
}

std::optional<Replacement> replacement_of(const ReplacementMemory& memory,
                                          const ClusterSnapshot& snapshot, MachineOffset machine) {
  if (memory.lost.empty() || !snapshot.ranges_total) return std::nullopt;
  Replacement all = memory.places;
  all.counted_by = is_large(*memory.counted) ? ReplicaCounter::gauges : ReplicaCounter::descriptors;
  all.confirmed = memory.ahead == 0;
  all.total = 0;
  const bool any_down = !still_down(memory).empty();
  for (const auto& [id, node] : memory.lost) {
    all.lost.push_back({id, node.replicas, node.left, as_wall(node.dead_at),
                        machine.time_at(node.down_since), machine.time_at(node.back_at)});
  }
  // The gauges do not say whose replicas were rebuilt. Those of the first dead node come first.
  std::ranges::stable_sort(all.lost, {}, &LostNode::down_since);
  auto ahead = memory.ahead;
  for (auto& node : all.lost) {
    // What a node has brought back needs no replacement beside the replicas of the others.
    if (node.back_at && any_down) node.replicas -= std::exchange(node.left, 0);
    const auto share = std::min(ahead, node.left);
    node.left -= share;
    ahead -= share;
    all.total += node.replicas;
    all.rebuilt += node.replicas - node.left;
  }
  std::ranges::sort(all.lost, {}, &LostNode::node_id);
  for (const auto& [id, replicas] : memory.gained) {
    if (replicas > 0 && all.rebuilt > 0) all.gained.push_back({id, replicas});
  }
  return all;
}

}  // namespace faultline::observe
