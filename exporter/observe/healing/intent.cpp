#include "exporter/observe/healing/intent.hpp"

#include <algorithm>
#include <ranges>
#include <set>
#include <utility>
#include <vector>

#include "exporter/observe/healing/places.hpp"
#include "exporter/observe/healing/zone_rules.hpp"

namespace faultline::observe {

namespace {

using sources::ZoneConfig;

/// Inherited constraints can ask for more replicas than a table has, and are then never met.
std::int64_t constrained_replicas(const ZoneConfig& config) {
  return sum_of(config.constraints, [](auto& one) { return one.of_voters ? 0 : one.replicas; });
}

class ZoneComparison {
 public:
  /// `nodes` can hold replicas, and `members` is the count by which ranges choose their size.
  ZoneComparison(const ImpactBasis& basis, std::set<NodeId> nodes, std::int64_t members,
                 TableProgress& best)
      : best_(best),
        placement_(*basis.placement),
        rules_(basis),
        nodes_(std::move(nodes)),
        members_(members) {}

  [[nodiscard]] ZoneDifferences compare() && {
    for (const auto& table : placement_.users_tables()) add_table(table);
    // System ranges want five replicas by default, so only their constraints are compared.
    for (const auto& range : placement_.groups.named()) {
      if (range.table == sources::kSystemRanges)
        add_shortage(*rules_.of_system_range(range.name).config, sources::kSystemDatabase);
    }
    for (const auto& [wish, fewest] : fewest_) {
      const auto& [owner, wanted] = wish;
      if (fewest < possible_of(wanted)) {
        add(found_.passing, {replicas_to_come, {}, fewest, wanted}, owner);
      } else {
        add(found_.lasting,
            {replicas_impossible, {}, fewest, wanted, {{only_so_many, {}, members_}}}, owner);
      }
    }
    return std::move(found_);
  }

 private:
  using enum FactCode;

  /// Adds the owner to the difference that is the same in all else. Only so many are told.
  static void add(std::vector<Fact>& all, const Fact& difference, const std::string& owner) {
    constexpr std::size_t kToldMax = 10;
    auto same = std::ranges::find_if(all, [&](const Fact& one) {
      return one.code == difference.code && one.count == difference.count &&
             one.total == difference.total && one.quote == difference.quote;
    });
    if (same == all.end() && all.size() >= kToldMax)
      return all.resize(kToldMax + 1, {more_differences});
    if (same == all.end()) same = all.insert(same, difference);
    const auto place = std::ranges::lower_bound(same->names, owner);
    if (place == same->names.end() || *place != owner) same->names.insert(place, owner);
  }

  void add_table(const sources::UsersTable& table) {
    const auto zones = rules_.of_table(table.id);
    const auto& config = *zones.config;
    const auto owner = rules_.owner_of(table.id);
    if (table.shared != nullptr && !zones.is_hidden &&
        table.shared->table != sources::kSystemRanges) {
      const auto of_range = rules_.of_table(table.shared->table);
      if (!of_range.is_hidden && of_range.subzones.empty() && zones.subzones.empty() &&
          *of_range.config != config)
        found_.unsplit = owner;
    }
    bool is_short = add_shortage(config, owner);
    for (const auto& subzone : zones.subzones) is_short = add_shortage(*subzone, owner) || is_short;
    if (is_short || config.replicas == 0 || !zones.subzones.empty()) return;
    auto fewest = config.replicas;
    bool meets_constraints = true;
    for (const auto index : table.groups()) {
      const auto group = placement_.groups[index];
      if (group.moving) continue;
      fewest = std::min(fewest, std::ssize(group.voters) + std::ssize(group.others));
      meets_constraints = meets_constraints && rules_.meets_constraints(group, config);
    }
    // A cluster moves only towards its configuration, so a step back shows that ours is outdated.
    if (std::pair{fewest, meets_constraints} < best_[table.id]) return;
    best_[table.id] = {fewest, meets_constraints};
    // A hidden table may have been told something else than its database.
    if (zones.is_hidden && fewest < possible_of(config.replicas)) return;
    if (fewest < config.replicas) {
      auto& of_owner = fewest_.try_emplace({owner, config.replicas}, fewest).first->second;
      of_owner = std::min(of_owner, fewest);
    } else if (!zones.is_hidden && !meets_constraints &&
               constrained_replicas(config) <= config.replicas) {
      add(found_.passing, {replicas_to_move}, owner);
    }
  }

  [[nodiscard]] std::int64_t possible_of(std::int64_t wanted) const {
    return std::min(members_, voters_wanted(wanted, members_));
  }

  bool add_shortage(const ZoneConfig& config, const std::string& owner) {
    const auto [known, is_new] = shortages_.try_emplace(&config);
    if (is_new) known->second = rules_.shortage(config, nodes_);
    if (known->second) add(found_.lasting, *known->second, owner);
    return known->second.has_value();
  }

  TableProgress& best_;
  const sources::PlacementPart& placement_;
  const ZoneRules rules_;
  const std::set<NodeId> nodes_;
  const std::int64_t members_;
  std::map<const ZoneConfig*, std::optional<Fact>> shortages_;
  /// By owner and wanted number, the replicas of the range that lacks the most.
  std::map<std::pair<std::string, std::int64_t>, std::int64_t> fewest_;
  ZoneDifferences found_;
};

}  // namespace

ComparedZones follow_zones(const ComparedZones& before, const ImpactBasis& basis) {
  if (!basis.placement || !basis.zones || !basis.liveness_known) return {};
  const auto roles = roles_of(basis);
  // A member that is down counts until it is declared dead, so that a restart makes no difference.
  std::map<NodeId, std::string> nodes;
  for (const auto& node : basis.nodes) {
    if (node.is_member() && (node.runs() || !node.is_dead()) && !roles.leaving.contains(node.id))
      nodes[node.id] = node.locality;
  }
  if (before.placement.lock() == basis.placement && before.zones.lock() == basis.zones &&
      before.nodes == nodes && before.members == roles.counted)
    return before;
  const bool is_same = before.zones.lock() == basis.zones && before.members == roles.counted;
  auto best = std::make_shared<TableProgress>(is_same ? *before.best : TableProgress{});
  auto differences =
      ZoneComparison{basis, {std::from_range, nodes | std::views::keys}, roles.counted, *best}
          .compare();
  return {basis.placement, basis.zones, nodes, roles.counted, std::move(differences), best};
}

}  // namespace faultline::observe
