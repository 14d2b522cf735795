#include "exporter/observe/healing/intent.hpp"

#include <algorithm>
#include <format>
#include <set>
#include <utility>
#include <vector>

#include "common/base/text.hpp"
#include "exporter/observe/healing/places.hpp"
#include "exporter/observe/healing/zone_rules.hpp"

namespace faultline::observe {

namespace {

using sources::ZoneConfig;

/// Returns the members that can hold replicas. One that is down counts until it is declared dead,
/// so that a restart makes no difference.
std::set<NodeId> lasting_members(const ImpactBasis& basis, const NodeRoles& roles) {
  std::set<NodeId> nodes;
  for (const auto& node : basis.nodes) {
    if (node.is_member() && (node.runs() || !node.is_dead()) && !roles.leaving.contains(node.id))
      nodes.insert(node.id);
  }
  return nodes;
}

/// Inherited constraints can ask for more replicas than a table has, and are then never met.
std::int64_t constrained_replicas(const ZoneConfig& config) {
  std::int64_t sum = 0;
  for (const auto& one : config.constraints) sum += one.of_voters ? 0 : one.replicas;
  return sum;
}

class ZoneComparison {
 public:
  ZoneComparison(const ImpactBasis& basis, TableProgress& best)
      : best_(best),
        placement_(*basis.placement),
        rules_(basis),
        roles_(roles_of(basis)),
        nodes_(lasting_members(basis, roles_)) {}

  [[nodiscard]] ZoneDifferences compare() && {
    for (const auto& table : placement_.users_tables()) add_table(table);
    // System ranges want five replicas by default, so only their constraints are compared.
    for (const auto& range : placement_.groups.named()) {
      if (range.table == sources::kSystemRanges)
        add_shortage(*rules_.of_system_range(range.name).config, sources::kSystemDatabase);
    }
    for (const auto& [wish, fewest] : fewest_)
      add_missing_replicas(wish.first, wish.second, fewest);
    found_.lasting = sentences(lasting_);
    found_.passing = sentences(passing_);
    return std::move(found_);
  }

 private:
  /// Holds a sentence without its subject: for one subject, and for several.
  using Predicate = std::pair<std::string, std::string>;
  using Findings = std::map<Predicate, std::set<std::string>>;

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
    const auto add_group = [&](std::size_t index) {
      const auto group = placement_.groups[index];
      if (group.moving) return;
      fewest = std::min(fewest, std::ssize(group.voters) + std::ssize(group.others));
      meets_constraints = meets_constraints && rules_.meets_constraints(group, config);
    };
    if (table.shared != nullptr) add_group(table.shared->group);
    if (table.own != nullptr) {
      for (const auto& share : table.own->shares) add_group(share.group);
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
      passing_[{"has replicas that are not yet where its constraints want them",
                "have replicas that are not yet where their constraints want them"}]
          .insert(owner);
    }
  }

  [[nodiscard]] std::int64_t possible_of(std::int64_t wanted) const {
    return std::min(roles_.counted, voters_wanted(wanted, roles_.counted));
  }

  void add_missing_replicas(const std::string& owner, std::int64_t wanted, std::int64_t fewest) {
    const bool lasts = fewest >= possible_of(wanted);
    const auto only = std::format(", because there {} only {}", roles_.counted == 1 ? "is" : "are",
                                  counted(roles_.counted, "node"));
    const auto words = [&](const char* wants, const char* has) {
      return std::format("{} {} and {} {}{}", wants, counted(wanted, "replica"), has, fewest,
                         lasts ? only : " so far");
    };
    (lasts ? lasting_ : passing_)[{words("wants", "has"), words("want", "have")}].insert(owner);
  }

  bool add_shortage(const ZoneConfig& config, const std::string& owner) {
    const auto [known, is_new] = shortages_.try_emplace(&config);
    if (is_new) known->second = rules_.shortage(config, nodes_);
    if (known->second.empty()) return false;
    lasting_[{"needs " + known->second, "need " + known->second}].insert(owner);
    return true;
  }

  static std::vector<std::string> sentences(const Findings& findings) {
    constexpr std::size_t kSentencesMax = 10;
    std::vector<std::string> all;
    for (const auto& [predicate, owners] : findings) {
      if (all.size() == kSentencesMax) {
        all.push_back("and " + counted(std::ssize(findings) - std::ssize(all), "more difference"));
        break;
      }
      all.push_back(few_names(owners) + " " +
                    (owners.size() == 1 ? predicate.first : predicate.second));
    }
    return all;
  }

  TableProgress& best_;
  const sources::PlacementPart& placement_;
  const ZoneRules rules_;
  const NodeRoles roles_;
  const std::set<NodeId> nodes_;
  std::map<const ZoneConfig*, std::string> shortages_;
  /// By owner and wanted number, the replicas of the range that lacks the most.
  std::map<std::pair<std::string, std::int64_t>, std::int64_t> fewest_;
  Findings lasting_;
  Findings passing_;
  ZoneDifferences found_;
};

}  // namespace

std::string few_names(const std::set<std::string>& names) {
  constexpr std::size_t kNamedMax = 3;
  std::vector<std::string> first{names.begin(), names.end()};
  if (first.size() > kNamedMax + 1) {
    first.resize(kNamedMax);
    first.push_back(std::to_string(names.size() - kNamedMax) + " others");
  }
  return listed(first);
}

ComparedZones follow_zones(const ComparedZones& before, const ImpactBasis& basis) {
  if (!basis.placement || !basis.zones || !basis.liveness_known) return {};
  const auto roles = roles_of(basis);
  const auto lasting = lasting_members(basis, roles);
  std::map<NodeId, std::string> nodes;
  for (const auto& node : basis.nodes) {
    if (lasting.contains(node.id)) nodes[node.id] = node.locality;
  }
  if (before.placement.lock() == basis.placement && before.zones.lock() == basis.zones &&
      before.nodes == nodes && before.members == roles.counted)
    return before;
  const bool is_same = before.zones.lock() == basis.zones && before.members == roles.counted;
  auto best = std::make_shared<TableProgress>(is_same ? *before.best : TableProgress{});
  auto differences = ZoneComparison{basis, *best}.compare();
  return {basis.placement, basis.zones, nodes, roles.counted, std::move(differences), best};
}

}  // namespace faultline::observe
