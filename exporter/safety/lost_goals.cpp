#include "exporter/safety/lost_goals.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <string_view>

#include "exporter/safety/survival.hpp"

namespace faultline::questions {

namespace {

/// Returns whether the range's voters can be chosen so that no place has half of them.
bool can_be_spread(const observe::RangePlaces& range, const observe::ZoneRules& rules,
                   SurvivalLevel level) {
  std::map<std::string_view, std::int64_t> offered;
  for (const auto index : range.voter_kinds) {
    const auto& kind = rules.kinds()[index];
    ++offered[level == SurvivalLevel::zone ? kind.zone : kind.region];
  }
  std::int64_t chosen = 0;
  for (const auto& [place, nodes] : offered) chosen += std::min(nodes, (range.voters - 1) / 2);
  return offered.contains("") || chosen >= range.voters;
}

}  // namespace

std::vector<Fact> lost_goals(const ImpactBasis& basis, const observe::ReplicaPlaces& places) {
  const auto& placement = *basis.placement;
  const auto leaves = places.seating().attendance(places.roles().leaving);
  std::vector<Fact> lost;
  for (const auto level : {SurvivalLevel::region, SurvivalLevel::zone}) {
    std::map<std::int64_t, std::set<std::size_t>> losing;  // The groups, by table.
    places.visit([&](const auto& group) { return observe::voters_up(group, leaves) > 0; },
                 [&](const observe::ZonedRanges& some, const observe::RangePlaces& range) {
                   if (!can_be_spread(range, places.rules(), level))
                     losing[some.table].insert(some.group);
                 });
    std::set<std::string> names;
    if (losing.contains(sources::kSystemRanges)) names.insert(sources::kSystemDatabase);
    for (const auto& [id, own, shared] : placement.users_tables()) {
      if (losing.contains(id) || (shared != nullptr && losing.contains(shared->table) &&
                                  losing[shared->table].contains(shared->group)))
        names.insert(placement.database_of(id));
    }
    for (const auto& today :
         survival_of(basis, basis.nodes_where(&observe::NodeRecord::is_member))) {
      if (today.at(level).survives != YesNo::yes) names.erase(today.name);
    }
    if (names.empty()) continue;
    lost.push_back({.code = FactCode::goal_lost,
                    .quote = std::string{to_string(level)},
                    .names = {std::from_range, names}});
  }
  return lost;
}

}  // namespace faultline::questions
