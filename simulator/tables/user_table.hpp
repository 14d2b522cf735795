#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "simulator/tables/virtual_table.hpp"

namespace faultline::sim::tables {

/// A user table as stored in the system config range.
struct TableRecord {
  /// A range of its own for the rows from that key on.
  struct Split {
    std::string from;
    cluster::RangeNumber range = 0;
  };
  std::int64_t id = 0;
  cluster::RangeNumber range = 0;  ///< The first one.
  std::string database;
  TableSchema schema;
  std::vector<Split> splits = {};  ///< By key.
  bool shares_range = false;       ///< `range` begins in an earlier table.

  /// How the keys of its rows begin.
  [[nodiscard]] std::string rows_key() const {
    return shares_range ? "shared/" + std::to_string(id) + "/row" : "row";
  }
  /// The range of the row with that key.
  [[nodiscard]] cluster::RangeNumber range_of(const std::string& key) const;
  /// All ranges with keys that begin so, in key order.
  [[nodiscard]] std::vector<cluster::RangeNumber> ranges(const std::string& prefix = "") const;
};

/// How keys of rows with these values in the first key columns begin.
[[nodiscard]] std::string key_prefix(const std::vector<Value>& values);
/// In a table's first range, the number of its splits. A node that has not heard of a split yet
/// finds it, and does not read or write in the wrong range.
constexpr const char* kSplitsKey = "splits";

[[nodiscard]] std::string encode_table(const TableRecord& record);
[[nodiscard]] std::optional<TableRecord> decode_table(const std::string& text);

/// A user table in its own range, or several. Reads and writes go to the leaseholders and hang
/// without quorum. A statement that writes to several ranges is not atomic. Any thread.
class UserTable final : public sql::Table {
 public:
  UserTable(cluster::Engine& engine, Roles& roles, TableRecord record)
      : engine_(engine), roles_(roles), record_(std::move(record)) {}

  const TableSchema& schema() const override { return record_.schema; }
  /// With the splits that this node has heard of.
  TableRecord record() const;
  Rows read(const Context& context) override;
  std::int64_t upsert(const Context& context, const std::vector<Row>& rows,
                      bool must_be_new) override;
  std::int64_t erase(const Context& context, const std::vector<Row>& rows) override;
  bool is_writable() const override { return true; }
  bool change(const Context& context, const std::vector<sql::RowChange>& changes) override;
  [[nodiscard]] bool is_named(std::string_view database, std::string_view name) const {
    return record_.database == database && record_.schema.name == name;
  }

 private:
  using Requests = std::map<cluster::RangeNumber, cluster::KvRequest>;
  /// Sends each to its range, and returns the rows erased. Nothing: the table was split meanwhile,
  /// and the caller must make its requests again.
  [[nodiscard]] std::optional<std::int64_t> write(const Context& context, const TableRecord& record,
                                                  Requests requests, std::string& conflict_key);
  /// Until this node hears of a split.
  void await_split(const Context& context, const TableRecord& record) const;
  [[nodiscard]] std::string key_of(const Row& row) const;
  [[nodiscard]] sql::Failure duplicate(const std::vector<Row>& rows, const std::string& key) const;

  void check(const Context& context, const std::string& privilege) {
    check_table(roles_, context, privilege, record_.database, record_.schema.name);
  }

  cluster::Engine& engine_;
  Roles& roles_;
  TableRecord record_;
};

}  // namespace faultline::sim::tables
