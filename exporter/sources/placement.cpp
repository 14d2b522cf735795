#include "exporter/sources/placement.hpp"

#include <algorithm>
#include <ranges>
#include <utility>

#include "common/cluster/timings.hpp"
#include "exporter/sources/voter_groups.hpp"
#include "exporter/sql/cells.hpp"
#include "exporter/sql/dialect.hpp"

namespace faultline::sources {

const std::string PlacementSource::kReplicasStatement =
    "SELECT ranges FROM crdb_internal.gossip_nodes";
// array_to_string, because replicas are INT[] here and INT2VECTOR in the view of old
// versions. One row a range, in one statement: the table has no index, so each page would scan all
// of meta2 again, and grouping would hold nearly a row a range in the gateway's memory.
const std::string PlacementSource::kStatement =
    "SELECT range_id, array_to_string(voting_replicas, ',') AS voters, start_pretty,"
    " array_to_string(non_voting_replicas, ',') AS non_voters,"
    " array_to_string(learner_replicas, ',') AS learners, end_pretty"
    " FROM crdb_internal.ranges_no_leases";
const std::string PlacementSource::kStartsStatement =
    "SELECT node_id, started_at FROM crdb_internal.gossip_nodes ORDER BY node_id";

namespace {

/// A column that the server does not have is an empty list.
std::vector<StoreId> store_list(CellReader& cells, std::size_t column, std::string_view name) {
  const auto text = cells.maybe_text(column).value_or("");
  auto stores = parse_store_ids(text);
  if (!stores) cells.fail(name, "\"" + text + "\"", "store ids, as 1,2,3");
  return std::move(stores).value_or(std::vector<StoreId>{});
}

Status add_descriptor(VoterGroups& groups, KeyCoverage& keys, const sql::Row& row) {
  CellReader cells{row, "ranges_no_leases row " + std::to_string(groups.ranges() + 1)};
  RangeRow range{cells.integer(0, "range_id"), cells.maybe_text(2).value_or(""),
                 store_list(cells, 1, "voting_replicas"),
                 store_list(cells, 3, "non_voting_replicas")};
  const auto learners = store_list(cells, 4, "learner_replicas");
  range.moving = !learners.empty();
  range.others.append_range(learners);
  if (range.voters.empty()) cells.fail("voting_replicas", "\"\"", "store ids, as 1,2,3");
  if (cells.error()) return *cells.error();
  if (const auto end = cells.maybe_text(5)) keys.add(cells.maybe_text(2).value_or(""), *end);
  if (groups.add(std::move(range))) return kDone;
  return Error{ErrorCode::too_large, "the cluster is over the limit of " +
                                         std::to_string(VoterGroups::kRangesMax) +
                                         " ranges, 65535 stores, or 255 replicas of a range"};
}

Result<PlacementPart> placement_of(VoterGroups groups, const KeyCoverage& keys) {
  if (groups.ranges() == 0) {
    return Error{ErrorCode::upstream, "the cluster lists no ranges; may the user see them?"};
  }
  if (keys.has_gap()) {
    return Error{ErrorCode::upstream,
                 "the list of ranges does not cover all keys; if that lasts, check that the user "
                 "may see all ranges"};
  }
  groups.shrink();
  return PlacementPart{std::move(groups)};
}

/// Of the ids that may be the system's or a user's, only those with a user's name stay apart.
void find_system_tables(PlacementPart& part) {
  std::vector<std::int64_t> system;
  for (const auto& [id, table] : part.groups.tables()) {
    const auto database = part.database_of(id);
    const bool is_system = database.empty() ? id <= kSystemTableMax : database == kSystemDatabase;
    if (is_system && id != kSystemRanges) system.push_back(id);
  }
  for (const auto id : system) part.groups.give_to_system(id);
}

/// Adds the table to `tables` if any range holds its rows.
void add_located(std::vector<UsersTable>& tables, const VoterGroups& groups, std::int64_t id) {
  const auto own = groups.tables().find(id);
  const UsersTable found{id, own == groups.tables().end() ? nullptr : &own->second,
                         groups.shared_range(id)};
  if (found.own != nullptr || found.shared != nullptr) tables.push_back(found);
}

}  // namespace

Result<PlacementPart> parse_placement(const sql::Rows& rows, VoterGroups groups) {
  KeyCoverage keys;
  for (const auto& row : rows) {
    if (const auto added = add_descriptor(groups, keys, row); !added) return added.error();
  }
  return placement_of(std::move(groups), keys);
}

Result<std::int64_t> PlacementSource::guess_ranges(Deadline deadline) {
  constexpr std::int64_t kReplication = 3;
  const auto rows = session_.query(kReplicasStatement, deadline);
  if (!rows) return rows.error();
  const auto replicas = [](const sql::Row& row) {
    return std::max<std::int64_t>(CellReader{row, {}}.maybe_integer(0, "ranges").value_or(0), 0);
  };
  return sum_of(*rows, replicas) / kReplication;
}

Result<PlacementPart> PlacementSource::read_descriptors(const std::string& statement, bool are_many,
                                                        Deadline deadline) {
  VoterGroups groups{kOldSystemTableMax};
  if (!are_many) {
    const auto rows = session_.query(statement, deadline, deadline, extra_time_);
    return rows ? parse_placement(*rows, std::move(groups)) : rows.error();
  }
  KeyCoverage keys;
  const auto scanned =
      session_.scan(statement, deadline, deadline + kLongRead,
                    [&](const sql::Row& row) { return add_descriptor(groups, keys, row); });
  return scanned ? placement_of(std::move(groups), keys) : scanned.error();
}

Result<PlacementPart> PlacementSource::read(Deadline deadline) {
  off_.clear();
  pause_ = milliseconds{0};
  // A new session always guesses: gossip is also what shows that it is in a virtual cluster, which
  // would list its own ranges only.
  const bool few = std::exchange(few_in_generation_, std::nullopt) == session_.generation();
  const auto guess = few ? Result<std::int64_t>{0} : guess_ranges(deadline);
  if (only_few_ && !guess) return guess.error();
  const auto guessed =
      guess ? *guess : 0;  // The statement for the descriptors tells what is wrong.
  // With five replicas the guess is five thirds of the truth.
  if (guessed > 2 * VoterGroups::kRangesMax) return stay_off();
  const bool are_many = guessed >= kManyRanges || were_many_;
  if (only_few_ && are_many) return stay_off(kManyRanges);
  const auto began = clock_.steady();
  auto part = read_descriptors(kStatement, are_many, deadline);
  if (!part && part.error().cause == ErrorCause::internals_closed) {
    // The supported statement needs the same privilege and costs more, so it only helps where
    // crdb_internal is closed.
    if (const auto other = sql::placement_without_internals(session_.server_version())) {
      if (auto others = read_descriptors(*other, are_many, deadline)) part = std::move(others);
    }
  }
  if (!part && part.error().code == ErrorCode::too_large) {
    if (are_many) return stay_off();
    were_many_ = true;
  }
  if (!part && sql::is_late(part.error())) {
    extra_time_ = std::clamp(4 * extra_time_, kSlowRead, kLongRead);
  }
  // A failed read is tried again at the usual pace.
  if (!part) return part;
  const auto took = std::chrono::ceil<milliseconds>(clock_.steady() - began);
  add_details(part.value(), deadline + (are_many ? kLongRead : took));
  were_many_ = part->groups.ranges() >= kManyRanges;
  if (!are_many && !were_many_) few_in_generation_ = session_.generation();
  adapt_to(took);
  part->previous_took =
      std::exchange(took_, std::chrono::ceil<milliseconds>(clock_.steady() - began));
  return part;
}

// These only help: without them the metrics pages map the stores, the cluster's default of five
// minutes holds, and tables go by their ids.
void PlacementSource::add_details(PlacementPart& part, Deadline deadline) {
  if (!can_keep_stores(part.groups, deadline)) {
    const auto status = status_.read(session_, StatusTables::Gateway::current, deadline);
    stores_.read_at = status->asked_at;
    stores_.all = status->stores ? *status->stores : std::vector<StoreStatus>{};
  }
  for (const auto& one : stores_.all) {
    part.stores[one.id] = one.node;
    part.store_attributes[one.id] = one.attributes;
    if (one.capacity_bytes > 0)
      part.space[one.id] = {one.capacity_bytes, one.available_bytes, one.used_bytes};
  }
  const auto settings = parse_settings(session_.query_here(ClusterSettings::kStatement, deadline));
  part.time_until_store_dead = settings.time_until_store_dead;
  part.upgrade = settings.upgrade;
  names_.read(deadline);
  part.names = names_.names();
  part.names_known = names_.known();
  find_system_tables(part);
}

// For kv_store_status the gateway loads all metrics of all nodes, whatever is selected. So a large
// cluster is seldom asked, unless its stores may have changed. That takes a node's start, and shows
// when the node next writes its status.
bool PlacementSource::can_keep_stores(const VoterGroups& groups, Deadline deadline) {
  constexpr milliseconds kStatusWritten = 3 * timings::kStatusWrittenEvery;
  if (groups.stores().size() <= poll::kManyNodes) return false;
  const auto starts = session_.query_here(kStartsStatement, deadline);
  if (!starts || starts->size() <= poll::kManyNodes) return false;
  const auto now = clock_.steady();
  if (std::exchange(stores_.starts, *starts) != *starts) stores_.started_at = now;
  return !stores_.all.empty() && stores_.read_at >= stores_.started_at + kStatusWritten &&
         now < stores_.read_at + kPauseOfMany;
}

// The gateway fetches 128 descriptors a round trip in older releases, and 10,000 in the source of
// 2026. So one that is far from the meta ranges may be slow even with few ranges, and another much
// faster. The limits follow from the time that a read has taken, whatever the size of a page.
void PlacementSource::adapt_to(milliseconds took) {
  constexpr milliseconds kSlowFrom{2'000};
  constexpr milliseconds kPauseMax{120'000};
  extra_time_ = milliseconds{0};
  if (took >= kSlowFrom) {
    extra_time_ = std::clamp(3 * took, kSlowRead, kLongRead);
    pause_ = std::min(3 * std::min(took, took_), kPauseMax);
    session_.prefer_faster_than(took);
  }
  if (were_many_) pause_ = kPauseOfMany;
}

Error PlacementSource::stay_off(std::int64_t above) {
  off_ = "off above " + std::to_string(above) + " ranges: the nodes' own gauges count them";
  pause_ = kPauseOfMany;
  return {ErrorCode::too_large, off_};
}

// Works out which tables lie in which ranges. CockroachDB keeps neighbouring tables with the same
// zone configuration in one range, so a range holds every table up to the start of the next range.

std::vector<std::size_t> UsersTable::groups() const {
  std::vector<std::size_t> all;
  if (own != nullptr) all.assign_range(own->shares | std::views::transform(&TableShare::group));
  if (shared != nullptr) all.push_back(shared->group);
  return all;
}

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
  return database_of(table) == sql::kProbeDatabase &&
         !table_name(table).ends_with(sql::kCounterTable);
}

std::vector<UsersTable> PlacementPart::users_tables() const {
  std::vector<UsersTable> tables;
  for (const auto& [id, table] : *names) {
    if (table.database == kSystemDatabase || table.database == sql::kProbeDatabase) continue;
    add_located(tables, groups, id);
  }
  for (const auto& [id, own] : groups.tables()) {
    // A table that was dropped keeps its ranges for hours. A system table may look the same.
    const bool is_dropped = names_known >= NamesKnown::of_users && id < kIdsPerTenant;
    if (id == kSystemRanges || names->contains(id) || is_dropped) continue;
    tables.push_back({id, &own, groups.shared_range(id)});
  }
  return tables;
}

std::vector<UsersTable> PlacementPart::probes_tables() const {
  std::vector<UsersTable> tables;
  for (const auto& [id, table] : *names) {
    if (table.database == sql::kProbeDatabase) add_located(tables, groups, id);
  }
  return tables;
}

TablesHit PlacementPart::tables_in(const std::function<bool(std::size_t)>& is_hit) const {
  const auto tables = users_tables();
  TablesHit hit{{}, std::ssize(tables)};
  for (const auto& table : tables) {
    if (std::ranges::any_of(table.groups(), is_hit)) hit.names.push_back(table_name(table.id));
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

bool PlacementPart::hits_only_own_tables(const std::function<bool(std::size_t)>& is_hit) const {
  bool is_any_hit = false;
  for (const auto& [id, table] : groups.tables()) {
    if (std::ranges::none_of(table.shares, is_hit, &TableShare::group)) continue;
    if (database_of(id) != sql::kProbeDatabase) return false;
    is_any_hit = true;
  }
  if (!is_any_hit) return false;
  const auto users = tables_in(is_hit);
  return users.names.empty() && users.total;
}

std::vector<std::int64_t> PlacementPart::largest_tables() const {
  std::vector<std::pair<std::int64_t, std::int64_t>> by_size;
  // The web UI follows the counter in a partition, however many larger tables there are.
  for (const auto& table : probes_tables())
    by_size.emplace_back(-VoterGroups::kRangesMax, table.id);
  for (const auto& [id, table] : groups.tables()) {
    if (id != kSystemRanges && database_of(id) != sql::kProbeDatabase)
      by_size.emplace_back(-table.ranges, id);
  }
  for (const auto& table : users_tables()) {
    if (table.own == nullptr) by_size.emplace_back(0, table.id);
  }
  std::ranges::sort(by_size);
  return by_size | std::views::take(kTablesMax) | std::views::values |
         std::ranges::to<std::vector>();
}

}  // namespace faultline::sources
