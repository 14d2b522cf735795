#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/clock.hpp"
#include "common/base/ids.hpp"
#include "exporter/sql/sql_session.hpp"

namespace faultline::sources {

/// Reads typed cells out of one row and remembers the first that is wrong, so that a
/// parser reads them all and checks once. `what` names the row in the complaint.
class CellReader {
 public:
  CellReader(const sql::Row& row, std::string what) : row_(row), what_(std::move(what)) {}

  [[nodiscard]] std::int64_t integer(std::size_t column, std::string_view name);
  [[nodiscard]] std::string text(std::size_t column, std::string_view name);
  [[nodiscard]] bool boolean(std::size_t column, std::string_view name);
  /// Seconds since the epoch with a fraction, as a DECIMAL or "seconds.nanos,logical".
  [[nodiscard]] ClusterTime seconds(std::size_t column, std::string_view name);
  /// A TIMESTAMP in UTC, "2026-11-23 08:40:54.911714".
  [[nodiscard]] ClusterTime timestamp(std::size_t column, std::string_view name);
  // NULL and a missing column mean nothing.
  [[nodiscard]] std::optional<std::int64_t> maybe_integer(std::size_t column,
                                                          std::string_view name);
  [[nodiscard]] std::optional<std::string> maybe_text(std::size_t column) { return cell(column); }
  [[nodiscard]] std::optional<bool> maybe_boolean(std::size_t column, std::string_view name);
  [[nodiscard]] std::optional<ClusterTime> maybe_timestamp(std::size_t column,
                                                           std::string_view name);

  [[nodiscard]] const std::optional<Error>& error() const { return error_; }
  void fail(std::string_view name, const std::string& found, std::string_view expected);

 private:
  [[nodiscard]] const sql::Cell& cell(std::size_t column) const;
  template <class Value>
  std::optional<Value> read(std::size_t column, std::string_view name,
                            std::optional<Value> (*parse)(std::string_view),
                            std::string_view expected, bool is_needed);

  const sql::Row& row_;
  std::string what_;
  std::optional<Error> error_;
};

/// Builds a `Part` by calling `add_row(cells, part)` for each row. Fails at the first wrong row.
template <class Part>
[[nodiscard]] Result<Part> read_rows(const sql::Rows& rows, const std::string& table,
                                     const auto& add_row) {
  Part part{};
  for (std::size_t i = 0; i < rows.size(); ++i) {
    CellReader cells{rows[i], table + " row " + std::to_string(i + 1)};
    add_row(cells, part);
    if (cells.error()) return *cells.error();
  }
  return part;
}

[[nodiscard]] std::optional<ClusterTime> parse_seconds(std::string_view text);
[[nodiscard]] std::optional<ClusterTime> parse_timestamp(std::string_view text);
/// "1,2,3" as store ids; empty text is an empty list.
[[nodiscard]] std::optional<std::vector<StoreId>> parse_store_ids(std::string_view text);

}  // namespace faultline::sources
