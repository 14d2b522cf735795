#pragma once

#include <map>
#include <set>
#include <string>
#include <string_view>
#include <variant>

#include "exporter/sources/gateway_session.hpp"

namespace faultline::sources {

/// A table by its full name, each part as it is, not as SQL would write it.
struct TableName {
  std::string database;
  std::string schema = "public";
  std::string table;
  auto operator<=>(const TableName&) const = default;
};

/// "database.table" or "database.schema.table"; a part with a dot in it, or with what else
/// may not stand there, in quotes as in SQL. `invalid` says what is expected. Pure.
[[nodiscard]] Result<TableName> parse_table_name(std::string_view text);
/// Every part in quotes: whatever it says, it is a name.
[[nodiscard]] std::string in_sql(const TableName& name);
/// For people, and to know it again: quotes where they are needed.
[[nodiscard]] std::string to_string(const TableName& name);

/// In place of a table's name: all ranges of the cluster.
inline const TableName kEveryTable{};

using RangeIds = std::set<std::int64_t>;
/// Whose leaseholders are asked for.
using LeaseSubject = std::variant<TableName, RangeIds>;

/// Which store holds the lease of each range. Ranges that do not say are missing in `holders`.
struct LeaseholdersPart {
  static constexpr std::int64_t kRangesMax = 1000;

  std::map<std::int64_t, StoreId> holders;  ///< By range.
  std::int64_t ranges = 0;
};

/// Fails with `too_large` above `LeaseholdersPart::kRangesMax`.
[[nodiscard]] Result<LeaseholdersPart> parse_leaseholders(const sql::Rows& rows);

/// Tier T5, on demand only: it costs the cluster a lease question per range. A table, or all of
/// them, is read only while the key-value layer answers. A read of single ranges asks no other
/// range, so it is answered while others have no quorum.
[[nodiscard]] Result<LeaseholdersPart> read_leaseholders(GatewaySession& session,
                                                         const LeaseSubject& subject,
                                                         Deadline deadline);

}  // namespace faultline::sources
