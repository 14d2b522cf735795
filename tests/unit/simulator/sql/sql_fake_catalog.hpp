#pragma once

#include <algorithm>
#include <atomic>

#include <poll.h>
#include <map>
#include <memory>
#include <mutex>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "simulator/sql/catalog.hpp"

namespace faultline::sim::sql {

/// A table in memory. Records its reads; can hang like a range without quorum.
class FakeTable : public Table {
 public:
  FakeTable(TableSchema schema, std::vector<Row> rows)
      : schema_(std::move(schema)), rows_(std::move(rows)) {}

  const TableSchema& schema() const override { return schema_; }

  std::vector<Row> read(const Context& context) override {
    const std::lock_guard lock(mutex_);
    contexts.push_back(context);
    was_read = true;
    while (hangs) {
      if (context.cancelled != nullptr && context.cancelled->load()) {
        throw failure("57014", "query execution canceled");
      }
      if (context.deadline && std::chrono::steady_clock::now() >= *context.deadline) {
        throw failure("57014", "query execution canceled due to statement timeout");
      }
      (void)::poll(nullptr, 0, 1);
    }
    return rows_;
  }

  std::int64_t upsert(const Context&, const std::vector<Row>& rows, bool must_be_new) override {
    const std::lock_guard lock(mutex_);
    for (const Row& row : rows) {
      std::erase_if(rows_, [&](const Row& old) { return !must_be_new && old[0] == row[0]; });
      for (const Row& old : rows_) {
        if (old[0] == row[0]) throw failure("23505", "duplicate key value");
      }
      rows_.push_back(row);
    }
    return static_cast<std::int64_t>(rows.size());
  }

  bool is_writable() const override { return schema().schema == "public"; }
  bool change(const Context& context, const std::vector<RowChange>& changes) override {
    const auto now = read(context);
    for (const auto& one : changes) {
      if (one.before && std::find(now.begin(), now.end(), *one.before) == now.end()) return false;
    }
    for (const auto& one : changes) {
      if (one.before) (void)erase(context, {*one.before});
      if (one.after) (void)upsert(context, {*one.after}, true);
    }
    return true;
  }
  std::int64_t erase(const Context&, const std::vector<Row>& rows) override {
    const std::lock_guard lock(mutex_);
    return static_cast<std::int64_t>(std::erase_if(rows_, [&](const Row& old) {
      return std::find(rows.begin(), rows.end(), old) != rows.end();
    }));
  }

  std::atomic<bool> hangs{false};
  std::atomic<bool> was_read{false};
  std::vector<Context> contexts;

 private:
  std::mutex mutex_;
  TableSchema schema_;
  std::vector<Row> rows_;
};

/// Two databases, the virtual tables that the tests ask, and app.kv.
class FakeCatalog : public Catalog {
 public:
  FakeCatalog();

  NodeIdentity identity() const override { return {3, "CockroachDB CCL v22.1.0-test (simulated)"}; }
  Table* find_table(std::string_view database, std::string_view schema,
                    std::string_view name) override {
    const std::lock_guard lock(mutex_);
    // Virtual tables are in every database.
    const std::string home(schema == "public" ? database : "");
    const auto found = tables_.find({home, std::string(schema), std::string(name)});
    return found == tables_.end() ? nullptr : found->second.get();
  }
  std::vector<std::string> list_tables(std::string_view database) const override {
    const std::lock_guard lock(mutex_);
    std::vector<std::string> names;
    for (const auto& [key, table] : tables_) {
      if (std::get<0>(key) == database && std::get<1>(key) == "public") {
        names.push_back(std::get<2>(key));
      }
    }
    return names;
  }
  bool has_database(std::string_view database) const override {
    return databases_.contains(std::string(database));
  }
  void create_database(const Context&, const std::string& name, bool if_not_exists) override {
    if (!databases_.insert(name).second && !if_not_exists) {
      throw failure("42P04", "database \"" + name + "\" already exists");
    }
  }
  void create_table(const Context&, const std::string& database, TableSchema schema,
                    bool if_not_exists) override {
    if (find_table(database, "public", schema.name) != nullptr) {
      if (if_not_exists) return;
      throw failure("42P07",
                    "relation \"" + database + ".public." + schema.name + "\" already exists");
    }
    add(database, std::move(schema), {});
  }
  std::optional<std::string> cluster_setting(const std::string& name) const override {
    const auto found = settings_.find(name);
    return found == settings_.end() ? std::nullopt : std::optional(found->second);
  }
  void set_cluster_setting(const Context&, const std::string& name,
                           const std::string& value) override {
    settings_[name] = value;
  }

  FakeTable& add(const std::string& database, TableSchema schema, std::vector<Row> rows) {
    const std::lock_guard lock(mutex_);
    const auto key = std::tuple(database, schema.schema, schema.name);
    auto& place = tables_[key];
    place = std::make_unique<FakeTable>(std::move(schema), std::move(rows));
    return *place;
  }
  FakeTable& table(const std::string& database, const std::string& schema,
                   const std::string& name) {
    return *tables_.at({database, schema, name});
  }

 private:
  mutable std::mutex mutex_;
  std::set<std::string> databases_{"system", "defaultdb", "app"};
  std::map<std::string, std::string> settings_{{"version", "21.2-62"},
                                               {"server.time_until_store_dead", "00:05:00"}};
  std::map<std::tuple<std::string, std::string, std::string>, std::unique_ptr<FakeTable>> tables_;
};

}  // namespace faultline::sim::sql
