#include "exporter/safety/survival.hpp"

#include <algorithm>
#include <map>
#include <ranges>
#include <utility>

#include "common/base/text.hpp"
#include "common/cluster/localities.hpp"
#include "common/cluster/node_names.hpp"
#include "common/cluster/system_ranges.hpp"
#include "common/cluster/timings.hpp"
#include "exporter/safety/conditions.hpp"

namespace faultline::questions {

namespace {

using enum FactCode;

/// Holds the tables and ranges that a database needs.
struct Holdings {
  std::int64_t ranges = 0;        ///< Those that hold its own rows.
  std::set<std::int64_t> tables;  ///< The database's tables in which ranges begin.
  /// By id, the ranges that begin outside the database and hold rows of it, or that all tables
  /// need.
  std::map<std::int64_t, sources::KnownRange> borrowed;
};

std::map<std::string, Holdings> holdings_of(const sources::PlacementPart& placement) {
  const auto& groups = placement.groups;
  std::map<std::string, Holdings> databases;
  if (groups.tables().contains(sources::kSystemRanges))
    databases[sources::kSystemDatabase].tables.insert(sources::kSystemRanges);
  for (const auto& [id, own, shared] : placement.users_tables()) {
    auto& holdings = databases[placement.database_of(id)];
    if (own != nullptr) holdings.tables.insert(id);
    if (shared != nullptr && !holdings.tables.contains(shared->table))
      holdings.borrowed.try_emplace(shared->id, shared->id, shared->name, id, shared->group);
  }
  const auto is_vital = [](auto& range) {
    return can_stop_every_table(observe::system_range(range));
  };
  const std::vector vital{std::from_range, groups.named() | std::views::filter(is_vital)};
  for (auto& [ranges, tables, borrowed] : databases | std::views::values) {
    ranges = std::ssize(borrowed);
    for (const auto table : tables) ranges += groups.tables().at(table).ranges;
    for (const auto& range : vital) {
      if (!tables.contains(range.table)) borrowed.try_emplace(range.id, range);
    }
  }
  return databases;
}

/// Returns the node's place at `level`, and whether its locality names that place. If not, the next
/// smaller place stands in: a range that cannot survive its loss cannot survive a larger loss.
std::pair<std::string, bool> place_of(const observe::NodeRecord& node, SurvivalLevel level) {
  const auto region = level == SurvivalLevel::region ? region_of(node.locality) : "";
  if (!region.empty()) return {region, true};
  const auto zone = level != SurvivalLevel::node ? zone_of(node.locality) : "";
  if (!zone.empty()) return {zone, level == SurvivalLevel::zone};
  return {node_name(node.id), level == SurvivalLevel::node};
}

/// Works out what the loss of any one place (a node, a zone or a region) does to the ranges.
class Losses {
 public:
  Losses(const ImpactBasis& basis, const std::set<NodeId>& up, SurvivalLevel level)
      : placement_(*basis.placement),
        seating_(groups_, basis.stores),
        up_(seating_.attendance(up)) {
    std::set<std::string> spellings;
    for (const auto& [id, is_up] : std::views::zip(seating_.nodes(), up_)) {
      const auto node =
          std::ranges::find(basis.nodes, id.value_or(NodeId{}), &observe::NodeRecord::id);
      const auto [name, is_named] =
          node == basis.nodes.end() ? std::pair{std::string{}, true} : place_of(*node, level);
      if (!std::ranges::contains(names_, name)) names_.push_back(name);
      places_.push_back(static_cast<std::size_t>(std::ranges::find(names_, name) - names_.begin()));
      if (is_up == 0) continue;
      spellings.insert(tier_keys(name));
      // Under different keys, two names may mean one place.
      is_vague_ = is_vague_ || !is_named || spellings.size() > 1;
    }
    // Tables refer to the groups in no order, so each group is examined here, once and in order.
    for (const auto group : each_of(groups_)) {
      const auto needed = observe::places_needed(group, up_, places_);
      fatal_.insert_range(needed);
      is_weak_.push_back(!needed.empty() || !observe::has_quorum(group, up_));
    }
    for (const auto& range : groups_.named()) {
      if (is_weak_[range.group]) weak_[range.table].push_back(&range);
    }
  }

