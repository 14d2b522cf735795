#pragma once

#include <map>
#include <memory>
#include <string>

#include "simulator/fleet/plan.hpp"
#include "simulator/http/pages.hpp"
#include "simulator/sql/catalog.hpp"

namespace faultline::sim::fleet {

/// The value of a node's metric; `store` 0 for metrics that are not per store.
[[nodiscard]] double metric_value(const FleetPlan& plan, std::int64_t node, std::int64_t store,
                                  const std::string& name, cluster::Time now);
/// When that node's liveness record expires. Live nodes renew it. Dead nodes, and all nodes if the
/// liveness range is lost, do not.
[[nodiscard]] cluster::Time expiration(const FleetPlan& plan, std::int64_t node,
                                       cluster::Time started, cluster::Time now);

/// The response of node `node` to GET `target`.
[[nodiscard]] http::Page page(const FleetPlan& plan, std::int64_t node, std::string_view target);

/// The system tables of one node of the fleet, read-only. Any thread.
class FleetCatalog final : public sql::Catalog {
 public:
  /// `plan` outlives this.
  FleetCatalog(const FleetPlan& plan, std::int64_t node, cluster::Time started);

  sql::NodeIdentity identity() const override;
  sql::Table* find_table(std::string_view database, std::string_view schema,
                         std::string_view name) override;
  std::vector<std::string> list_tables(std::string_view database) const override;
  bool has_database(std::string_view database) const override;
  void create_database(const sql::Context& context, const std::string& name,
                       bool if_not_exists) override;
  void create_table(const sql::Context& context, const std::string& database,
                    sql::TableSchema schema, bool if_not_exists) override;
  std::optional<std::string> cluster_setting(const std::string& name) const override;
  void set_cluster_setting(const sql::Context& context, const std::string& name,
                           const std::string& value) override;
  std::int64_t lease_holder(const sql::Context& context, const std::string& key) override;

 private:
  const FleetPlan& plan_;
  std::int64_t node_;
  std::map<std::string, std::unique_ptr<sql::Table>, std::less<>> tables_;
};

}  // namespace faultline::sim::fleet
