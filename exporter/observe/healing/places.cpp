#include "exporter/observe/healing/places.hpp"

#include <algorithm>
#include <iterator>
#include <map>
#include <utility>

#include "common/base/text.hpp"
#include "common/cluster/system_ranges.hpp"
#include "common/report/subjects.hpp"

namespace faultline::observe {

namespace {

std::int64_t count_in(std::span<const sources::Slot> slots, const Attendance& attendance) {
  return std::ranges::count_if(slots, [&](sources::Slot slot) { return attendance[slot] != 0; });
}

/// Returns the non-voters of a range. The learner of a range that is moving is about to replace a
/// voter or to be dropped, so it needs no place, and its node still counts as free.
std::span<const sources::Slot> non_voters_of(const sources::VoterGroup& group) {
  return group.moving ? std::span<const sources::Slot>{} : group.others;
}

/// Returns whether the meta or the liveness range has no quorum. No range can then be changed.
bool cluster_stands_still(const sources::VoterGroups& groups, const Attendance& up) {
  return std::ranges::any_of(groups.named(), [&](const sources::KnownRange& range) {
    if (range.table != sources::kSystemRanges || has_quorum(groups[range.group], up)) return false;
    return can_stop_every_table(system_range(range.name));
  });
}

bool is_seen_to_lag(const NodeRecord& node) {
  const auto fails = [](const Observation& seen) {
    return seen.state == YesNo::no && !seen.is_of_cluster;
  };
  return fails(node.caught_up) || fails(node.writes) || fails(node.links);
}

/// Returns the fewest new nodes that give each locality its number. A node that is added to a zone
/// is also added to its region, and to the cluster.
std::vector<NodesNeeded> fewest_nodes(const std::map<std::string, std::int64_t>& by_locality) {
  std::vector<NodesNeeded> all;
  for (auto entry = by_locality.rbegin(); entry != by_locality.rend(); ++entry) {
    NodesNeeded here{entry->second, entry->first};
    for (const auto& inner : all) {
      if (here.locality.empty() || inner.locality.starts_with(here.locality + ","))
        here.nodes -= inner.nodes;
    }
    if (here.nodes > 0) all.push_back(std::move(here));
  }
  std::ranges::reverse(all);
  return all;
}

}  // namespace

std::int64_t voters_wanted(std::int64_t voters, std::int64_t nodes) {
  if (nodes >= voters) return voters;
  return std::min(voters, std::max(kVotersLeast, nodes - 1 + (nodes % 2)));
}

std::map<NodeId, double> room_by_node(const ImpactBasis& basis) {
  std::map<NodeId, double> room;
  for (const auto& [store, node] : basis.placement->stores) {
    const auto space = basis.placement->space.find(store);
    const bool is_lost = basis.stores.contains(store) && !node_of(store, basis.stores);
    if (!is_lost && space != basis.placement->space.end() && space->second.capacity > 0)
      room[node] += room_on(space->second);
  }
  return room;
}

NodeRoles roles_of(const ImpactBasis& basis, const Supposed& supposed) {
  NodeRoles roles;
  roles.leaving = supposed.decommissioned;
  std::set<NodeId> drained;
  auto may_stop = supposed.busy;
  for (const auto& absence : basis.absences) {
    if (absence.code == ReasonCode::decommissioning) {
      if (!supposed.recommissioned.contains(absence.node)) roles.leaving.insert(absence.node);
    } else {
      (absence.code == ReasonCode::draining ? drained : may_stop).insert(absence.node);
    }
  }
  const auto room = room_by_node(basis);
  for (const auto& node : basis.nodes) {
    const auto id = node.id;
    if (node.membership == NodeMembership::decommissioned) continue;
    if (node.membership == NodeMembership::decommissioning) roles.leaving.insert(id);
    const bool leaves = roles.leaving.contains(id);
    roles.counted += leaves ? 0 : 1;
    if (!node.up || supposed.down.contains(id)) continue;
    roles.up.insert(id);
    // A drain announces a stop, except before a decommissioning.
    if (drained.contains(id) && !leaves) continue;
    if (!may_stop.contains(id) && !is_seen_to_lag(node)) roles.steady.insert(id);
    if (leaves || supposed.busy.contains(id)) continue;
    (room.contains(id) && room.at(id) <= 0 ? roles.full : roles.takers).insert(id);
  }
  return roles;
}

ReplicaPlaces::ReplicaPlaces(const ImpactBasis& basis, const Supposed& supposed)
    : basis_(basis),
      roles_(roles_of(basis, supposed)),
      seating_(basis.placement->groups, basis.stores),
      up_(seating_.attendance(roles_.up)),
      steady_(seating_.attendance(roles_.steady)),
      takes_(seating_.attendance(roles_.takers)),
      stays_(seating_.attendance(
          [this](NodeId id) { return roles_.up.contains(id) && !roles_.leaving.contains(id); })),
      stands_still_(cluster_stands_still(basis.placement->groups, up_)),
      localities_(1) {
  std::map<std::string, std::size_t> index_of;
  std::map<NodeId, std::vector<std::size_t>> path_of;
  for (const auto& node : basis.nodes) {
    auto& path = path_of[node.id];
    path.push_back(0);
    std::string tiers;
    for (const auto tier : split(node.locality, ',')) {
      if (tier.empty()) continue;
      add_item(tiers, ",", tier);
      const auto [known, is_new] = index_of.try_emplace(tiers, localities_.size());
      if (is_new) localities_.push_back({tiers, path.size()});
      path.push_back(known->second);
    }
    for (const auto index : path) {
      localities_[index].members += node.is_member ? 1 : 0;
      if (roles_.takers.contains(node.id)) localities_[index].takers.push_back(node.id);
    }
  }
  for (auto& locality : localities_) {
    if (locality.members == localities_.front().members) locality.tiers.clear();
  }
  for (const auto& node : seating_.nodes()) {
    const auto path = node ? path_of.find(*node) : path_of.end();
    paths_.push_back(path == path_of.end() ? std::vector<std::size_t>{0} : path->second);
  }
}

RangePlaces ReplicaPlaces::of_range(const sources::VoterGroup& group) const {
  const auto others = non_voters_of(group);
  const auto voters = voters_wanted(std::ssize(group.voters), roles_.counted);
  const auto non_voters = std::clamp<std::int64_t>(roles_.counted - voters, 0, std::ssize(others));
  const auto new_voters = std::max<std::int64_t>(0, voters - count_in(group.voters, stays_));
  const auto new_others = non_voters - count_in(others, stays_);  // Negative: some are too many.
  const auto demands = demands_of(group);
  const auto home = demands.front().locality;
  const auto promotable = takers_among(others, home);

  RangePlaces places;
  places.can_change = !stands_still_ && has_quorum(group, up_);
  places.wanted = voters + non_voters;
  places.dropped = std::ssize(group.voters) + std::ssize(others) - places.wanted;
  places.free_for_voters = free_in(group, home) + promotable;
  places.voters_without_place = std::max<std::int64_t>(0, new_voters - places.free_for_voters);
  places.copies = new_voters + std::max(new_others, -std::min(new_voters, promotable));
  std::int64_t placed = 0;
  for (const auto& demand : demands)
    placed += std::min(demand.replicas, free_in(group, demand.locality));
  places.without_place = std::max(places.voters_without_place, places.copies - placed);
  places.is_certain = new_voters + new_others > free_in(group, 0);
  places.needs_avoided_locality =
      places.without_place == 0 && needs_avoided_locality(group, home, new_voters - promotable);
  places.shrinks_unsafely =
      voters < std::ssize(group.voters) && voters_to_spare(group, steady_) <= 0;
  if (places.without_place == 0 && !places.shrinks_unsafely) return places;
  for (const auto& demand : demands) {
    const auto lacking = demand.replicas - free_in(group, demand.locality);
    if (lacking > 0) places.needed.push_back({lacking, localities_[demand.locality].tiers});
  }
  return places;
}

NodePlaces ReplicaPlaces::of_nodes(const std::set<NodeId>& nodes) const {
  NodePlaces sum;
  const auto is_asked = seating_.attendance(nodes);
  if (std::ranges::count(is_asked, 0) == std::ssize(is_asked)) return sum;
  const auto is_stalled = seating_.attendance(basis_.not_replaced);
  const auto& groups = basis_.placement->groups;
  std::map<std::string, std::int64_t> needed;
  std::vector<bool> lacks_place(groups.size());
  for (std::size_t i = 0; i < groups.size(); ++i) {
    const auto group = groups[i];
    const auto here = count_in(group.voters, is_asked) + count_in(group.others, is_asked);
    if (here == 0) continue;
    sum.replicas += here * group.ranges;
    const auto range = of_range(group);
    if (!range.can_change) {
      sum.without_quorum += group.ranges;
      sum.replicas_without_quorum += here * group.ranges;
      continue;
    }
    if (range.shrinks_unsafely) sum.shrink_unsafely += group.ranges;
    for (const auto& one : range.needed)
      needed[one.locality] = std::max(needed[one.locality], one.nodes);
    if (range.without_place == 0) {
      const bool has_stalled = range.copies > 0 && count_in(group.voters, is_stalled) > 0;
      if (range.needs_avoided_locality || has_stalled) sum.in_doubt += group.ranges;
      continue;
    }
    lacks_place[i] = true;
    sum.without_place += group.ranges;
    const auto stranded = add_stranded(sum.stranded, group, is_asked);
    sum.replicas_without_place += std::min(range.without_place, stranded) * group.ranges;
  }
  sum.needed = fewest_nodes(needed);
  std::int64_t of_system = 0;
  if (const auto system = groups.tables().find(sources::kSystemRanges);
      system != groups.tables().end()) {
    for (const auto& share : system->second.shares)
      of_system += lacks_place[share.group] ? share.ranges : 0;
  }
  sum.only_system_ranges = of_system > 0 && of_system == sum.without_place;
  return sum;
}

std::vector<NodeId> ReplicaPlaces::free_nodes(const sources::VoterGroup& group) const {
  std::vector<NodeId> nodes;
  for (const auto& demand : demands_of(group)) {
    if (demand.replicas > 0)
      std::ranges::copy(localities_[demand.locality].takers, std::back_inserter(nodes));
  }
  for (const auto slots : {group.voters, non_voters_of(group)}) {
    for (const auto slot : slots) std::erase(nodes, seating_.node(slot));
  }
  return nodes;
}

const std::string& ReplicaPlaces::confinement(const sources::VoterGroup& group) const {
  return localities_[home_of(group)].tiers;
}

/// Returns the narrowest locality that has all voters. One voter alone shows no constraint.
std::size_t ReplicaPlaces::home_of(const sources::VoterGroup& group) const {
  if (group.voters.size() < 2) return 0;
  const auto& first = paths_[group.voters.front()];
  auto shared_end = first.end();
  for (const auto slot : group.voters) {
    const auto& path = paths_[slot];
    shared_end = std::mismatch(first.begin(), shared_end, path.begin(), path.end()).first;
  }
  return *std::prev(shared_end);
}

/// Returns where the replica in `slot` is replaced: in the voters' `home` if it is there, and
/// otherwise in the widest of its localities that has no voter.
std::size_t ReplicaPlaces::locality_for(const sources::VoterGroup& group, std::size_t home,
                                        sources::Slot slot) const {
  if (is_in(slot, home)) return home;
  const auto& path = paths_[slot];
  const auto own = std::ranges::mismatch(path, paths_[group.voters.front()]).in1;
  return own == path.end() ? path.back() : *own;
}

/// Counts the replicas that do not stay, by locality. The voters' locality is always the first.
std::vector<ReplicaPlaces::Demand> ReplicaPlaces::demands_of(
    const sources::VoterGroup& group) const {
  const auto home = home_of(group);
  std::vector<Demand> demands{{home, std::ssize(group.voters) - count_in(group.voters, stays_)}};
  for (const auto slot : non_voters_of(group)) {
    if (stays_[slot] != 0) continue;
    const auto locality = locality_for(group, home, slot);
    const auto known = std::ranges::find(demands, locality, &Demand::locality);
    ++(known == demands.end() ? demands.emplace_back(Demand{locality}) : *known).replicas;
  }
  return demands;
}

/// Adds the nodes of the range's asked replicas whose locality has too few free nodes, and returns
/// the number of those replicas.
std::int64_t ReplicaPlaces::add_stranded(std::set<NodeId>& nodes, const sources::VoterGroup& group,
                                         const Attendance& is_asked) const {
  const auto demands = demands_of(group);
  std::int64_t replicas = 0;
  for (const auto slots : {group.voters, non_voters_of(group)}) {
    for (const auto slot : slots) {
      const auto& node = seating_.node(slot);
      if (!node || is_asked[slot] == 0) continue;
      const auto locality = locality_for(group, demands.front().locality, slot);
      const auto demand = std::ranges::find(demands, locality, &Demand::locality);
      if (demand == demands.end() || demand->replicas <= free_in(group, locality)) continue;
      nodes.insert(*node);
      ++replicas;
    }
  }
  return replicas;
}

bool ReplicaPlaces::is_in(sources::Slot slot, std::size_t locality) const {
  return std::ranges::count(paths_[slot], locality) > 0;
}

std::int64_t ReplicaPlaces::takers_among(std::span<const sources::Slot> slots,
                                         std::size_t locality) const {
  return std::ranges::count_if(
      slots, [&](sources::Slot slot) { return takes_[slot] != 0 && is_in(slot, locality); });
}

std::int64_t ReplicaPlaces::free_in(const sources::VoterGroup& group, std::size_t locality) const {
  const auto holders =
      takers_among(group.voters, locality) + takers_among(non_voters_of(group), locality);
  // While a replica moves between two stores of one node, that node is counted twice.
  return std::max<std::int64_t>(0, std::ssize(localities_[locality].takers) - holders);
}

/// CockroachDB gives one region a second voter while another has none only if a constraint says so,
/// or until it has rebalanced. The same goes for zones. Returns whether the range is placed like
/// that, and the localities that it uses have too few free nodes.
bool ReplicaPlaces::needs_avoided_locality(const sources::VoterGroup& group, std::size_t home,
                                           std::int64_t new_voters) const {
  if (new_voters <= 0) return false;
  const auto depth = localities_[home].depth + 1;
  std::set<std::size_t> used;
  std::int64_t free = 0;
  for (const auto slot : group.voters) {
    if (paths_[slot].size() <= depth) return false;
    if (used.insert(paths_[slot][depth]).second) free += free_in(group, paths_[slot][depth]);
    if (free >= new_voters) return false;
  }
  return used.size() < group.voters.size();
}

NodePlaces if_decommissioned(const ImpactBasis& basis, const std::set<NodeId>& nodes) {
  const ReplicaPlaces places{basis, {.decommissioned = nodes}};
  return places.of_nodes(places.roles().leaving);
}

Replacement find_places(const ImpactBasis& basis, const std::set<NodeId>& lost) {
  const auto found = ReplicaPlaces{basis, {.down = lost}}.of_nodes(lost);
  Replacement counts;
  counts.total = found.replicas;
  counts.without_quorum = found.replicas_without_quorum;
  counts.without_free_node = found.replicas_without_place;
  if (counts.without_free_node == 0) return counts;
  counts.only_system_ranges = found.only_system_ranges;
  for (const auto& one : found.needed) counts.nodes_needed += one.nodes;
  counts.needed_in = report::localities_of(found.needed);
  return counts;
}

}  // namespace faultline::observe
