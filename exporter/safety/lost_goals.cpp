#include "exporter/safety/lost_goals.hpp"

#include <algorithm>
#include <functional>
#include <map>
#include <ranges>
#include <set>
#include <string_view>
#include <utility>

#include "exporter/observe/healing/intent.hpp"

namespace faultline::questions {

namespace {

/// Holds the zones or regions of a range's voters.
using VoterPlaces = std::vector<std::string_view>;

/// Returns whether so many of the voters can be chosen that no place has half of them.
bool can_be_spread(VoterPlaces places, std::int64_t voters) {
  std::ranges::sort(places);
  std::int64_t chosen = 0;
  for (const auto same : places | std::views::chunk_by(std::equal_to{}))
    chosen += std::min<std::int64_t>(std::ssize(same), (voters - 1) / 2);
  return chosen >= voters;
}

/// Returns the databases that would no longer survive the loss of one `place`.
std::set<std::string> databases_that_lose(const observe::ImpactBasis& basis,
                                          const observe::ReplicaPlaces& places,
                                          std::string observe::StoreKind::*place) {
  const auto& placement = *basis.placement;
  const auto& rules = places.rules();
  const auto survives_now = [&](const sources::VoterGroup& group) {
    VoterPlaces now;
    for (const auto slot : group.voters)
      now.emplace_back(rules.kinds()[rules.kind_at(slot)].*place);
    return !std::ranges::contains(now, "") && can_be_spread(now, std::ssize(group.voters));
  };
  const auto leaves = places.seating().attendance(places.roles().leaving);
  std::set<std::pair<std::int64_t, std::size_t>> losing;  // Tables and groups.
  places.visit(
      [&](const auto& group) {
        return observe::voters_up(group, leaves) > 0 && survives_now(group);
      },
      [&](const observe::ZonedRanges& some, const observe::RangePlaces& range) {
        VoterPlaces then;
        for (const auto kind : range.voter_kinds) then.emplace_back(rules.kinds()[kind].*place);
        if (!std::ranges::contains(then, "") && !can_be_spread(then, range.voters))
          losing.emplace(some.table, some.group);
      });
  if (losing.empty()) return {};
  std::map<std::string, bool> survives;
  std::set<std::string> databases;
  const auto add = [&](const std::string& database, std::int64_t table, std::size_t group) {
    auto& today = survives.try_emplace(database, true).first->second;
    today = today && survives_now(placement.groups[group]);
    if (losing.contains({table, group})) databases.insert(database);
  };
  for (const auto& [id, own, shared] : placement.users_tables()) {
    const auto database = placement.database_of(id);
    const auto name = database.empty() ? placement.table_name(id) : database;
    if (shared != nullptr) add(name, shared->table, shared->group);
    if (own == nullptr) continue;
    for (const auto& share : own->shares) add(name, id, share.group);
  }
  for (const auto& range : placement.groups.named()) {
    if (range.table == sources::kSystemRanges)
      add(sources::kSystemDatabase, range.table, range.group);
  }
  std::erase_if(databases, [&](const std::string& name) { return !survives[name]; });
  return databases;
}

}  // namespace

std::vector<std::string> lost_goals(const observe::ImpactBasis& basis,
                                    const observe::ReplicaPlaces& places) {
  std::vector<std::string> sentences;
  for (const auto& [word, place] : {std::pair{"region", &observe::StoreKind::region},
                                    std::pair{"zone", &observe::StoreKind::zone}}) {
    if (const auto databases = databases_that_lose(basis, places, place); !databases.empty()) {
      sentences.push_back(observe::few_names(databases) +
                          " would no longer survive the loss of a " + word);
    }
  }
  return sentences;
}

}  // namespace faultline::questions
