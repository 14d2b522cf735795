#include "cli/doctor/range_checks.hpp"

#include <algorithm>
#include <cstdint>
#include <map>
#include <set>
#include <string>

#include "common/base/text.hpp"
#include "exporter/sources/placement.hpp"

namespace faultline::cli {

namespace {

constexpr auto kRangesOfLargeScan = sources::PlacementSource::kManyRanges;

/// Returns the number of ranges, or 0 if unknown. Without descriptors, it assumes three replicas.
std::int64_t estimate_ranges(const ClusterSnapshot& state) {
  const auto& nodes = state.nodes;
  std::int64_t replicas = 0;
  for (const auto& node : nodes) replicas += node.ranges.value_or(0);
  const auto each = std::clamp<std::int64_t>(std::ssize(nodes), 1, 3);
  return state.ranges_total.value_or(replicas / each);
}

/// Returns why a store seems to be missing, or "". No status table lists a lost store. But nodes
/// usually have equally many stores, and store ids have no gaps until a node leaves.
std::string sign_of_missing_store(const ClusterSnapshot& state) {
  std::map<std::size_t, std::vector<NodeId>> by_count;
  std::set<std::int64_t> ids;
  bool all_told = true;
  for (const auto& node : state.nodes) {
    const auto stores = node.stores.value_or(std::vector<StoreView>{});
    all_told = all_told && !stores.empty();
    if (stores.empty()) continue;
    by_count[stores.size()].push_back(node.id);
    for (const auto& store : stores) ids.insert(store.id.value);
  }
  std::int64_t gap = 1;
  while (ids.contains(gap)) ++gap;
  std::vector<std::string> signs;
  if (by_count.size() > 1) {
    signs.push_back("other nodes have more stores than " + node_names(by_count.begin()->second));
  }
  if (all_told && gap <= std::ssize(ids))
    signs.push_back("no node has store " + std::to_string(gap));
  return listed(signs);
}

}  // namespace

std::vector<Check> check_stores(const ClusterSnapshot& state) {
  std::vector<Check> checks;
  for (const auto& store : state.cluster.missing_stores) {
    const auto id = store.node;
    const auto node = id ? node_name(*id) : "its node";
    checks.push_back(
        {Finding::problem,
         "store " + std::to_string(store.id.value) + (id ? " of " + node : "") +
             " is missing, and ranges have replicas on it",
         "restart " + node +
             " with all its --store flags, or stop no node until those replicas are replaced"});
  }
  // The computed verdict is valid only if every replica is on a known store, so none is missing.
  if (!checks.empty() || state.verdict.computed.valid) return checks;
  const auto sign = sign_of_missing_store(state);
  if (sign.empty()) return {};
  return {{Finding::warning, "a store may be missing: " + sign,
           "check the --store flags of the nodes, unless that is intended"}};
}

std::vector<Check> check_scan_cost(const ClusterSnapshot& state) {
  constexpr std::int64_t kRangesPerMegabyte = 1'000;
  const auto ranges = estimate_ranges(state);
  if (ranges == 0) return {};
  const auto cost = "a scan of the descriptors of about " + counted(ranges, "range") +
                    " takes one node an estimated " +
                    std::to_string((ranges - 1) / kRangesPerMegabyte + 1) +
                    " MB of memory, outside --max-sql-memory";
  if (ranges < kRangesOfLargeScan) return {{Finding::ok, cost, ""}};
  return {
      {Finding::warning, cost + ", and CockroachDB does not recommend it for production",
       "the exporter scans every 10 minutes and for questions, and so does each question with "
       "--url; --no-collector.placement turns the exporter's scans off, and with them `can-i`"}};
}

bool are_tables_named(const Ranges& ranges) {
  return std::ranges::none_of(ranges.tables, [](const TableRanges& table) {
    const auto& name = table.name;
    return name.starts_with("table ") && name.find_first_not_of("0123456789", 6) == name.npos;
  });
}

Check missing_table_names() {
  return {Finding::warning,
          "some table names cannot be read, so answers show ids and `survival --database` may not "
          "answer",
          "unless those tables were dropped, grant the user CONNECT on each database, or "
          "VIEWSYSTEMTABLE"};
}

}  // namespace faultline::cli