  [[nodiscard]] LevelSurvival of(const Holdings& holdings) const {
    LevelSurvival found;
    std::set<std::size_t> fatal;
    const auto is_at_risk = [&](std::size_t group, std::int64_t ranges) {
      if (!is_weak_[group]) return false;
      found.ranges_at_risk += ranges;
      // Once it has every fatal place, no group can add one.
      if (fatal.size() < fatal_.size())
        fatal.insert_range(observe::places_needed(groups_[group], up_, places_));
      return true;
    };
    for (const auto& range : holdings.borrowed | std::views::values) {
      if (is_at_risk(range.group, 1)) list(found, range);
    }
    for (const auto table : holdings.tables) {
      if (const auto named = weak_.find(table); named != weak_.end()) {
        for (const auto* range : named->second) list(found, *range);
      }
      for (const auto& share : groups_.tables().at(table).shares) {
        if (is_at_risk(share.group, share.ranges) && share.example != 0)
          list(found, sources::example_of(table, share));
      }
    }
    for (const auto place : fatal) found.lost_with.push_back(names_[place]);
    // So that n9 comes before n10.
    std::ranges::sort(found.lost_with, {}, [](auto& name) { return std::pair{name.size(), name}; });
    found.survives = found.ranges_at_risk > 0 ? YesNo::no
                     : is_vague_              ? YesNo::cannot_tell
                                              : YesNo::yes;
    return found;
  }

  /// Adds a row for each place that holds a voter, unless some locality names no such place.
  void add_places(std::vector<PlaceLoss>& rows, SurvivalLevel level) const {
    constexpr std::size_t kExplainedMax = 3;
    for (std::size_t place = 0; place < names_.size() && !is_vague_; ++place) {
      const auto is_lost = [&](std::size_t group) {
        return is_weak_[group] &&
               std::ranges::contains(observe::places_needed(groups_[group], up_, places_), place);
      };
      const bool is_fatal = fatal_.contains(place) && !placement_.hits_only_own_tables(is_lost);
      rows.push_back(
          {level, place_name(names_[place]), !is_fatal,
           is_fatal && fatal_.size() <= kExplainedMax ? words_of(effect_of(is_lost)) : ""});
    }
  }

 private:
  [[nodiscard]] Fact effect_of(const std::function<bool(std::size_t)>& is_lost) const {
    if (std::ranges::any_of(observe::system_ranges_in(groups_, is_lost), can_stop_every_table))
      return {all_would_stop};
    const auto tables = std::ssize(placement_.tables_in(is_lost).names);
    return {.code = tables > 0 ? tables_would_stop : parts_would_stop, .count = tables};
  }

  void list(LevelSurvival& found, const sources::KnownRange& range) const {
    constexpr std::size_t kWeakRangesMax = 10;
    if (found.ranges.size() == kWeakRangesMax) return;
    const auto group = groups_[range.group];
    const auto needed = observe::places_needed(group, up_, places_);
    found.ranges.push_back(
        {range.id, range.name,
         range.table == sources::kSystemRanges ? "" : placement_.table_name(range.table),
         seating_.nodes_at(group.voters), needed.empty() ? "" : names_[needed.front()],
         observe::system_range(range)});
  }

