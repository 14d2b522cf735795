#include "exporter/observe/healing/free_nodes.hpp"

#include <algorithm>
#include <map>
#include <span>

#include "common/base/text.hpp"

namespace faultline::observe {

namespace {

/// Returns whether all stores of the node that report their size are full. CockroachDB adds no
/// replica to a store above `kv.allocator.max_disk_utilization_threshold`, 95 % by default.
bool is_full(NodeId node, const sources::PlacementPart& placement) {
  constexpr std::int64_t kOneTwentieth = 20;
  bool is_known = false;
  for (const auto& [store, owner] : placement.stores) {
    const auto space = owner == node ? placement.space.find(store) : placement.space.end();
    if (space == placement.space.end()) continue;
    if (space->second.available > space->second.capacity / kOneTwentieth) return false;
    is_known = true;
  }
  return is_known;
}

std::int64_t count_in(std::span<const sources::Slot> slots, const Attendance& attendance) {
  return std::ranges::count_if(slots, [&](sources::Slot slot) { return attendance[slot] != 0; });
}

/// Returns whether the meta or the liveness range has no quorum. No range can then be changed.
bool cluster_stands_still(const sources::VoterGroups& groups, const Attendance& up) {
  return std::ranges::any_of(groups.named(), [&](const sources::KnownRange& range) {
    if (range.table != sources::kSystemRanges || has_quorum(groups[range.group], up)) return false;
    const auto kind = system_range(range.name);
    return kind == "meta" || kind == "liveness";
  });
}

}  // namespace

std::set<NodeId> nodes_that_take_replicas(const ImpactBasis& basis) {
  auto takers = up_nodes(basis);
  for (const auto& absence : basis.absences) {
    if (absence.code == ReasonCode::draining || absence.code == ReasonCode::decommissioning)
      takers.erase(absence.node);
  }
  if (basis.placement != nullptr)
    std::erase_if(takers, [&](NodeId node) { return is_full(node, *basis.placement); });
  return takers;
}

FreeNodes::FreeNodes(const ImpactBasis& basis, const Seating& seating,
                     const std::set<NodeId>& takers)
    : localities_(1), takes_(seating.attendance(takers)) {
  std::map<std::string, std::size_t> index_of;
  std::map<NodeId, std::vector<std::size_t>> path_of;
  for (const auto& node : basis.nodes) {
    auto& path = path_of[node.id];
    path.push_back(0);
    std::string tiers;
    for (const auto tier : split(node.locality, ',')) {
      if (tier.empty()) continue;
      tiers.append(tier).append(",");
      const auto [known, is_new] = index_of.try_emplace(tiers, localities_.size());
      path.push_back(known->second);
      if (is_new) std::ranges::replace(localities_.emplace_back().name = tier, '=', ' ');
    }
    for (const auto index : path) {
      localities_[index].nodes += node.is_member ? 1 : 0;
      localities_[index].takers += takers.contains(node.id) ? 1 : 0;
    }
  }
  for (const auto& node : seating.nodes()) {
    const auto path = node ? path_of.find(*node) : path_of.end();
    paths_.push_back(path == path_of.end() ? std::vector<std::size_t>{0} : path->second);
  }
}

const FreeNodes::Locality& FreeNodes::locality_of(const sources::VoterGroup& group) const {
  if (group.voters.size() < 2) return localities_.front();
  const auto& first = paths_[group.voters.front()];
  auto shared_end = first.end();
  for (const auto slots : {group.voters, group.others}) {
    for (const auto slot : slots) {
      const auto& path = paths_[slot];
      shared_end = std::mismatch(first.begin(), shared_end, path.begin(), path.end()).first;
    }
  }
  return localities_[*std::prev(shared_end)];
}

std::int64_t FreeNodes::count(const sources::VoterGroup& group) const {
  // The learner of a range that is moving is the new replica, so its node still counts as free.
  const auto others = group.moving ? 0 : count_in(group.others, takes_);
  return locality_of(group).takers - count_in(group.voters, takes_) - others;
}

std::string FreeNodes::confinement(const sources::VoterGroup& group) const {
  const auto& locality = locality_of(group);
  return locality.nodes < localities_.front().nodes ? locality.name : "";
}

Replacement find_places(const ImpactBasis& basis, const std::set<NodeId>& lost) {
  const auto& groups = basis.placement->groups;
  const Seating seating{groups, basis.stores};
  auto up_ids = up_nodes(basis);
  auto takers = nodes_that_take_replicas(basis);
  for (const auto id : lost) {
    up_ids.erase(id);
    takers.erase(id);
  }
  const FreeNodes free_nodes{basis, seating, takers};
  const auto up = seating.attendance(up_ids);
  const auto is_lost = seating.attendance(lost);
  const bool stands_still = cluster_stands_still(groups, up);

  Replacement places;
  std::vector<std::uint8_t> placeless_in(groups.size());
  for (std::size_t i = 0; i < groups.size(); ++i) {
    const auto group = groups[i];
    const auto here = count_in(group.voters, is_lost) + count_in(group.others, is_lost);
    if (here == 0) continue;
    places.total += here * group.ranges;
    if (stands_still || !has_quorum(group, up)) {
      places.without_quorum += here * group.ranges;
      continue;
    }
    // The replicas of other nodes that are down need a place as well.
    const auto absent = std::ssize(group.voters) + std::ssize(group.others) -
                        count_in(group.voters, up) - count_in(group.others, up);
    const auto lacking = absent - free_nodes.count(group);
    if (lacking <= 0) continue;
    placeless_in[i] = static_cast<std::uint8_t>(std::min(lacking, here));
    places.without_free_node += placeless_in[i] * group.ranges;
    places.nodes_needed = std::max(places.nodes_needed, lacking);
    if (places.needed_in.empty()) places.needed_in = free_nodes.confinement(group);
  }
  std::int64_t of_system = 0;
  if (const auto system = groups.tables().find(sources::kSystemRanges);
      system != groups.tables().end()) {
    for (const auto& share : system->second.shares)
      of_system += std::int64_t{placeless_in[share.group]} * share.ranges;
  }
  places.only_system_ranges = of_system > 0 && of_system == places.without_free_node;
  return places;
}

}  // namespace faultline::observe
