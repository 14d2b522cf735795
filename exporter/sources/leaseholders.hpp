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
  bool operator==(const TableName&) const = default;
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

/// The ids as a list in SQL.
[[nodiscard]] std::string in_sql(const RangeIds& ranges);

/// Which store holds the lease of each range. Ranges that do not say are missing in `holders`.
struct LeaseholdersPart {
  std::map<std::int64_t, StoreId> holders;  ///< By range.
  std::int64_t ranges = 0;
};

/// Fails with `too_large` above `LeaseholdersSource::kRangesMax`.
[[nodiscard]] Result<LeaseholdersPart> parse_leaseholders(const sql::Rows& rows);

/// Tier T5, on demand only: the leaseholders of one table, or of all, which costs the cluster a
/// lease question per range. Only while the key-value layer answers, within the deadline, and of
/// no more ranges than kRangesMax. One thread.
class LeaseholdersSource {
 public:
  static constexpr std::int64_t kRangesMax = 1000;
  static const std::string kEveryStatement;  ///< Of `kEveryTable`.

  /// `session` outlives this.
  explicit LeaseholdersSource(GatewaySession& session) : session_(session) {}
  [[nodiscard]] Result<LeaseholdersPart> read(const TableName& table, Deadline deadline);
  /// Asks no other range, so it is answered while others have no quorum.
  [[nodiscard]] Result<LeaseholdersPart> read(const RangeIds& ranges, Deadline deadline);

 private:
  GatewaySession& session_;
};

}  // namespace faultline::sources