  const sources::PlacementPart& placement_;
  const sources::VoterGroups& groups_ = placement_.groups;
  const observe::Seating seating_;
  const observe::Attendance up_;
  std::vector<std::string> names_;   ///< The names of the places.
  std::vector<std::size_t> places_;  ///< By slot.
  bool is_vague_ = false;            ///< The locality of some node does not name its place.
  std::set<std::size_t> fatal_;      ///< The places that some group needs.
  std::vector<bool> is_weak_;  ///< By group: it has no quorum, or would lose it with some place.
  std::map<std::int64_t, std::vector<const sources::KnownRange*>> weak_;  ///< By table.
};

/// Names the databases that match.
std::vector<std::string> names_where(const std::vector<DatabaseSurvival>& databases,
                                     const auto& matches) {
  return {std::from_range,
          databases | std::views::filter(matches) | std::views::transform(&DatabaseSurvival::name)};
}

bool is_any(const DatabaseSurvival& /*one*/) { return true; }

/// Leaves only the `wanted` databases, and names each weak range once. Returns why it cannot, if
/// one of them may be among those whose names are unknown.
Result<FactCode> choose_databases(Survival& found, const sources::PlacementPart& placement,
                                  const std::vector<std::string>& wanted) {
  auto& databases = found.databases;
  const auto has = [&](const std::string& name) {
    return std::ranges::contains(databases, name, &DatabaseSurvival::name);
  };
  const auto& tables = placement.groups.tables();
  const bool has_tenants = tables.lower_bound(sources::kIdsPerTenant) != tables.end();
  const bool may_lack_names =
      has_tenants || placement.names_known == sources::NamesKnown::some || has("");
  for (const auto& name : wanted) {
    if (!name.empty() && has(name)) continue;
    if (!name.empty() && may_lack_names) return has_tenants ? tenants_unnamed : names_unread;
    return Error{ErrorCode::invalid,
                 "is \"" + name + "\", of which no table is known; the cluster has " +
                     words_of({.code = things_named, .names = names_where(databases, is_any)}),
                 "database"};
  }
  if (has_tenants && !wanted.empty()) add_words(found.note, "; ", {tenants_not_meant});
  std::erase_if(databases, [&](auto& one) {
    return !wanted.empty() && !std::ranges::contains(wanted, one.name);
  });
  for (const auto level :
       {&DatabaseSurvival::node, &DatabaseSurvival::zone, &DatabaseSurvival::region}) {
    std::set<std::int64_t> named;
    for (auto& database : databases) {
      std::erase_if((database.*level).ranges,
                    [&](const WeakRange& range) { return !named.insert(range.range_id).second; });
    }
  }
  return no_part;
}

/// Returns the levels at which all members are in one place that their localities name.
std::vector<SurvivalLevel> undivided_levels(const ImpactBasis& basis) {
  std::vector<SurvivalLevel> levels;
  for (const auto level : {SurvivalLevel::zone, SurvivalLevel::region}) {
    const auto places = places_of(basis, level);
    if (places.size() == 1 && places.begin()->second) levels.push_back(level);
  }
  return levels;
}

/// Answers whether the databases meet the goal, and says what would meet one that they miss.
void weigh_goal(Survival& found, const Checklist& list, const ImpactBasis& basis) {
  const auto level = found.require.value_or(SurvivalLevel::node);
  const auto lost = found.require_nodes.value_or(1);
  const auto too_few =
      names_where(found.databases, [&](auto& one) { return one.can_lose_nodes < lost; });
  const auto failing =
      names_where(found.databases, [&](auto& one) { return one.at(level).survives == YesNo::no; });
  const auto answer = [&](FactCode code, const std::vector<std::string>& names) {
    conclude(found,
             {.code = code, .total = lost, .quote = std::string{to_string(level)}, .names = names});
  };
  if (found.require && !failing.empty()) {
    answer(fails_level, failing);
  } else if (!too_few.empty()) {
    answer(fails_number, too_few);
  } else if (all_survive(found.databases, level) != YesNo::yes) {
    return answer(place_unnamed, {});
  } else {
    answer(!found.require_nodes ? survives_level
           : found.require      ? survives_both
                                : survives_number,
           names_where(found.databases, is_any));
    confirm_advice(found, list);
    return;
  }
  auto remedy = what_it_takes(basis, level, lost);
  if (remedy.code == more_replicas && !list.nodes.gone.empty())
    remedy = {.code = service_awaited, .steps = next_step(basis, {})};
  if (remedy.code == more_replicas &&
      (too_few.empty() || basis.underreplicated > 0 || !basis.differences.passing.empty()))
    remedy = {moves_awaited};
  advise(found, remedy);
}

std::vector<DatabaseSurvival> count_survival(const ImpactBasis& basis, const std::set<NodeId>& up) {
  const auto& groups = basis.placement->groups;
  const observe::Seating seating{groups, basis.stores};
  const auto present = seating.attendance(up);
  const Losses nodes{basis, up, SurvivalLevel::node};
  const Losses zones{basis, up, SurvivalLevel::zone};
  const Losses regions{basis, up, SurvivalLevel::region};
  std::vector<std::uint8_t> spares;
  for (const auto group : each_of(groups)) {
    spares.push_back(static_cast<std::uint8_t>(
        observe::has_quorum(group, present) ? observe::losses_survived(group, seating, present)
                                            : 0));
  }
  std::vector<DatabaseSurvival> databases;
  for (const auto& [name, holdings] : holdings_of(*basis.placement)) {
    std::uint8_t spare = UINT8_MAX;
    for (const auto& [id, range] : holdings.borrowed) spare = std::min(spare, spares[range.group]);
    for (const auto table : holdings.tables) {
      for (const auto& share : groups.tables().at(table).shares)
        spare = std::min(spare, spares[share.group]);
    }
    auto& one = databases.emplace_back(name, holdings.ranges, nodes.of(holdings),
                                       zones.of(holdings), regions.of(holdings), spare);
    // Each zone lies within a region, so surviving any region's loss implies surviving any zone's.
    if (one.region.survives == YesNo::yes) one.zone.survives = YesNo::yes;
  }
  return databases;
}

std::map<NodeId, std::string> localities_of(const ImpactBasis& basis, const std::set<NodeId>& up) {
  std::map<NodeId, std::string> localities;
  for (const auto& node : basis.nodes) {
    if (up.contains(node.id)) localities[node.id] = node.locality;
  }
  return localities;
}

Result<Survival> weigh_survival(const ImpactBasis& basis, const ImpactQuestion& question,
                                const api::SurvivalRequest& goal, WallTime now) {
  Survival found{{}, goal.require, {}, goal.require_nodes, undivided_levels(basis)};
  const auto list = begin_advice(found, basis, question, now);
  if (!list) return found;
  for (const auto& one : basis.differences.lasting) add_words(found.note, "; ", one);
  for (const auto& one : basis.differences.passing) add_words(found.note, "; ", one);
  found.databases = survival_of(basis, list->nodes.proven);
  const auto unnamed = choose_databases(found, *basis.placement, goal.databases);
  if (!unnamed) return unnamed.error();
  if (*unnamed != no_part) {
    conclude(found, {*unnamed});
    found.databases.clear();
  } else if (goal.require || goal.require_nodes) {
    weigh_goal(found, *list, basis);
  } else {
    conclude(found, {.code = placement_seen, .count = *found.ranges_total});
    // The list says yes of each database that survives.
    const auto survives = [](const auto& one) { return one.node.survives == YesNo::yes; };
    if (basis.verdict.state != VerdictState::unavailable &&
        std::ranges::any_of(found.databases, survives) && !confirm_advice(found, *list))
      found.databases.clear();
  }
  return found;
}

}  // namespace

std::set<std::pair<std::string, bool>> places_of(const ImpactBasis& basis, SurvivalLevel level) {
  return {std::from_range,
          basis.nodes | std::views::filter(&observe::NodeRecord::is_member) |
              std::views::transform([&](auto& node) { return place_of(node, level); })};
}

std::vector<DatabaseSurvival> survival_of(const ImpactBasis& basis, const std::set<NodeId>& up) {
  return basis.caches->survival.get(basis.placement, basis.stores, localities_of(basis, up),
                                    [&] { return count_survival(basis, up); });
}

YesNo all_survive(const std::vector<DatabaseSurvival>& databases, SurvivalLevel level) {
  const auto survives = [&](const DatabaseSurvival& one) { return one.at(level).survives; };
  if (std::ranges::contains(databases, YesNo::no, survives)) return YesNo::no;
  const bool is_in_doubt = std::ranges::contains(databases, YesNo::cannot_tell, survives);
  return databases.empty() || is_in_doubt ? YesNo::cannot_tell : YesNo::yes;
}

Result<Survival> survival(const ImpactBasis& basis, const ImpactQuestion& question,
                          const api::SurvivalRequest& goal, WallTime now) {
  auto found = weigh_survival(basis, question, goal, now);
  if (!found || !found->pending || (!goal.require && !goal.require_nodes)) return found;
  // Renewals can only show that fewer nodes are live, so a no need not wait for them.
  auto at_once = question;
  at_once.renewed_within = timings::kRecordHoldsMax;
  auto early = weigh_survival(basis, at_once, goal, now);
  return early && early->answer == YesNo::no ? early : found;
}

std::vector<PlaceLoss> forecast_losses(const ImpactBasis& basis) {
  const auto is_away = [](const auto& node) {
    return node.is_member() && !observe::is_live(node.state);
  };
  if (basis.placement == nullptr || !basis.verdict.computed.valid ||
      basis.verdict.computed.ranges_unavailable != 0 || std::ranges::any_of(basis.nodes, is_away))
    return {};
  const auto up = up_nodes(basis);
  return basis.caches->losses.get(basis.placement, basis.stores, localities_of(basis, up), [&] {
    static_cast<void>(survival_of(basis, up));  // So that no scrape has to compute it.
    std::vector<PlaceLoss> losses;
    for (const auto level : kSurvivalLevels) Losses{basis, up, level}.add_places(losses, level);
    return losses;
  });
}

Survival survival_gauges(const ImpactBasis* basis, WallTime now) {
  if (basis == nullptr || doubt_of_all(*basis, now)) return {};
  // A scrape does not wait for signs of life: what has been seen until now is all there is.
  ImpactQuestion question;
  question.asked = SteadyTime::min();
  const auto nodes = witness_nodes(*basis, question);
  const auto is_cut = [&](const auto& node) {
    return nodes.proven.contains(node.id) && node.links.state == YesNo::no;
  };
  if (!nodes.unheard.empty() || basis->verdict.state == VerdictState::settling ||
      std::ranges::any_of(basis->nodes, is_cut))
    return {};
  return {{}, {}, survival_of(*basis, nodes.proven), {}, undivided_levels(*basis)};
}

}  // namespace faultline::questions
