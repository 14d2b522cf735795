#include "exporter/sources/cluster_log.hpp"

#include <algorithm>
#include <format>

#include "exporter/sql/cells.hpp"
#include "exporter/sql/keys.hpp"

namespace faultline::sources {

namespace {

/// Returns the node that the first of two neighbouring columns names, or else the second.
std::optional<NodeId> node_in(CellReader& cells, std::size_t column) {
  for (const auto one : {column, column + 1}) {
    if (const auto id = cells.maybe_integer(one, "the node's id"); id >= 1) return NodeId{*id};
  }
  return std::nullopt;
}

// Only the needed parts of info: it holds whole range descriptors.
constexpr auto kRangeLog =
    "SELECT timestamp, \"rangeID\", \"eventType\", \"otherRangeID\","
    " info::JSONB->>'Reason' AS reason,"
    " info::JSONB->'AddReplica'->>'node_id' AS added,"
    " info::JSONB->'RemovedReplica'->>'node_id' AS removed, \"uniqueID\""
    " FROM system.rangelog WHERE timestamp > '{}' ORDER BY timestamp LIMIT {}";

// The node is named in info; the column targetID means different things in different versions.
constexpr auto kNodeLog =
    "SELECT timestamp, \"eventType\", info::JSONB->>'TargetNodeID' AS target,"
    " info::JSONB->>'NodeID' AS node, \"uniqueID\" FROM system.eventlog"
    " WHERE timestamp > '{}' AND \"eventType\" LIKE 'node_%' ORDER BY timestamp LIMIT {}";

}  // namespace

Result<std::vector<LogEntry>> parse_range_log(const sql::Rows& rows) {
  return read_rows<std::vector<LogEntry>>(rows, "rangelog", [](CellReader& cells, auto& found) {
    LogEntry& row = found.emplace_back();
    row.at = cells.timestamp(0, "timestamp");
    row.range = cells.integer(1, "rangeID");
    row.type = cells.text(2, "eventType");
    row.other_range = cells.maybe_integer(3, "otherRangeID");
    row.reason = without_values(cells.maybe_text(4).value_or(""));
    row.node = node_in(cells, 5);
    row.key = cells.text(7, "uniqueID");
  });
}

Result<std::vector<LogEntry>> parse_node_log(const sql::Rows& rows) {
  return read_rows<std::vector<LogEntry>>(rows, "eventlog", [](CellReader& cells, auto& found) {
    LogEntry& row = found.emplace_back();
    row.at = cells.timestamp(0, "timestamp");
    row.type = cells.text(1, "eventType");
    row.node = node_in(cells, 2);
    row.key = cells.text(4, "uniqueID");
  });
}

std::string LogCursor::from() const { return std::format("{:%F %T}", as_wall(since_)); }

std::vector<LogEntry> LogCursor::take(const std::vector<LogEntry>& rows) {
  std::vector<LogEntry> fresh;
  for (const auto& row : rows) {
    if (seen_.emplace(row.key, row.at).second) fresh.push_back(row);
  }
  if (rows.empty()) return fresh;
  const auto newest = rows.back().at;
  // A full answer is read on from its end: with the overlap it might never get past it.
  const bool full = rows.size() >= kRowsMax;
  since_ = std::max(since_, full ? newest : newest - kOverlap);
  std::erase_if(seen_, [&](const auto& item) { return item.second < since_; });
  return fresh;
}

Result<ClusterLogPart> ClusterLogSource::read(Deadline deadline) {
  const auto node_rows =
      session_.query(std::format(kNodeLog, nodes_.from(), LogCursor::kRowsMax), deadline);
  const auto nodes = node_rows ? parse_node_log(*node_rows) : node_rows.error();
  if (!nodes) return nodes.error();
  const auto range_rows =
      session_.query(std::format(kRangeLog, ranges_.from(), LogCursor::kRowsMax), deadline);
  const auto ranges = range_rows ? parse_range_log(*range_rows) : range_rows.error();
  if (!ranges) return ranges.error();
  auto entries = nodes_.take(*nodes);
  entries.append_range(ranges_.take(*ranges));
  std::ranges::stable_sort(entries, {}, &LogEntry::at);
  for (auto& entry : entries) {
    entry.serial = part_.entries.empty() ? 1 : part_.entries.back().serial + 1;
    part_.entries.push_back(std::move(entry));
  }
  while (part_.entries.size() > kEntriesMax) part_.entries.pop_front();
  return part_;
}

}  // namespace faultline::sources
