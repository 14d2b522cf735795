#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "simulator/tables/virtual_table.hpp"

namespace faultline::sim::tables {

/// A user table as stored in the system config range.
struct TableRecord {
  std::int64_t id = 0;
  std::string database;
  TableSchema schema;

  /// How keys of rows with these values in the first key columns begin.
  [[nodiscard]] std::string key_prefix(const std::vector<Value>& values) const;
};

[[nodiscard]] std::string encode_table(const TableRecord& record);
[[nodiscard]] std::optional<TableRecord> decode_table(const std::string& text);

/// A user table, which lies in one range or several. Reads and writes go to the leaseholders and
/// hang without quorum. A statement that writes to several ranges is not atomic. Any thread.
class UserTable final : public sql::Table {
 public:
  UserTable(cluster::Engine& engine, Roles& roles, TableRecord record)
      : engine_(engine), roles_(roles), record_(std::move(record)) {}

  const TableSchema& schema() const override { return record_.schema; }
  const TableRecord& record() const { return record_; }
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
  /// What `write` has done. It stops at the first range in which a condition does not hold.
  struct Written {
    std::int64_t erased = 0;
    std::size_t ranges = 0;    ///< The ranges that have committed their part.
    std::string conflict_key;  ///< Empty: all have.
  };
  /// Sends the puts and erases of `all` to their ranges, one range after another.
  Written write(const Context& context, cluster::KvRequest all);
  /// Returns the stored rows whose keys begin with `request.prefix`. With `request.keys`, only
  /// those.
  [[nodiscard]] cluster::Rows scan(const Context& context, const cluster::KvRequest& request);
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
