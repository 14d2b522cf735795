#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "simulator/sql/catalog.hpp"

namespace faultline::sim::sql {

/// A table as one transaction sees it: as it was when it first used it, with its own writes.
class PendingTable final : public Table {
 public:
  /// `stored` outlives this.
  explicit PendingTable(Table& stored) : stored_(stored) {}

  const TableSchema& schema() const override { return stored_.schema(); }
  SqlResult<std::vector<Row>> read(const Context& context) override;
  SqlResult<std::int64_t> upsert(const Context& context, const std::vector<Row>& rows,
                                 bool must_be_new) override;
  SqlResult<std::int64_t> erase(const Context& context, const std::vector<Row>& rows) override;

  [[nodiscard]] std::vector<RowChange> changes() const;

 private:
  /// By primary key. Reads the table at the first call.
  std::map<Row, RowChange>& rows(Context context);
  [[nodiscard]] Row key_of(const Row& row) const;

  Table& stored_;
  std::optional<std::map<Row, RowChange>> rows_;
};

/// The writes of a transaction, which nobody else sees before it commits.
class Pending {
 public:
  /// What the transaction uses in place of that table.
  [[nodiscard]] Table& view_of(Table& stored);
  /// False: another transaction has changed one of the rows first, and nothing is written. Throws
  /// 40003 if that is found when another table is written already.
  [[nodiscard]] bool commit(const Context& context);

 private:
  std::map<Table*, PendingTable> tables_;
};

}  // namespace faultline::sim::sql
