#include "exporter/safety/survival.hpp"

#include <algorithm>
#include <format>
#include <limits>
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

constexpr std::size_t kWeakRangesMax = 10;

/// Holds the tables and ranges that a database needs.
struct Holdings {
  std::set<std::int64_t> tables;  ///< The database's tables in which ranges begin.
  /// By id, the ranges that begin outside the database and hold rows of it.
  std::map<std::int64_t, sources::KnownRange> borrowed;
};

std::map<std::string, Holdings> holdings_of(const sources::PlacementPart& placement) {
  std::map<std::string, Holdings> databases;
  if (placement.groups.tables().contains(sources::kSystemRanges)) {
    databases[sources::kSystemDatabase].tables.insert(sources::kSystemRanges);
  }
  for (const auto& [id, own, shared] : placement.users_tables()) {
    auto& holdings = databases[placement.database_of(id)];
    if (own != nullptr) holdings.tables.insert(id);
    if (shared == nullptr || holdings.tables.contains(shared->table)) continue;
    holdings.borrowed.try_emplace(shared->id,
                                  sources::KnownRange{shared->id, shared->name, id, shared->group});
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
  Losses(const ImpactBasis& basis, const observe::Seating& seating, const observe::Attendance& up,
         SurvivalLevel level)
      : placement_(*basis.placement),
        groups_(placement_.groups),
        seating_(seating),
        up_(up),
        places_(up.size()),
        is_vague_(up.size()) {
    std::set<std::string> spellings;
    for (std::size_t slot = 0; slot < up.size(); ++slot) {
      const auto node = std::ranges::find(basis.nodes, seating.nodes()[slot].value_or(NodeId{}),
                                          &observe::NodeRecord::id);
      const auto [name, is_named] =
          node == basis.nodes.end() ? std::pair{std::string{}, true} : place_of(*node, level);
      const auto place = std::ranges::find(names_, name);
      places_[slot] = static_cast<std::size_t>(place - names_.begin());
      if (place == names_.end()) names_.push_back(name);
      is_vague_[slot] = !is_named && up[slot] != 0;
      if (is_named && up[slot] != 0) spellings.insert(tier_keys(name));
    }
    // Under different keys, two names may mean one place.
    if (spellings.size() > 1) is_vague_.assign(up.size(), true);
    is_fatal_.resize(names_.size());
    // Tables refer to the groups in no order, so each group is examined here, once and in order.
    states_.reserve(groups_.size());
    const auto is_vague = [&](sources::Slot slot) -> bool { return is_vague_[slot]; };
    for (std::size_t index = 0; index < groups_.size(); ++index) {
      const auto group = groups_[index];
      states_.push_back(
          {mark_places(group, is_fatal_), std::ranges::any_of(group.voters, is_vague)});
    }
    for (const auto& range : groups_.named()) {
      if (!states_[range.group].is_weak) continue;
      weak_[range.table].push_back(&range);
      if (can_stop_every_table(observe::system_range(range))) vital_.push_back(&range);
    }
  }

  [[nodiscard]] LevelSurvival of(const Holdings& holdings) const {
    Tally tally{{}, std::vector<std::uint8_t>(names_.size())};
    for (const auto* range : vital_) {
      if (!holdings.tables.contains(range->table) && !holdings.borrowed.contains(range->id))
        add_range(tally, *range);
    }
    for (const auto& [id, range] : holdings.borrowed) add_range(tally, range);
    for (const auto table : holdings.tables) add_table(tally, table);
    auto& found = tally.found;
    for (std::size_t place = 0; place < names_.size(); ++place) {
      if (tally.is_fatal[place] != 0) found.lost_with.push_back(names_[place]);
    }
    // So that n9 comes before n10.
    std::ranges::sort(found.lost_with, {}, [](const auto& name) {
      return std::pair{name.size(), name};
    });
    found.survives = found.ranges_at_risk > 0 ? YesNo::no
                     : tally.is_vague         ? YesNo::cannot_tell
                                              : YesNo::yes;
    return std::move(found);
  }

  /// Adds a row for each place that holds a voter, unless some locality names no such place.
  void add_places(std::vector<PlaceLoss>& rows, SurvivalLevel level) const {
    constexpr int kExplainedMax = 3;
    if (std::ranges::contains(is_vague_, true)) return;
    const bool are_few = std::ranges::count(is_fatal_, 1) <= kExplainedMax;
    for (std::size_t place = 0; place < names_.size(); ++place) {
      const auto is_lost = [&](std::size_t index) {
        const auto group = groups_[index];
        return std::ranges::any_of(
            group.voters, [&](auto slot) { return places_[slot] == place && needs(group, slot); });
      };
      const bool is_fatal = is_fatal_[place] != 0 && !placement_.hits_only_own_tables(is_lost);
      rows.push_back({level, place_name(names_[place]), !is_fatal,
                      is_fatal && are_few ? effect_of(is_lost) : ""});
    }
  }

 private:
  [[nodiscard]] std::string effect_of(const std::function<bool(std::size_t)>& is_lost) const {
    if (std::ranges::any_of(vital_, is_lost, &sources::KnownRange::group))
      return "Every table would stop.";
    const auto tables = std::ssize(placement_.tables_in(is_lost).names);
    return tables > 0 ? counted(tables, "table") + " would stop."
                      : "Parts of the cluster would stop.";
  }

  struct GroupState {
    bool is_weak;   ///< It has no quorum, or would lose it with some place.
    bool is_vague;  ///< Some voter's locality does not name its place.
  };

  struct Tally {
    LevelSurvival found;
    std::vector<std::uint8_t> is_fatal;  ///< By place.
    bool is_vague = false;
  };

  /// Returns whether the voter in `slot` is up, and the group has no quorum without its place.
  [[nodiscard]] bool needs(const sources::VoterGroup& group, sources::Slot slot) const {
    return up_[slot] != 0 &&
           observe::voters_beside(group, up_, places_, slot) > observe::voters_to_spare(group, up_);
  }

  /// Marks the places without which the group would lose its quorum. Returns whether it is weak.
  bool mark_places(const sources::VoterGroup& group, std::vector<std::uint8_t>& is_fatal) const {
    if (!observe::has_quorum(group, up_)) return true;
    bool is_weak = false;
    for (const auto slot : group.voters) {
      if (!needs(group, slot)) continue;
      is_weak = true;
      is_fatal[places_[slot]] = 1;
    }
    return is_weak;
  }

  /// Adds the group's ranges to the tally, and returns whether they are at risk.
  bool count(Tally& tally, std::size_t index, std::int64_t ranges) const {
    const auto state = states_[index];
    tally.is_vague = tally.is_vague || state.is_vague;
    if (!state.is_weak) return false;
    tally.found.ranges_at_risk += ranges;
    // Once the tally has every fatal place, no group can add one.
    if (tally.is_fatal != is_fatal_) mark_places(groups_[index], tally.is_fatal);
    return true;
  }

  void list(Tally& tally, const sources::KnownRange& range) const {
    if (tally.found.ranges.size() == kWeakRangesMax) return;
    const auto group = groups_[range.group];
    const auto needed =
        std::ranges::find_if(group.voters, [&](auto at) { return needs(group, at); });
    const bool is_lost_with = observe::has_quorum(group, up_) && needed != group.voters.end();
    tally.found.ranges.push_back(
        {range.id, range.name,
         range.table == sources::kSystemRanges ? "" : placement_.table_name(range.table),
         seating_.nodes_at(group.voters), is_lost_with ? names_[places_[*needed]] : "",
         observe::system_range(range)});
  }

  void add_range(Tally& tally, const sources::KnownRange& range) const {
    if (count(tally, range.group, 1)) list(tally, range);
  }

  void add_table(Tally& tally, std::int64_t table) const {
    if (const auto named = weak_.find(table); named != weak_.end()) {
      for (const auto* range : named->second) list(tally, *range);
    }
    for (const auto& share : groups_.tables().at(table).shares) {
      const bool weak = count(tally, share.group, share.ranges);
      if (weak && share.example != 0 && tally.found.ranges.size() < kWeakRangesMax) {
        list(tally, sources::example_of(table, share));
      }
    }
  }

  const sources::PlacementPart& placement_;
  const sources::VoterGroups& groups_;
  const observe::Seating& seating_;
  const observe::Attendance& up_;
  std::vector<std::string> names_;   ///< The names of the places.
  std::vector<std::size_t> places_;  ///< By slot, as is `is_vague_`.
  std::vector<bool> is_vague_;
  std::vector<std::uint8_t> is_fatal_;  ///< By place: some group needs it.
  std::vector<GroupState> states_;
  std::map<std::int64_t, std::vector<const sources::KnownRange*>> weak_;  ///< By table.
  std::vector<const sources::KnownRange*> vital_;  ///< Those of `weak_` that every table needs.
};

/// Returns names such as "bank and shop", or only their number if there are many.
std::string database_words(std::ranges::range auto& databases) {
  constexpr std::size_t kNamedMax = 10;
  std::vector names{std::from_range, databases | std::views::transform(&DatabaseSurvival::name)};
  std::ranges::replace(names, std::string{}, std::string{"tables of unknown name"});
  return names.size() > kNamedMax ? counted(std::ssize(names), "database") : listed(names);
}

/// Leaves only the databases that are asked for.
Status choose_databases(Survival& found, const std::vector<std::string>& wanted) {
  for (const auto& name : wanted) {
    if (!name.empty() && std::ranges::contains(found.databases, name, &DatabaseSurvival::name))
      continue;
    return Error{ErrorCode::invalid,
                 "is \"" + name + "\", of which no table is known; the cluster has " +
                     database_words(found.databases),
                 "database"};
  }
  std::erase_if(found.databases, [&](const DatabaseSurvival& database) {
    return !wanted.empty() && !std::ranges::contains(wanted, database.name);
  });
  return kDone;
}

/// Returns whether a requested database may be one whose name is unknown, and if so says why.
bool explain_missing_names(Survival& found, const sources::PlacementPart& placement,
                           const std::vector<std::string>& wanted) {
  const auto is_found = [&](const std::string& name) {
    return std::ranges::contains(found.databases, name, &DatabaseSurvival::name);
  };
  const auto& tables = placement.groups.tables();
  const bool has_tenants = tables.lower_bound(sources::kIdsPerTenant) != tables.end();
  if (std::ranges::all_of(wanted, is_found)) {
    if (has_tenants && !wanted.empty()) {
      add_item(found.note, "; ", "a database of the same name in a virtual cluster is not meant");
    }
    return false;
  }
  if (has_tenants) {
    found.reason = "the names of the databases in virtual clusters are not known";
    advise(found, {"Ask without --database, which lists each virtual cluster as a whole", true});
    return true;
  }
  if (placement.names_known != sources::NamesKnown::some && !is_found("")) return false;
  found.reason = "the names of some databases or tables could not be read";
  advise(found, {"Check the name, and grant CONNECT on the database, or VIEWSYSTEMTABLE", true});
  return true;
}

/// Takes a range out of the samples of a database if one before it has named that range.
void name_ranges_once(std::vector<DatabaseSurvival>& databases) {
  for (const auto level :
       {&DatabaseSurvival::node, &DatabaseSurvival::zone, &DatabaseSurvival::region}) {
    std::set<std::int64_t> named;
    for (auto& database : databases) {
      std::erase_if((database.*level).ranges,
                    [&](const WeakRange& range) { return !named.insert(range.range_id).second; });
    }
  }
}

/// Returns the members' places at `level`, each with whether a locality names it.
auto places_of(const ImpactBasis& basis, SurvivalLevel level) {
  return basis.nodes | std::views::filter(&observe::NodeRecord::is_member) |
         std::views::transform([&](auto& node) { return place_of(node, level); }) |
         std::ranges::to<std::set>();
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

/// Says what would meet a missed goal. A majority that outlasts N places needs 2 N + 1 of them.
Remedy remedy_for_goal(const Survival& found, const NodesByEvidence& nodes,
                       const ImpactBasis& basis) {
  const auto lost = found.require_nodes.value_or(1);
  const auto voters = needed_to_survive(lost);
  if (const auto level = found.require.value_or(SurvivalLevel::node);
      level != SurvivalLevel::node && std::ssize(places_of(basis, level)) < needed_to_survive(1))
    return {std::format("That takes three {0}s, so add nodes up to a third {0}", to_string(level)),
            true};
  if (const auto more = voters - std::ssize(places_of(basis, SurvivalLevel::node)); more > 0)
    return {std::format("Add {}, and give each range {} replicas", counted(more, "node"), voters),
            true};
  if (!nodes.gone.empty()) return {with_step("Ask again when all nodes are in service", basis, {})};
  if (basis.underreplicated == 0 && basis.differences.passing.empty() &&
      std::ranges::any_of(found.databases, [&](auto& one) { return one.can_lose_nodes < lost; }))
    return {std::format("Set num_replicas = {}, also for the meta and liveness ranges", voters),
            true};
  return {
      "Wait for the replicas to be added and rebalanced, with --wait. If they do not move, check "
      "the constraints of their zone configurations"};
}

/// Adds the goal of losing `nodes` at once to an answer that is yes so far, or cannot tell.
void weigh_number(Survival& found, std::int64_t nodes) {
  auto weak =
      found.databases | std::views::filter([&](auto& one) { return one.can_lose_nodes < nodes; });
  if (!weak.empty()) {
    found.answer = YesNo::no;
    found.reason = database_words(weak) + " cannot lose " + counted(nodes, "node");
  } else if (found.require && found.answer == YesNo::yes) {
    found.reason += ", or of any " + counted(nodes, "node");
  } else if (!found.require && !found.databases.empty()) {
    found.answer = YesNo::yes;
    found.reason = database_words(found.databases) + " can lose any " + counted(nodes, "node");
  }
}

void weigh_goal(Survival& found, SurvivalLevel level) {
  const std::string place{to_string(level)};
  found.answer = all_survive(found.databases, level);
  if (found.answer == YesNo::cannot_tell) {
    found.reason = "the locality of some nodes names no " + place + ", or has other tiers";
    advise(found, {"Start each node with --locality=region=NAME,zone=NAME, in this order. "
                   "`faultline doctor` names the nodes that differ",
                   true});
    return;
  }
  const auto decides = [&](const auto& one) { return one.at(level).survives == found.answer; };
  auto deciding = found.databases | std::views::filter(decides);
  found.reason = database_words(deciding) +
                 (found.answer == YesNo::yes ? " would survive the loss of any one "
                                             : " would not survive the loss of some ") +
                 place;
}

/// Returns which losses each database survives, on top of the loss of the nodes that are not in
/// `up`. The list is sorted by name, and omits the probe's database. No database survives a loss
/// that takes the meta or the liveness range. Needs descriptors. Pure.
std::vector<DatabaseSurvival> count_survival(const ImpactBasis& basis, const std::set<NodeId>& up) {
  const auto& groups = basis.placement->groups;
  const observe::Seating seating{groups, basis.stores};
  const auto present = seating.attendance(up);
  const Losses nodes{basis, seating, present, SurvivalLevel::node};
  const Losses zones{basis, seating, present, SurvivalLevel::zone};
  const Losses regions{basis, seating, present, SurvivalLevel::region};
  std::vector<std::uint8_t> spares(groups.size());
  for (std::size_t index = 0; index < groups.size(); ++index) {
    const auto group = groups[index];
    if (observe::has_quorum(group, present))
      spares[index] = static_cast<std::uint8_t>(observe::losses_survived(group, seating, present));
  }
  const auto spare = [&](std::size_t index) { return std::int64_t{spares[index]}; };
  auto spare_of_all = std::numeric_limits<std::int64_t>::max();
  for (const auto& range : groups.named()) {
    if (can_stop_every_table(observe::system_range(range)))
      spare_of_all = std::min(spare_of_all, spare(range.group));
  }
  std::vector<DatabaseSurvival> databases;
  for (const auto& [name, holdings] : holdings_of(*basis.placement)) {
    DatabaseSurvival one{name,
                         std::ssize(holdings.borrowed),
                         nodes.of(holdings),
                         zones.of(holdings),
                         regions.of(holdings),
                         spare_of_all};
    const auto needs = [&](std::size_t group) {
      one.can_lose_nodes = std::min(one.can_lose_nodes, spare(group));
    };
    for (const auto& [id, range] : holdings.borrowed) needs(range.group);
    for (const auto table : holdings.tables) {
      one.ranges += groups.tables().at(table).ranges;
      for (const auto& share : groups.tables().at(table).shares) needs(share.group);
    }
    // Each zone lies within a region, so surviving any region's loss implies surviving any zone's.
    if (one.region.survives == YesNo::yes) one.zone.survives = YesNo::yes;
    databases.push_back(std::move(one));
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

std::vector<DatabaseSurvival> survival_of(const ImpactBasis& basis, const std::set<NodeId>& up) {
  return basis.caches->survival.get(basis.placement, basis.stores, localities_of(basis, up),
                                    [&] { return count_survival(basis, up); });
}

Result<Survival> weigh_survival(const ImpactBasis& basis, const ImpactQuestion& question,
                                const api::SurvivalRequest& goal, WallTime now) {
  Survival found;
  found.require = goal.require;
  found.require_nodes = goal.require_nodes;
  found.undivided = undivided_levels(basis);
  const auto list = begin_advice(found, basis, question, now);
  if (!list) return found;
  for (const auto* sentences : {&basis.differences.lasting, &basis.differences.passing}) {
    for (const auto& sentence : *sentences) add_item(found.note, "; ", sentence);
  }
  found.databases = survival_of(basis, list->nodes.proven);
  if (explain_missing_names(found, *basis.placement, goal.databases)) {
    found.databases.clear();
    return found;
  }
  if (auto chosen = choose_databases(found, goal.databases); !chosen) return chosen.error();
  name_ranges_once(found.databases);
  if (goal.require || goal.require_nodes) {
    if (goal.require) weigh_goal(found, *goal.require);
    if (goal.require_nodes && found.answer != YesNo::no) weigh_number(found, *goal.require_nodes);
    if (found.answer == YesNo::no) advise(found, remedy_for_goal(found, list->nodes, basis));
    if (found.answer == YesNo::yes) confirm_advice(found, *list);
  } else {
    found.answer = YesNo::yes;
    found.reason = "the replica placement of all " +
                   counted(found.ranges_total.value_or(0), "range") + " is known";
    // The list says yes of each database that survives.
    const auto survives = [](const auto& one) { return one.node.survives == YesNo::yes; };
    if (basis.verdict.state != VerdictState::unavailable &&
        std::ranges::any_of(found.databases, survives) && !confirm_advice(found, *list))
      found.databases.clear();
  }
  return found;
}

}  // namespace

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
    const observe::Seating seating{basis.placement->groups, basis.stores};
    const auto present = seating.attendance(up);
    std::vector<PlaceLoss> losses;
    for (const auto level : kSurvivalLevels)
      Losses{basis, seating, present, level}.add_places(losses, level);
    return losses;
  });
}

Survival survival_gauges(const ImpactBasis* basis, WallTime now) {
  if (basis == nullptr || !doubt_of_all(*basis, now).empty()) return {};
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
