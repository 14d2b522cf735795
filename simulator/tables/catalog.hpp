#pragma once

#include <map>
#include <memory>
#include <mutex>

#include "simulator/tables/user_table.hpp"
#include "simulator/tables/zones.hpp"

namespace faultline::sim::tables {

/// All databases and tables, as this node knows them from gossip. So finding a table never
/// hangs, but reading it may. Any thread.
class ClusterCatalog final : public sql::Catalog {
 public:
  /// `engine` outlives this.
  explicit ClusterCatalog(cluster::Engine& engine);
  ClusterCatalog(const ClusterCatalog&) = delete;
  ClusterCatalog& operator=(const ClusterCatalog&) = delete;

  sql::NodeIdentity identity() const override;
  sql::Table* find_table(std::string_view database, std::string_view schema,
                         std::string_view name) override;
  std::vector<std::string> list_tables(std::string_view database) const override;
  bool has_database(std::string_view database) const override;
  void create_database(const Context& context, const std::string& name,
                       bool if_not_exists) override;
  void create_table(const Context& context, const std::string& database, TableSchema schema,
                    bool if_not_exists) override;
  std::optional<std::string> cluster_setting(const std::string& name) const override;
  void set_cluster_setting(const Context& context, const std::string& name,
                           const std::string& value) override;
  void check_setting(const Context& context, const std::string& name) override;
  std::optional<sql::Account> find_account(const Context& context,
                                           const std::string& user) override;
  void configure_zone(const Context& context, const sql::ZoneChange& change) override;
  Rows show_zones(const Context& context, const std::optional<sql::ZoneName>& zone) override;
  void split_table(const Context& context, const std::string& database, const std::string& table,
                   const std::vector<Row>& keys) override;
  void scatter_table(const Context& context, const std::string& database, const std::string& table,
                     const std::vector<Row>& span) override;
  std::int64_t lease_holder(const Context& context, const std::string& key) override;
  void change_roles(const Context& context, const sql::RoleChange& change) override;

 private:
  [[nodiscard]] sql::Table* show_ranges(std::string_view name);
  void own(const Context& context, const std::string& database, const std::string& table);
  void check_create(const Context& context, const std::string& database);
  [[nodiscard]] UserTable* user_table(std::string_view database, std::string_view name) const;
  /// Returns whether a new table lies in the range of the table before it.
  [[nodiscard]] bool joins_last_range(const TableRecord& record) const;
  /// Splits the owner's tables off others, and returns the ranges that store its zone.
  std::vector<cluster::RangeNumber> detach(const Context& context, const ZoneOwner& owner);

  cluster::Engine& engine_;
  const cluster::Profile& profile_;
  mutable Roles roles_;
  TableList virtual_;
  mutable std::mutex mutex_;  ///< Guards the maps; entries are never removed.
  mutable std::map<std::int64_t, std::unique_ptr<UserTable>> user_;
  /// By options, and by whether the table has the old columns.
  std::map<std::pair<std::string, bool>, std::unique_ptr<sql::Table>> show_ranges_;
};

}  // namespace faultline::sim::tables
