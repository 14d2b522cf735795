#include "exporter/sources/leaseholders.hpp"

#include <algorithm>
#include <format>
#include <vector>

#include "exporter/sources/gossip.hpp"
#include "exporter/sql/cells.hpp"
#include "exporter/sql/dialect.hpp"

namespace faultline::sources {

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

// All versions have these two columns, and the view asks only for what is selected.
const std::string kLeases = "SELECT range_id, lease_holder FROM crdb_internal.ranges";

/// The optimizer applies the filter before the view asks for leases. Up to v22.2, SHOW RANGES FROM
/// TABLE is such a filter of the same view.
std::string leases_statement(const RangeIds& ranges) {
  return std::format("{} WHERE range_id IN ({:n})", kLeases, ranges);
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
  if (!read || read->ranges <= LeaseholdersPart::kRangesMax) return read;
  return Error{ErrorCode::too_large,
               std::format("there are more than {} ranges, which would be too expensive to ask",
                           LeaseholdersPart::kRangesMax)};
}

Result<LeaseholdersPart> read_leaseholders(GatewaySession& session, const LeaseSubject& subject,
                                           Deadline deadline) {
  if (const auto* ranges = std::get_if<RangeIds>(&subject)) {
    const auto rows = session.query(leases_statement(*ranges), deadline);
    return rows ? parse_leaseholders(*rows) : rows.error();
  }
  if (const auto passed = check_kv_layer(session, deadline); !passed) return passed.error();
  constexpr auto kLimit = LeaseholdersPart::kRangesMax + 1;
  const auto& table = std::get<TableName>(subject);
  const auto statement = table == kEveryTable
                             ? std::format("{} LIMIT {}", kLeases, kLimit)
                             : sql::ranges_of(in_sql(table), kLimit, session.server_version());
  auto rows = session.query(statement, deadline);
  auto part = rows ? parse_leaseholders(*rows) : rows.error();
  if (!part || rows->empty() || rows->front().size() > 1) return part;
  RangeIds ranges;  // The parser has found them to be numbers, and few enough.
  for (const auto& row : *rows) ranges.insert(CellReader{row, {}}.integer(0, "range_id"));
  rows = session.query_here(leases_statement(ranges), deadline);
  return rows ? parse_leaseholders(*rows) : rows.error();
}

}  // namespace faultline::sources
