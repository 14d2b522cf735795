#include "exporter/sources/placement.hpp"

#include <algorithm>
#include <utility>

#include "exporter/sources/cells.hpp"
#include "exporter/sources/dialect.hpp"

namespace faultline::sources {

const std::string PlacementSource::kReplicasStatement =
    "SELECT ranges FROM crdb_internal.gossip_nodes";
// array_to_string, because replicas are INT[] here and INT2VECTOR in the view of old
// versions. One row a range, in one statement: the table has no index, so each page would scan all
// of meta2 again, and grouping would hold nearly a row a range in the gateway's memory.
const std::string PlacementSource::kStatement =
    "SELECT range_id, array_to_string(voting_replicas, ',') AS voters, start_pretty,"
    " array_to_string(non_voting_replicas, ',') AS non_voters,"
    " array_to_string(learner_replicas, ',') AS learners"
    " FROM crdb_internal.ranges_no_leases";
const std::string PlacementSource::kStoresStatement =
    "SELECT node_id, store_id, capacity, available, used FROM crdb_internal.kv_store_status";
const std::string PlacementSource::kSettingStatement =
    "SELECT value FROM crdb_internal.cluster_settings"
    " WHERE variable = 'server.time_until_store_dead'";
const std::string PlacementSource::kNamesStatement =
    R"(SELECT id, "parentID", "parentSchemaID", name FROM system.namespace)";

namespace {

/// A column that the server does not have is an empty list.
std::vector<StoreId> store_list(CellReader& cells, std::size_t column, std::string_view name) {
  const auto text = cells.maybe_text(column).value_or("");
  auto stores = parse_store_ids(text);
  if (!stores) cells.fail(name, "\"" + text + "\"", "store ids, as 1,2,3");
  return std::move(stores).value_or(std::vector<StoreId>{});
}

Status add_descriptor(VoterGroups& groups, const sql::Row& row) {
  CellReader cells{row, "ranges_no_leases row " + std::to_string(groups.ranges() + 1)};
  RangeRow range{cells.integer(0, "range_id"), cells.maybe_text(2).value_or(""),
                 store_list(cells, 1, "voting_replicas"),
                 store_list(cells, 3, "non_voting_replicas")};
  const auto learners = store_list(cells, 4, "learner_replicas");
  range.moving = !learners.empty();
  range.others.insert(range.others.end(), learners.begin(), learners.end());
  if (range.voters.empty()) cells.fail("voting_replicas", "\"\"", "store ids, as 1,2,3");
  if (cells.error()) return *cells.error();
  if (groups.add(std::move(range))) return kDone;
  return Error{ErrorCode::too_large, "the cluster is over the limit of " +
                                         std::to_string(VoterGroups::kRangesMax) +
                                         " ranges, 65535 stores, or 255 replicas of a range"};
}

Result<PlacementPart> placement_of(VoterGroups groups) {
  if (groups.ranges() == 0) {
    return Error{ErrorCode::upstream, "the cluster lists no ranges; may the user see them?"};
  }
  groups.shrink();
  return PlacementPart{std::move(groups)};
}

}  // namespace

std::string PlacementPart::table_name(std::int64_t table) const {
  const auto known = names->find(table);
  return known == names->end() ? "table " + std::to_string(table) : known->second.name;
}

bool PlacementPart::is_of_probe(std::int64_t table) const {
  const auto known = names->find(table);
  return known != names->end() && known->second.database == sql::kProbeDatabase;
}

std::vector<std::int64_t> PlacementPart::largest_tables() const {
  std::vector<std::pair<std::int64_t, std::int64_t>> by_size;
  for (const auto& [id, table] : groups.tables()) {
    if (id != kSystemRanges) by_size.emplace_back(-table.ranges, id);
  }
  std::ranges::sort(by_size);
  by_size.resize(std::min(by_size.size(), kTablesMax));
  std::vector<std::int64_t> ids;
  ids.reserve(by_size.size());
  for (const auto& each : by_size) ids.push_back(each.second);
  return ids;
}

Result<PlacementPart> parse_placement(const sql::Rows& rows) {
  VoterGroups groups;
  for (const auto& row : rows) {
    if (const auto added = add_descriptor(groups, row); !added) return added.error();
  }
  return placement_of(std::move(groups));
}

Status parse_stores(const sql::Rows& rows, PlacementPart& into) {
  std::map<StoreId, NodeId> stores;
  std::map<StoreId, StoreSpace> space;
  for (std::size_t i = 0; i < rows.size(); ++i) {
    CellReader cells{rows[i], "kv_store_status row " + std::to_string(i + 1)};
    const NodeId node{cells.integer(0, "node_id")};
    const StoreId store{cells.integer(1, "store_id")};
    const StoreSpace bytes{cells.maybe_integer(2, "capacity").value_or(0),
                           cells.maybe_integer(3, "available").value_or(0),
                           cells.maybe_integer(4, "used").value_or(0)};
    if (cells.error()) return *cells.error();
    stores.insert_or_assign(store, node);
    if (bytes.capacity > 0) space.insert_or_assign(store, bytes);
  }
  into.stores = std::move(stores);
  into.space = std::move(space);
  return kDone;
}

Result<TableNames> parse_table_names(const sql::Rows& rows) {
  struct Entry {
    std::int64_t database = 0;
    std::int64_t schema = 0;
    std::string name;
  };
  std::map<std::int64_t, Entry> entries;
  for (std::size_t i = 0; i < rows.size(); ++i) {
    CellReader cells{rows[i], "namespace row " + std::to_string(i + 1)};
    const auto id = cells.integer(0, "id");
    entries[id] = {cells.integer(1, "parentID"), cells.integer(2, "parentSchemaID"),
                   cells.text(3, "name")};
    if (cells.error()) return *cells.error();
  }
  TableNames names;
  for (const auto& [id, entry] : entries) {
    const auto database = entries.find(entry.database);
    if (entry.schema == 0 || database == entries.end()) continue;
    // Before 22.1, the schema public had no entry.
    const auto schema = entries.find(entry.schema);
    const bool is_public = schema == entries.end() || schema->second.name == "public";
    const auto& in = database->second.name;
    names[id] = {in, in + "." + (is_public ? "" : schema->second.name + ".") + entry.name};
  }
  return names;
}

void PlacementSource::name_tables(PlacementPart& part, GatewaySession& session, Deadline deadline) {
  const auto newest = part.groups.tables().rbegin()->first;
  if (newest == kSystemRanges) return;
  // A table that was dropped keeps its ranges for hours, and has no name.
  if (newest > named_up_to_ || ++reads_with_names_ >= kNamesEvery) {
    reads_with_names_ = 0;
    const auto rows = session.query_here(kNamesStatement, deadline);
    if (auto names = rows ? parse_table_names(*rows) : rows.error()) {
      names_ = std::make_shared<const TableNames>(std::move(names).value());
      if (!names_->empty()) named_up_to_ = names_->rbegin()->first;
    } else if (const auto code = names.error().code;
               code == ErrorCode::forbidden || code == ErrorCode::too_large) {
      named_up_to_ = newest;  // Asking again at once would not help.
    }
  }
  part.names = names_;
}

std::int64_t PlacementSource::guess_ranges(Deadline deadline) {
  constexpr std::int64_t kReplication = 3;
  const auto rows = session_.query(kReplicasStatement, deadline);
  if (!rows) return 0;  // The statement for the descriptors tells what is wrong.
  std::int64_t replicas = 0;
  for (const auto& row : *rows) {
    CellReader cells{row, "gossip_nodes"};
    replicas += std::max<std::int64_t>(cells.maybe_integer(0, "ranges").value_or(0), 0);
  }
  return replicas / kReplication;
}

Result<PlacementPart> PlacementSource::read_descriptors(const std::string& statement, bool are_many,
                                                        Deadline deadline) {
  if (!are_many) {
    const auto rows = session_.query(statement, deadline);
    return rows ? parse_placement(*rows) : rows.error();
  }
  VoterGroups groups;
  const auto scanned =
      patient_.scan(statement, deadline, deadline + kLongRead,
                    [&](const sql::Row& row) { return add_descriptor(groups, row); });
  return scanned ? placement_of(std::move(groups)) : scanned.error();
}

Result<PlacementPart> PlacementSource::read(Deadline deadline) {
  off_.clear();
  pause_ = milliseconds{0};
  // A new session always guesses: gossip is also what shows that it is in a virtual cluster, which
  // would list its own ranges only.
  const bool few = std::exchange(few_in_generation_, std::nullopt) == session_.generation();
  const auto guessed = few ? 0 : guess_ranges(deadline);
  // With five replicas the guess is five thirds of the truth.
  if (guessed > 2 * VoterGroups::kRangesMax) return stay_off();
  const bool are_many = guessed >= kManyRanges || were_many_;
  auto& session = are_many ? patient_ : session_;
  auto part = read_descriptors(kStatement, are_many, deadline);
  if (!part && part.error().code == ErrorCode::forbidden) {
    // The supported statement tells the same, where the server has it.
    if (const auto other = sql::placement_without_internals(session.server_version())) {
      if (auto others = read_descriptors(*other, are_many, deadline)) part = std::move(others);
    }
  }
  if (!part && part.error().code == ErrorCode::too_large) {
    if (are_many) return stay_off();
    were_many_ = true;
  }
  // A failed read is tried again at the usual pace.
  if (!part) return part;
  if (are_many) deadline += kLongRead;
  // These only help: without them the metrics pages map the stores, and the cluster's
  // default of five minutes holds.
  if (const auto stores = session.query_here(kStoresStatement, deadline)) {
    (void)parse_stores(*stores, part.value());
  }
  part->time_until_store_dead = setting_in(session.query_here(kSettingStatement, deadline));
  name_tables(part.value(), session, deadline);
  were_many_ = part->groups.ranges() >= kManyRanges;
  if (were_many_) pause_ = kPauseOfMany;
  if (!are_many && !were_many_) few_in_generation_ = session_.generation();
  return part;
}

Error PlacementSource::stay_off() {
  off_ = "off above " + std::to_string(VoterGroups::kRangesMax) +
         " ranges: the nodes' own gauges count them";
  pause_ = kPauseOfMany;
  return {ErrorCode::too_large, off_};
}

}  // namespace faultline::sources
