#include "simulator/sql/pending.hpp"

#include <algorithm>
#include <utility>

namespace faultline::sim::sql {

Row PendingTable::key_of(const Row& row) const {
  Row key;
  for (const std::size_t column : schema().primary_key) key.push_back(row[column]);
  return key;
}

std::map<Row, RowChange>& PendingTable::rows(Context context) {
  if (rows_) return *rows_;
  context.first_key.reset();
  std::map<Row, RowChange> all;
  for (const Row& row : stored_.read(context)) all[key_of(row)] = {row, row};
  return rows_.emplace(std::move(all));
}

std::vector<Row> PendingTable::read(const Context& context) {
  std::vector<Row> all;
  for (const auto& [key, row] : rows(context)) {
    if (row.after) all.push_back(*row.after);
  }
  return all;
}

std::int64_t PendingTable::upsert(const Context& context, const std::vector<Row>& rows,
                                  bool must_be_new) {
  for (const Row& row : rows) {
    auto& after = this->rows(context)[key_of(row)].after;
    if (after && must_be_new) {
      throw failure(
          "23505", "duplicate key value violates unique constraint \"" + schema().name + "_pkey\"");
    }
    after = row;
  }
  return static_cast<std::int64_t>(rows.size());
}

std::int64_t PendingTable::erase(const Context& context, const std::vector<Row>& rows) {
  for (const Row& row : rows) this->rows(context)[key_of(row)].after.reset();
  return static_cast<std::int64_t>(rows.size());
}

std::vector<RowChange> PendingTable::changes() const {
  std::vector<RowChange> all;
  if (!rows_) return all;
  for (const auto& [key, row] : *rows_) {
    if (row.before != row.after) all.push_back(row);
  }
  return all;
}

Table& Pending::view_of(Table& stored) {
  if (!stored.is_writable()) return stored;
  return tables_.try_emplace(&stored, stored).first->second;
}

bool Pending::commit(const Context& context) {
  using Write = std::pair<Table*, std::vector<RowChange>>;
  std::vector<Write> writes;
  for (const auto& [stored, view] : tables_) {
    if (auto changes = view.changes(); !changes.empty()) writes.emplace_back(stored, changes);
  }
  // New rows seldom conflict, so they come last.
  std::stable_partition(writes.begin(), writes.end(), [](const Write& one) {
    return std::ranges::any_of(one.second,
                               [](const RowChange& row) { return row.before.has_value(); });
  });
  for (const auto& [stored, changes] : writes) {
    if (stored->change(context, changes)) continue;
    if (stored == writes.front().first) return false;
    throw partly_committed();
  }
  return true;
}

}  // namespace faultline::sim::sql
