#include "exporter/sources/leaseholders.hpp"

#include <algorithm>
#include <format>
#include <vector>

#include "common/base/text.hpp"
#include "exporter/sources/gossip.hpp"
#include "exporter/sql/cells.hpp"
#include "exporter/sql/dialect.hpp"

namespace faultline::sources {

// All versions have these two columns, and the view asks only for what is selected.
const std::string LeaseholdersSource::kEveryStatement =
    "SELECT range_id, lease_holder FROM crdb_internal.ranges LIMIT " +
    std::to_string(LeaseholdersSource::kRangesMax + 1);

namespace {

constexpr std::size_t kNameMax = 256;

Error not_a_name(std::string_view why) {
  return {ErrorCode::invalid,
          "is not the full name of a table: " + std::string{why} +
              "; use database.table or database.schema.table, a part with a dot in double quotes",
          "table"};
}

/// One part, taken off the front of `left`.
Result<std::string> take_part(std::string_view& left) {
  std::string part{left.starts_with('"') ? "" : left.substr(0, left.find('.'))};
  left.remove_prefix(part.size());
  if (part.contains('"')) return not_a_name("a quote stands within a part");
  while (left.starts_with('"')) {
    const auto close = left.find('"', 1);
    if (close == std::string_view::npos) return not_a_name("a quote is not closed");
    part += left.substr(1, close - 1);
    left.remove_prefix(close + 1);
    if (left.starts_with('"')) part += '"';
  }
  if (part.empty()) return not_a_name("a part is empty");
  return part;
}

/// The optimizer applies the filter before the view asks for leases. Up to v22.2, SHOW RANGES FROM
/// TABLE is such a filter of the same view.
std::string leases_statement(const std::string& ids) {
  return "SELECT range_id, lease_holder FROM crdb_internal.ranges WHERE range_id IN (" + ids + ")";
}

}  // namespace

Result<TableName> parse_table_name(std::string_view text) {
  if (text.size() > kNameMax) return not_a_name("it is longer than 256 bytes");
  const auto is_control = [](unsigned char c) { return c < 0x20 || c == 0x7f; };
  if (std::ranges::any_of(text, is_control)) return not_a_name("it has a control character");
  std::vector<std::string> parts;
  std::string_view left = text;
  while (true) {
    auto part = take_part(left);
    if (!part) return part.error();
    parts.push_back(std::move(part).value());
    if (left.empty()) break;
    if (left.front() != '.') return not_a_name("something follows a closing quote");
    left.remove_prefix(1);
  }
  if (parts.size() == 2) return TableName{parts[0], "public", parts[1]};
  if (parts.size() == 3) return TableName{parts[0], parts[1], parts[2]};
  return not_a_name(parts.size() == 1 ? "the database is missing" : "it has too many parts");
}

std::string in_sql(const TableName& name) {
  return sql::quoted_identifier(name.database) + "." + sql::quoted_identifier(name.schema) + "." +
         sql::quoted_identifier(name.table);
}

std::string in_sql(const RangeIds& ranges) {
  std::string ids;
  for (const auto id : ranges) add_item(ids, ", ", std::to_string(id));
  return ids;
}

std::string to_string(const TableName& name) {
  return sql::identifier(name.database) + "." + sql::identifier(name.schema) + "." +
         sql::identifier(name.table);
}

Result<LeaseholdersPart> parse_leaseholders(const sql::Rows& rows) {
  auto read = read_rows<LeaseholdersPart>(rows, "SHOW RANGES", [](CellReader& cells, auto& part) {
    const auto range = cells.integer(0, "range_id");
    const auto holder = cells.maybe_integer(1, "lease_holder");
    // 0: none, as far as the asked replica knows.
    if (holder.value_or(0) > 0) part.holders.emplace(range, StoreId{*holder});
    ++part.ranges;
  });
  if (!read || read->ranges <= LeaseholdersSource::kRangesMax) return read;
  return Error{ErrorCode::too_large,
               std::format("there are more than {} ranges, which would be too expensive to ask",
                           LeaseholdersSource::kRangesMax)};
}

Result<LeaseholdersPart> LeaseholdersSource::read(const TableName& table, Deadline deadline) {
  if (const auto passed = check_kv_layer(session_, deadline); !passed) return passed.error();
  const auto rows =
      session_.query(table == kEveryTable
                         ? kEveryStatement
                         : sql::ranges_of(in_sql(table), kRangesMax + 1, session_.server_version()),
                     deadline);
  if (!rows) return rows.error();
  auto part = parse_leaseholders(*rows);
  if (!part || rows->empty() || rows->front().size() > 1) return part;
  std::string ids;  // The parser has found them to be numbers, and few enough.
  for (const auto& row : *rows) add_item(ids, ", ", row.front().value_or(""));
  const auto leases = session_.query_here(leases_statement(ids), deadline);
  return leases ? parse_leaseholders(*leases) : leases.error();
}

Result<LeaseholdersPart> LeaseholdersSource::read(const RangeIds& ranges, Deadline deadline) {
  const auto rows = session_.query(leases_statement(in_sql(ranges)), deadline);
  if (!rows) return rows.error();
  return parse_leaseholders(*rows);
}

}  // namespace faultline::sources
