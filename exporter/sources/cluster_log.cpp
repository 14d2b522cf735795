#include "exporter/sources/cluster_log.hpp"

#include <algorithm>
#include <format>

#include "exporter/sql/cells.hpp"
#include "exporter/sql/keys.hpp"

namespace faultline::sources {

namespace {

std::optional<NodeId> node_of(std::optional<std::int64_t> id) {
  return id && *id >= 1 ? std::optional{NodeId{*id}} : std::nullopt;
}

std::string limit() { return " ORDER BY timestamp LIMIT " + std::to_string(LogCursor::kRowsMax); }

// Only the needed parts of info: it holds whole range descriptors.
std::string range_log_statement(const std::string& from) {
  return "SELECT timestamp, \"rangeID\", \"eventType\", \"otherRangeID\","
         " info::JSONB->>'Reason' AS reason,"
         " info::JSONB->'AddReplica'->>'node_id' AS added,"
         " info::JSONB->'RemovedReplica'->>'node_id' AS removed, \"uniqueID\""
         " FROM system.rangelog WHERE timestamp > '" +
         from + "'" + limit();
}

// The node is named in info; the column targetID means different things in different versions.
std::string node_log_statement(const std::string& from) {
  return "SELECT timestamp, \"eventType\", info::JSONB->>'TargetNodeID' AS target,"
         " info::JSONB->>'NodeID' AS node, \"uniqueID\""
         " FROM system.eventlog WHERE timestamp > '" +
         from + "' AND \"eventType\" LIKE 'node_%'" + limit();
}

}  // namespace

Result<std::vector<LogRow>> parse_range_log(const sql::Rows& rows) {
  return read_rows<std::vector<LogRow>>(rows, "rangelog", [](CellReader& cells, auto& found) {
    LogRow& row = found.emplace_back();
    row.entry.at = cells.timestamp(0, "timestamp");
    row.entry.range = cells.integer(1, "rangeID");
    row.entry.type = cells.text(2, "eventType");
    row.entry.other_range = cells.maybe_integer(3, "otherRangeID");
    row.entry.reason = without_values(cells.maybe_text(4).value_or(""));
    const auto added = node_of(cells.maybe_integer(5, "AddReplica.node_id"));
    const auto removed = node_of(cells.maybe_integer(6, "RemovedReplica.node_id"));
    row.entry.node = added ? added : removed;
    row.key = cells.text(7, "uniqueID");
  });
}

Result<std::vector<LogRow>> parse_node_log(const sql::Rows& rows) {
  return read_rows<std::vector<LogRow>>(rows, "eventlog", [](CellReader& cells, auto& found) {
    LogRow& row = found.emplace_back();
    row.entry.at = cells.timestamp(0, "timestamp");
    row.entry.type = cells.text(1, "eventType");
    const auto target = node_of(cells.maybe_integer(2, "TargetNodeID"));
    const auto node = node_of(cells.maybe_integer(3, "NodeID"));
    row.entry.node = target ? target : node;
    row.key = cells.text(4, "uniqueID");
  });
}

std::string LogCursor::from() const { return std::format("{:%F %T}", as_wall(since_)); }

std::vector<LogEntry> LogCursor::take(const std::vector<LogRow>& rows) {
  std::vector<LogEntry> fresh;
  for (const auto& row : rows) {
    if (seen_.emplace(row.key, row.entry.at).second) fresh.push_back(row.entry);
  }
  if (rows.empty()) return fresh;
  const auto newest = rows.back().entry.at;
  // A full answer is read on from its end: with the overlap it might never get past it.
  const bool full = rows.size() >= kRowsMax;
  since_ = std::max(since_, full ? newest : newest - kOverlap);
  std::erase_if(seen_, [&](const auto& item) { return item.second < since_; });
  return fresh;
}

ClusterLogSource::ClusterLogSource(GatewaySession& session, const Clock& clock)
    : session_(session),
      ranges_(as_cluster(clock.wall()) - kFirstLook),
      nodes_(as_cluster(clock.wall()) - kFirstLook) {}

Result<ClusterLogPart> ClusterLogSource::read(Deadline deadline) {
  const auto node_rows = session_.query(node_log_statement(nodes_.from()), deadline);
  const auto nodes = node_rows ? parse_node_log(*node_rows) : node_rows.error();
  if (!nodes) return nodes.error();
  const auto range_rows = session_.query(range_log_statement(ranges_.from()), deadline);
  const auto ranges = range_rows ? parse_range_log(*range_rows) : range_rows.error();
  if (!ranges) return ranges.error();
  auto entries = nodes_.take(*nodes);
  entries.append_range(ranges_.take(*ranges));
  std::ranges::stable_sort(entries, {}, &LogEntry::at);
  for (auto& entry : entries) {
    entry.serial = ++last_serial_;
    part_.entries.push_back(std::move(entry));
  }
  while (part_.entries.size() > kEntriesMax) part_.entries.pop_front();
  return part_;
}

}  // namespace faultline::sources
