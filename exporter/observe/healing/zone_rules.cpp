#include "exporter/observe/healing/zone_rules.hpp"

#include <algorithm>
#include <utility>

#include "common/base/maps.hpp"
#include "common/base/text.hpp"
#include "common/cluster/node_names.hpp"
#include "common/report/subjects.hpp"
#include "exporter/sql/keys.hpp"

namespace faultline::observe {

namespace {

const sources::ZonesPart kNoZones{};

const sources::ZoneConfig* config_or(const auto& configs, const auto& key,
                                     const sources::ZoneConfig* otherwise) {
  const auto found = configs.find(key);
  return found == configs.end() ? otherwise : found->second.get();
}

std::vector<std::string> attributes_of(const auto& attributes, const auto& id) {
  return value_at(attributes, id).value_or(std::vector<std::string>{});
}

}  // namespace

std::int64_t voters_wanted(std::int64_t voters, std::int64_t nodes) {
  if (nodes >= voters) return voters;
  return std::min(voters, std::max(kVotersLeast, nodes - 1 + (nodes % 2)));
}

std::string locality_of(const std::vector<std::string>& terms) {
  const bool are_tiers = std::ranges::all_of(
      terms, [](const std::string& term) { return term.starts_with('+') && term.contains("="); });
  std::string text;
  for (const auto& term : terms) add_item(text, ",", term.substr(are_tiers ? 1 : 0));
  return are_tiers ? text : "[" + text + "]";
}

ZoneRules::ZoneRules(const ImpactBasis& basis)
    : placement_(*basis.placement), zones_(basis.zones ? *basis.zones : kNoZones) {
  const bool has_localities =
      std::ranges::any_of(basis.nodes, [](const auto& node) { return !node.locality.empty(); });
  std::map<NodeId, std::vector<StoreId>> stores_on;
  for (const auto& [store, owner] : basis.stores) {
    if (const auto node = owner ? owner : value_at(placement_.stores, store))
      stores_on[*node].push_back(store);
  }
  std::map<StoreId, std::size_t> kind_of;
  for (const auto& node : basis.nodes) {
    auto& kinds = kinds_on_[node.id];
    if (has_localities && node.locality.empty() && !node.runs()) continue;
    for (const auto store : stores_on[node.id]) {
      kind_of[store] = add_kind(node, attributes_of(placement_.store_attributes, store));
      if (node_of(store, basis.stores)) kinds.insert(kind_of[store]);
    }
    if (kinds.empty()) kinds.insert(add_kind(node, {}));
  }
  // Where all stores are alike, so is one whose node is not known.
  const std::size_t otherwise = kinds_.size() == 2 ? 1 : kUnknownKind;
  for (const auto& store : placement_.groups.stores())
    kind_at_.push_back(kind_of.try_emplace(store.id, otherwise).first->second);
}

std::size_t ZoneRules::add_kind(const NodeRecord& node, std::vector<std::string> labels) {
  labels.append_range(attributes_of(zones_.node_attributes, node.id));
  for (const auto tier : split(node.locality, ',')) {
    if (!tier.empty()) labels.emplace_back(tier);
  }
  std::ranges::sort(labels);
  const auto known =
      std::ranges::find(kinds_.begin() + 1, kinds_.end(), labels, &StoreKind::labels);
  if (known != kinds_.end()) return static_cast<std::size_t>(known - kinds_.begin());
  kinds_.push_back(
      {node.locality, std::move(labels), region_of(node.locality), zone_of(node.locality)});
  return kinds_.size() - 1;
}

RangeZones ZoneRules::with_own(RangeZones inherited, std::int64_t table) const {
  if (const auto* own = config_or(zones_.tables, table, nullptr)) inherited = {own};
  if (const auto found = zones_.subzones.find(table); found != zones_.subzones.end())
    inherited.subzones = found->second;
  return inherited;
}

RangeZones ZoneRules::of_table(std::int64_t table) const {
  // A virtual cluster keeps its configurations to itself.
  if (table >= sources::kIdsPerTenant) return {.is_hidden = true};
  const auto database = placement_.database_of(table);
  const auto* of_all = config_or(zones_.named, sources::kDefaultZone, &kUnconstrained);
  // A dropped table keeps its ranges and its configuration for hours, but has neither name nor row.
  const bool is_parent_known =
      !database.empty() ||
      (placement_.names_known != sources::NamesKnown::all &&
       zones_.databases.size() == zones_.databases.count(sources::kSystemDatabase));
  // The probe's user has made its tables, and so sees their rows.
  const bool is_seen = database == sql::kProbeDatabase || (zones_.is_complete && is_parent_known);
  return with_own({config_or(zones_.databases, database, of_all), {}, !is_seen}, table);
}

RangeZones ZoneRules::of_system_range(const std::string& key) const {
  const auto* of_all = config_or(zones_.named, sources::kDefaultZone, &kUnconstrained);
  const auto kind = system_range(key);
  if (kind == "meta") return {config_or(zones_.named, sources::kMetaZone, of_all)};
  if (kind == "liveness") return {config_or(zones_.named, sources::kLivenessZone, of_all)};
  if (kind == "timeseries") return {config_or(zones_.named, sources::kTimeseriesZone, of_all)};
  if (kind == "system") return {config_or(zones_.named, sources::kSystemZone, of_all)};
  const auto* of_database = config_or(zones_.databases, sources::kSystemDatabase,
                                      zones_.is_complete ? of_all : &kUnconstrained);
  return with_own({of_database}, sources::key_prefix(key).table.value_or(-1));
}

void ZoneRules::visit(const std::function<bool(std::size_t)>& is_wanted,
                      const std::function<void(const ZonedRanges&)>& on_ranges) const {
  const auto& groups = placement_.groups;
  for (const auto& [id, table] : groups.tables()) {
    std::optional<RangeZones> zones;
    std::map<std::size_t, std::int64_t> of_system;
    for (const auto& share : table.shares) {
      if (!is_wanted(share.group)) continue;
      if (id == sources::kSystemRanges) {
        of_system[share.group] += share.ranges;
        continue;
      }
      if (!zones) zones = of_table(id);
      on_ranges({id, share.group, share.ranges, *zones});
    }
    if (of_system.empty()) continue;
    for (const auto& range : groups.named()) {
      if (range.table != id || !of_system.contains(range.group)) continue;
      --of_system[range.group];
      on_ranges({id, range.group, 1, of_system_range(range.name)});
    }
    // The system ranges beyond the named ones are of system tables.
    for (const auto& [group, ranges] : of_system) {
      if (ranges > 0) on_ranges({id, group, ranges, of_system_range("")});
    }
  }
}

std::string ZoneRules::owner_of(std::int64_t table) const {
  const auto database = placement_.database_of(table);
  const bool has_own = zones_.tables.contains(table) || zones_.subzones.contains(table);
  return has_own || database.empty() ? placement_.table_name(table) : database;
}

const std::vector<ZoneRules::Matches>& ZoneRules::matches(const sources::ZoneConfig& config) const {
  auto& by_kind = matches_[&config];
  if (!by_kind.empty()) return by_kind;
  by_kind.resize(kinds_.size());
  for (std::size_t kind = kUnknownKind + 1; kind < kinds_.size(); ++kind) {
    const auto fits = [&](const std::string& term) {
      return std::ranges::binary_search(kinds_[kind].labels, term.substr(1)) == (term[0] == '+');
    };
    for (std::size_t i = 0; i < config.constraints.size(); ++i) {
      if (std::ranges::all_of(config.constraints[i].terms, fits)) by_kind[kind] |= Matches{1} << i;
    }
  }
  return by_kind;
}

bool ZoneRules::meets_constraints(const sources::VoterGroup& group,
                                  const sources::ZoneConfig& config) const {
  const auto& by_kind = matches(config);
  for (std::size_t i = 0; i < config.constraints.size(); ++i) {
    const auto& one = config.constraints[i];
    const auto fits = [&](sources::Slot slot) { return (by_kind[kind_at(slot)] >> i & 1U) != 0; };
    const auto slots = one.of_voters ? group.voters : group.replicas();
    if (std::ranges::count_if(slots, fits) < (one.replicas > 0 ? one.replicas : std::ssize(slots)))
      return false;
  }
  return true;
}

std::optional<Fact> ZoneRules::shortage(const sources::ZoneConfig& config,
                                        const std::set<NodeId>& nodes) const {
  const auto& by_kind = matches(config);
  for (std::size_t i = 0; i < config.constraints.size(); ++i) {
    const auto& one = config.constraints[i];
    const auto left = std::ranges::count_if(nodes, [&](NodeId node) {
      return std::ranges::any_of(kinds_on(node),
                                 [&](std::size_t kind) { return (by_kind[kind] >> i & 1U) != 0; });
    });
    const auto all = one.of_voters ? config.voters : config.replicas;
    const auto needed = one.replicas > 0 ? one.replicas : all;
    // A list that all nodes match asks for no more than the number of replicas does.
    if (left >= needed || (one.replicas == 0 && left == std::ssize(nodes))) continue;
    const auto where = report::locality_words(locality_of(one.terms));
    return Fact{
        .code = FactCode::nodes_too_few, .count = left, .quote = report::nodes_in(needed, where)};
  }
  return std::nullopt;
}

}  // namespace faultline::observe
