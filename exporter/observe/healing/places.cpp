#include "exporter/observe/healing/places.hpp"

#include <algorithm>
#include <format>
#include <map>
#include <ranges>
#include <tuple>
#include <utility>

#include "common/base/text.hpp"
#include "common/cluster/system_ranges.hpp"
#include "common/report/subjects.hpp"

namespace faultline::observe {

namespace {

bool is_seen_to_lag(const NodeRecord& node) {
  const auto fails = [&](const Observation& seen) {
    return seen.state == YesNo::no && std::ranges::all_of(seen.facts, [&](const Fact& fact) {
             return problem_of(fact) != ProblemCode::ranges_do_not_serve &&
                    std::ranges::contains(fact.nodes, node.id);
           });
  };
  return fails(node.caught_up) || fails(node.writes) || fails(node.links);
}

/// Returns whether each node in `inner` is also in `outer`, which may be constraints in brackets.
bool lies_in(const std::string& inner, const std::string& outer) {
  if (inner == outer || outer.empty() || inner.starts_with(outer + ",")) return true;
  const auto has = [tiers = "," + inner + ","](std::string_view term) {
    if (tiers.contains(std::format(",{},", term.substr(1)))) return term[0] == '+';
    return term[0] == '-' && tiers.contains(std::format(",{}=", split(term.substr(1), '=')[0]));
  };
  return outer[0] == '[' && std::ranges::all_of(split(outer.substr(1, outer.size() - 2), ','), has);
}

/// Returns the fewest new nodes that give each locality its number.
std::vector<NodesNeeded> fewest_nodes(const std::map<std::string, std::int64_t>& by_locality) {
  std::vector<NodesNeeded> all;
  for (auto entry = by_locality.rbegin(); entry != by_locality.rend(); ++entry) {
    NodesNeeded here{entry->second, entry->first};
    for (const auto& inner : all)
      here.nodes -= lies_in(inner.locality, here.locality) ? inner.nodes : 0;
    if (here.nodes > 0) all.push_back(std::move(here));
  }
  std::ranges::reverse(all);
  return all;
}

/// Raises the number of nodes to add in each locality to what one range lacks there.
void add_lacking(std::map<std::string, std::int64_t>& needed,
                 const std::vector<std::string>& lacking) {
  for (const auto& locality : lacking) {
    const auto is_there = [&](const std::string& one) { return lies_in(one, locality); };
    needed[locality] = std::max(needed[locality], std::ranges::count_if(lacking, is_there));
  }
}

}  // namespace

std::int64_t replicas_among(const sources::VoterGroup& group, const Attendance& stores) {
  return std::ranges::count_if(group.replicas(), [&](auto slot) { return stores[slot] != 0; });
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
    if (!node.may_be_up() || basis.not_serving.contains(id) || supposed.down.contains(id)) continue;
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
      stays_(seating_.attendance(
          [this](NodeId id) { return roles_.up.contains(id) && !roles_.leaving.contains(id); })),
      rules_(basis),
      allocator_(rules_, seating_, stays_, roles_.takers, roles_.counted) {
  const auto& groups = basis.placement->groups;
  const auto is_lost = [&](std::size_t i) { return !has_quorum(groups[i], up_); };
  stands_still_ = std::ranges::any_of(system_ranges_in(groups, is_lost), can_stop_every_table);
}

RangePlaces ReplicaPlaces::under(const sources::VoterGroup& group,
                                 const sources::ZoneConfig& config) const {
  RangePlaces places{allocator_.allocate(group, config)};
  places.config = &config;
  return places;
}

RangePlaces ReplicaPlaces::under_any(const sources::VoterGroup& group,
                                     const sources::ZoneConfig& inherited) const {
  auto places = under(group, kUnconstrained);
  if (places.copies == 0 && places.voters <= voters_up(group, stays_)) return places;
  auto lacking = allocator_.without_like_store(group);
  const bool has_constraints = !inherited.constraints.empty();
  // Most tables have no configuration of their own.
  if (lacking.empty() && has_constraints) lacking = allocator_.allocate(group, inherited).lacking;
  if (places.without_place > 0) {
    if (std::ssize(lacking) == places.without_place && has_constraints) places.lacking = lacking;
    return places;
  }
  const bool is_explained = has_constraints && rules_.meets_constraints(group, inherited);
  places.in_doubt = !lacking.empty() || (!is_explained && allocator_.may_be_misplaced(group));
  places.lacking = std::move(lacking);
  return places;
}

// A range that meets some of its table's configurations has one of them, or one that it cannot
// meet.
RangePlaces ReplicaPlaces::under_one_of(const sources::VoterGroup& group,
                                        const RangeZones& zones) const {
  std::vector<const sources::ZoneConfig*> configs{zones.config};
  for (const auto& subzone : zones.subzones) configs.push_back(subzone.get());
  const auto is_met = [&](const auto* one) { return rules_.meets_constraints(group, *one); };
  if (std::ranges::any_of(configs, is_met)) {
    std::erase_if(configs,
                  [&](auto* one) { return !is_met(one) && !rules_.shortage(*one, roles_.up); });
  }
  auto all = configs | std::views::transform([&](const auto* one) { return under(group, *one); }) |
             std::ranges::to<std::vector>();
  const auto [best, worst] = std::ranges::minmax_element(all, {}, &RangePlaces::without_place);
  if (best->without_place > 0 || worst->without_place == 0) return *best;
  best->in_doubt = true;
  best->lacking = worst->lacking;
  return *best;
}

RangePlaces ReplicaPlaces::of_range(const sources::VoterGroup& group,
                                    const RangeZones& zones) const {
  auto places = zones.is_hidden          ? under_any(group, *zones.config)
                : zones.subzones.empty() ? under(group, *zones.config)
                                         : under_one_of(group, zones);
  places.can_change = !stands_still_ && has_quorum(group, up_);
  places.shrinks_unsafely =
      places.voters < std::ssize(group.voters) && voters_to_spare(group, steady_) <= 0;
  // The rules of a store whose locality is not known cannot be applied to its replica.
  const auto is_unknown = [&](auto slot) {
    return rules_.kind_at(slot) == ZoneRules::kUnknownKind;
  };
  if (places.copies > 0 && places.without_place == 0 && !places.config->constraints.empty() &&
      std::ranges::any_of(group.voters, is_unknown))
    places.in_doubt = true;
  if (places.shrinks_unsafely)
    places.lacking = allocator_.allocate(group, *places.config, true).lacking;
  return places;
}

std::u16string ReplicaPlaces::parts_of_stores() const {
  using Part = std::tuple<std::size_t, bool, bool, bool, std::set<std::size_t>>;
  std::map<Part, char16_t> numbers;
  std::u16string parts;
  for (std::size_t i = 0; i < up_.size(); ++i) {
    const auto slot = static_cast<sources::Slot>(i);
    const auto& node = seating_.node(slot);
    const bool takes = node && roles_.takers.contains(*node);
    const Part part{rules_.kind_at(slot), up_[slot] != 0, steady_[slot] != 0, stays_[slot] != 0,
                    takes ? rules_.kinds_on(*node) : std::set<std::size_t>{}};
    parts += numbers.try_emplace(part, static_cast<char16_t>(numbers.size())).first->second;
  }
  return parts;
}

void ReplicaPlaces::visit(
    const std::function<bool(const sources::VoterGroup&)>& is_wanted,
    const std::function<void(const ZonedRanges&, const RangePlaces&)>& on_ranges) const {
  constexpr std::size_t kKeptMax = 4096;
  const auto& groups = basis_.placement->groups;
  std::vector<bool> wanted(groups.size());
  for (std::size_t i = 0; i < groups.size(); ++i) wanted[i] = is_wanted(groups[i]);
  // Ranges on stores that play the same parts have the same places, and even a million ranges
  // have few such combinations.
  const auto parts = parts_of_stores();
  using Key = std::tuple<std::u16string, std::size_t, bool, const void*, const void*, bool>;
  std::map<Key, RangePlaces> kept;
  const auto on_zoned = [&](const ZonedRanges& some) {
    const auto group = groups[some.group];
    const auto& zones = some.zones;
    std::u16string stores;
    for (const auto slot : group.voters) stores += parts[slot];
    std::ranges::sort(stores);
    for (const auto slot : group.others) stores += parts[slot];
    if (kept.size() == kKeptMax) kept.clear();
    const auto [known, is_new] =
        kept.try_emplace({std::move(stores), group.voters.size(), group.moving, zones.config,
                          zones.subzones.data(), zones.is_hidden});
    if (is_new) known->second = of_range(group, zones);
    on_ranges(some, known->second);
  };
  rules_.visit([&](std::size_t group) { return wanted[group]; }, on_zoned);
}

NodePlaces ReplicaPlaces::of_nodes(const std::set<NodeId>& nodes) const {
  NodePlaces sum;
  const auto is_asked = seating_.attendance(nodes);
  if (std::ranges::count(is_asked, 0) == std::ssize(is_asked)) return sum;
  const auto is_stalled = seating_.attendance(basis_.not_replaced);
  std::map<std::string, std::int64_t> needed;
  std::map<std::string, std::int64_t> to_end_doubt;
  std::int64_t of_system = 0;
  const auto add = [&](const ZonedRanges& some, const RangePlaces& range) {
    const auto group = basis_.placement->groups[some.group];
    const auto here = replicas_among(group, is_asked);
    sum.replicas.total += here * some.ranges;
    if (!range.can_change) {
      sum.without_quorum += some.ranges;
      sum.replicas.without_quorum += here * some.ranges;
      return;
    }
    if (range.shrinks_unsafely) sum.shrink_unsafely += some.ranges;
    add_lacking(range.in_doubt && !range.shrinks_unsafely ? to_end_doubt : needed, range.lacking);
    if (range.without_place > 0) {
      sum.without_place += some.ranges;
      sum.replicas.without_free_node += std::min(range.without_place, here) * some.ranges;
      if (some.table == sources::kSystemRanges) of_system += some.ranges;
      return;
    }
    if (range.copies > 0 && voters_up(group, is_stalled) > 0) sum.stalled += some.ranges;
    if (!range.in_doubt) return;
    sum.in_doubt += some.ranges;
    sum.replicas.in_doubt = sum.replicas.in_doubt.value_or(0) + (here * some.ranges);
    if (!sum.doubted) sum.doubted = some;
  };
  visit([&](const auto& group) { return replicas_among(group, is_asked) > 0; }, add);
  sum.needed = fewest_nodes(needed);
  sum.to_end_doubt = fewest_nodes(to_end_doubt);
  if (sum.without_place == 0) return sum;
  sum.replicas.only_system_ranges = of_system == sum.without_place;
  sum.replicas.nodes_needed = sum_of(sum.needed, &NodesNeeded::nodes);
  sum.replicas.needed_in = report::localities_of(sum.needed);
  return sum;
}

Replacement find_places(const ImpactBasis& basis, const std::set<NodeId>& lost) {
  return ReplicaPlaces{basis, {.down = lost}}.of_nodes(lost).replicas;
}

}  // namespace faultline::observe
