#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "simulator/sql/catalog.hpp"

namespace faultline::sim::sql {

/// Shows a table as one transaction sees it: the rows at its first use, plus its own writes.
class PendingTable final : public Table {
 public:
  /// `stored` outlives this.
  explicit PendingTable(Table& stored) : stored_(stored) {}

  const TableSchema& schema() const override { return stored_.schema(); }
  std::vector<Row> read(const Context& context) override;
  std::int64_t upsert(const Context& context, const std::vector<Row>& rows,
                      bool must_be_new) override;
  std::int64_t erase(const Context& context, const std::vector<Row>& rows) override;

  [[nodiscard]] std::vector<RowChange> changes() const;

 private:
  /// Returns the rows by primary key. The first call reads the stored table.
  std::map<Row, RowChange>& rows(Context context);
  [[nodiscard]] Row key_of(const Row& row) const;

  Table& stored_;
  std::optional<std::map<Row, RowChange>> rows_;
};

/// Holds the writes of a transaction, which nobody else sees before it commits.
class Pending {
 public:
  /// Returns the table that the transaction uses in place of `stored`.
  [[nodiscard]] Table& view_of(Table& stored);
  /// Writes the changes. Returns false and writes nothing if another transaction changed one of the
  /// rows first. Throws 40003 if that conflict is found after another table was already written.
  [[nodiscard]] bool commit(const Context& context);

 private:
  std::map<Table*, PendingTable> tables_;
};

}  // namespace faultline::sim::sql
