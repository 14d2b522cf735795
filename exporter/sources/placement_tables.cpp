// Works out which tables lie in which ranges. CockroachDB keeps neighbouring tables with the same
// zone configuration in one range, so a range holds every table up to the start of the next range.
#include <algorithm>
#include <utility>

#include "exporter/sources/placement.hpp"
#include "exporter/sql/dialect.hpp"

namespace faultline::sources {

std::string PlacementPart::database_of(std::int64_t table) const {
  if (table == kSystemRanges) return kSystemDatabase;
  if (table >= kIdsPerTenant) return "virtual cluster " + std::to_string(table / kIdsPerTenant);
  const auto known = names->find(table);
  return known == names->end() ? "" : known->second.database;
}

std::string PlacementPart::table_name(std::int64_t table) const {
  if (const auto known = names->find(table); known != names->end()) return known->second.name;
  if (table < kIdsPerTenant) {
    return "table " + std::to_string(table) +
           (names_known == NamesKnown::of_users ? " (system or dropped)" : "");
  }
  const auto id = table % kIdsPerTenant;
  return (id == kSystemRanges ? "" : "table " + std::to_string(id) + " of ") + database_of(table);
}

bool PlacementPart::is_of_probe(std::int64_t table) const {
  return database_of(table) == sql::kProbeDatabase;
}

std::vector<UsersTable> PlacementPart::users_tables() const {
  std::vector<UsersTable> tables;
  const auto& beginning = groups.tables();
  for (const auto& [id, table] : *names) {
    if (table.database == kSystemDatabase || table.database == sql::kProbeDatabase) continue;
    const auto own = beginning.find(id);
    const UsersTable found{id, own == beginning.end() ? nullptr : &own->second,
                           groups.shared_range(id)};
    if (found.own != nullptr || found.shared != nullptr) tables.push_back(found);
  }
  for (const auto& [id, own] : beginning) {
    // A table that was dropped keeps its ranges for hours. A system table may look the same.
    const bool is_dropped = names_known >= NamesKnown::of_users && id < kIdsPerTenant;
    if (id == kSystemRanges || names->contains(id) || is_dropped) continue;
    tables.push_back({id, &own, groups.shared_range(id)});
  }
  return tables;
}

TablesHit PlacementPart::tables_in(const std::function<bool(std::size_t)>& is_hit) const {
  const auto tables = users_tables();
  TablesHit hit{{}, std::ssize(tables)};
  for (const auto& [id, own, shared] : tables) {
    if ((shared != nullptr && is_hit(shared->group)) ||
        (own != nullptr && std::ranges::any_of(own->shares, is_hit, &TableShare::group))) {
      hit.names.push_back(table_name(id));
    }
  }
  std::ranges::sort(hit.names);
  // Without names, an id that begins no range may be a table, or anything else.
  for (const auto& [id, own] : groups.tables()) {
    if (names_known != NamesKnown::some && id < kIdsPerTenant) continue;
    const auto next = id + 1 + (id % kIdsPerTenant == kSystemRanges ? kSystemTableMax : 0);
    const auto* range = groups.tables().contains(next) ? nullptr : groups.shared_range(next);
    if (range != nullptr && is_hit(range->group)) hit.total.reset();
  }
  return hit;
}

std::vector<std::int64_t> PlacementPart::largest_tables() const {
  std::vector<std::pair<std::int64_t, std::int64_t>> by_size;
  for (const auto& [id, table] : groups.tables()) {
    if (id != kSystemRanges) by_size.emplace_back(-table.ranges, id);
  }
  for (const auto& table : users_tables()) {
    if (table.own == nullptr) by_size.emplace_back(0, table.id);
  }
  std::ranges::sort(by_size);
  by_size.resize(std::min(by_size.size(), kTablesMax));
  std::vector<std::int64_t> ids;
  ids.reserve(by_size.size());
  for (const auto& each : by_size) ids.push_back(each.second);
  return ids;
}

}  // namespace faultline::sources
