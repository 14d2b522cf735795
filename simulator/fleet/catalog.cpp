// The tables of a node of a fleet. Those in KV hang when the system ranges are lost.
#include <functional>

#include <poll.h>

#include <nlohmann/json.hpp>

#include "simulator/cluster/engine.hpp"
#include "simulator/cluster/gauges.hpp"
#include "simulator/cluster/layout.hpp"
#include "simulator/fleet/fleet.hpp"
#include "simulator/sql/failure.hpp"
#include "simulator/tables/schemas.hpp"
#include "simulator/tables/settings.hpp"
#include "simulator/tables/virtual_table.hpp"
#include "simulator/tables/zones.hpp"

namespace faultline::sim::fleet {
namespace {

using nlohmann::json;
using sql::Context;
using sql::Row;
using sql::Value;
using tables::micros;
using tables::Rows;

/// The input of a reader.
struct View {
  const FleetPlan& plan;
  std::int64_t node;
  cluster::Time started;
  cluster::Time now;
};

using Reader = std::vector<Row> (*)(const View&);

sql::Failure read_only() { return sql::failure("0A000", "unimplemented: a fleet is read-only"); }

// The totals of all stores of a node.
StoreTotals node_totals(const FleetPlan& plan, std::int64_t node) {
  StoreTotals sum;
  for (std::int64_t at = 0; at < plan.options().stores_per_node; ++at) {
    const StoreTotals& each = plan.totals(node + at * plan.options().nodes);
    sum.replicas += each.replicas;
    sum.leaseholders += each.leaseholders;
  }
  return sum;
}

std::vector<Row> gossip_nodes(const View& view) {
  const FleetOptions& options = view.plan.options();
  std::vector<Row> rows;
  for (std::int64_t node = 1; node <= options.nodes; ++node) {
    const std::string sql = address_of(options, options.sql_port, node);
    const bool by_liveness = options.profile->is_live_by_liveness();
    const bool is_live = by_liveness
                             ? expiration(view.plan, node, view.started, view.now) > view.now
                             : !view.plan.dead(node);
    const StoreTotals totals = view.plan.dead(node) ? StoreTotals{} : node_totals(view.plan, node);
    const cluster::NodeDescriptor each{node,
                                       sql,
                                       sql,
                                       "",
                                       view.plan.locality(node),
                                       view.started,
                                       options.profile->tag_text(),
                                       options.profile->server_version};
    rows.push_back(tables::gossip_node_row(each, is_live, totals.replicas, totals.leaseholders));
  }
  return rows;
}

std::vector<Row> gossip_liveness(const View& view) {
  std::vector<Row> rows;
  for (std::int64_t node = 1; node <= view.plan.options().nodes; ++node) {
    const cluster::Time until = expiration(view.plan, node, view.started, view.now);
    rows.push_back({node, std::int64_t{1}, tables::expiration_text(until), false, false, "active",
                    micros(view.now)});
  }
  return rows;
}

std::vector<Row> kv_node_liveness(const View& view) {
  std::vector<Row> rows = gossip_liveness(view);
  for (Row& row : rows) row = {row[0], row[1], row[2], row[3], row[5]};
  return rows;
}

std::vector<Row> nothing(const View& /*view*/) { return {}; }

std::vector<Row> gossip_alerts(const View& view) {
  std::vector<Row> rows;
  for (std::int64_t store = 1; store <= view.plan.stores(); ++store) {
    const StoreTotals& totals = view.plan.totals(store);
    for (const auto& [name, count] : {std::pair("ranges.unavailable", totals.unavailable),
                                      {"ranges.underreplicated", totals.underreplicated}}) {
      if (count == 0) continue;
      rows.push_back(
          {view.plan.node_of(store), store, "metrics", name, static_cast<double>(count)});
    }
  }
  return rows;
}

std::vector<Row> node_metrics(const View& view) {
  std::vector<Row> rows;
  for (const cluster::MetricName& metric : cluster::metric_names(*view.plan.options().profile)) {
    const std::string name = metric.name;
    const bool histogram = metric.kind == cluster::MetricKind::histogram;
    const auto add = [&](std::int64_t store) {
      rows.push_back({store == 0 ? Value(sql::Null{}) : Value(store),
                      histogram ? name + "-count" : name,
                      metric_value(view.plan, view.node, store, name, view.now)});
    };
    if (!metric.per_store) add(0);
    for (std::int64_t at = 0; metric.per_store && at < view.plan.options().stores_per_node; ++at) {
      add(view.node + at * view.plan.options().nodes);
    }
  }
  return rows;
}

std::vector<Row> node_build_info(const View& view) {
  return tables::build_info_rows(*view.plan.options().profile, view.node, "fleet-of-the-simulator");
}

std::vector<Row> node_runtime_info(const View& view) {
  const FleetOptions& options = view.plan.options();
  std::vector<Row> rows;
  for (const auto& [component, scheme, port] :
       {std::tuple("DB", "postgresql", options.sql_port), {"UI", "http", options.http_port}}) {
    const std::string where = address_of(options, port, view.node);
    for (const auto& [field, value] : {std::pair("URL", std::string(scheme) + "://" + where),
                                       {"Scheme", std::string(scheme)},
                                       {"User", std::string()},
                                       {"Host", options.host},
                                       {"Port", std::to_string(port + view.node - 1)},
                                       {"URI", std::string("/")}}) {
      rows.push_back({view.node, component, field, value});
    }
  }
  return rows;
}

std::vector<Row> cluster_settings(const View& view) {
  std::vector<Row> rows;
  const cluster::Profile& profile = *view.plan.options().profile;
  for (const tables::Setting* setting : tables::settings(profile)) {
    rows.push_back(tables::setting_row(profile, *setting, setting->initial, false));
  }
  return rows;
}

std::vector<Row> kv_node_status(const View& view) {
  const FleetOptions& options = view.plan.options();
  std::vector<Row> rows;
  for (std::int64_t node = 1; node <= options.nodes; ++node) {
    // The last row of a dead node stays.
    const cluster::Time updated = view.plan.dead(node) ? view.started : view.now;
    json metrics;
    for (const char* name : cluster::connection_gauges(*options.profile))
      metrics[name] = metric_value(view.plan, node, 0, name, view.now);
    const json status = {{"address", address_of(options, options.sql_port, node)},
                         {"locality", view.plan.locality(node)},
                         {"server_version", options.profile->server_version},
                         {"go_version", options.profile->go_version},
                         {"build_tag", options.profile->tag_text()},
                         {"started_at", view.started},
                         {"updated_at", updated},
                         {"metrics", metrics}};
    rows.push_back(tables::node_status_row(node, status));
  }
  return rows;
}

std::vector<Row> kv_store_status(const View& view) {
  std::vector<Row> rows;
  const std::string quantiles = R"({"P10": 0, "P25": 0, "P50": 0, "P75": 0, "P90": 0, "PMax": 0})";
  for (std::int64_t store = 1; store <= view.plan.stores(); ++store) {
    const StoreTotals& totals = view.plan.totals(store);
    const json metrics = {{"ranges", totals.ranges},
                          {"ranges.unavailable", totals.unavailable},
                          {"ranges.underreplicated", totals.underreplicated},
                          {"replicas", totals.replicas},
                          {"replicas.leaseholders", totals.leaseholders}};
    rows.push_back({view.plan.node_of(store), store, "[]", std::int64_t{1'000'000'000'000},
                    std::int64_t{500'000'000'000}, std::int64_t{500'000'000'000}, std::int64_t{0},
                    totals.replicas, totals.leaseholders, 0.0, quantiles, quantiles, metrics.dump(),
                    R"({"encrypted": false, "simulated": true})"});
  }
  return rows;
}

Rows ranges(const View& view, const Context& context, bool with_leases) {
  const cluster::Profile& profile = *view.plan.options().profile;
  const auto locality = [&](std::int64_t store) {
    return view.plan.locality(view.plan.node_of(store));
  };
  std::vector<Row> rows;
  rows.reserve(static_cast<std::size_t>(view.plan.options().ranges));
  for (cluster::RangeNumber range = 1; range <= view.plan.options().ranges; ++range) {
    if (context.cancelled != nullptr && context.cancelled->load()) throw sql::query_canceled();
    Row row =
        tables::range_row(view.plan.descriptor(range), !profile.ranges_without_names(), locality);
    if (with_leases) {
      const std::int64_t holder = view.plan.leaseholder(view.plan.placement(range));
      row.emplace_back(sql::Null{});
      if (holder != 0) row.back() = holder;
      row.emplace_back(std::int64_t{0});
      if (profile.ranges_with_errors()) {
        row.emplace_back(sql::Null{});
        if (holder == 0) row.back() = std::string("replica unavailable");
      }
    }
    rows.push_back(std::move(row));
  }
  return rows;
}

Rows zones(const View& view) {
  const auto stored = [&](const std::string& key) {
    const bool is_default = key == cluster::row_key("zone", cluster::kDefaultZone);
    return is_default ? std::optional(cluster::Zone{view.plan.options().factor}) : std::nullopt;
  };
  return tables::zone_rows(stored, {{1, "system"}}, tables::root_role());
}

Rows enabled_roles(const View& /*view*/) { return {{std::string("root")}, {std::string("admin")}}; }

// Waits until the statement's deadline, or for ever without one.
[[noreturn]] void wait_in_vain(const Context& context) {
  while (true) {
    sql::check_patience(context);
    (void)::poll(nullptr, 0, 20);
  }
}

struct Kind {
  const char* name;
  Reader read;
  bool from_kv;
};

constexpr Kind kKinds[] = {{"gossip_nodes", gossip_nodes, false},
                           {"gossip_liveness", gossip_liveness, false},
                           {"gossip_network", nothing, false},
                           {"gossip_alerts", gossip_alerts, false},
                           {"node_metrics", node_metrics, false},
                           {"node_build_info", node_build_info, false},
                           {"node_runtime_info", node_runtime_info, false},
                           {"cluster_settings", cluster_settings, false},
                           {"kv_node_status", kv_node_status, true},
                           {"kv_store_status", kv_store_status, true},
                           {"kv_node_liveness", kv_node_liveness, true},
                           {"zones", zones, true},
                           {"table_privileges", nothing, true},
                           {"enabled_roles", enabled_roles, false},
                           {"rangelog", nothing, true},
                           {"eventlog", nothing, true}};

}  // namespace

FleetCatalog::FleetCatalog(const FleetPlan& plan, std::int64_t node, cluster::Time started)
    : plan_(plan), node_(node) {
  const cluster::Profile& profile = *plan.options().profile;
  const auto add = [&](const char* name, tables::VirtualTable::Reader reader) {
    tables_[name] = std::make_unique<tables::VirtualTable>(
        tables::system_schema(profile, name, !profile.ranges_without_names()), std::move(reader));
  };
  for (const Kind& kind : kKinds) {
    add(kind.name, [&plan, node, started, kind](const Context& context) -> Rows {
      if (kind.from_kv && plan.lost()) wait_in_vain(context);
      return kind.read({plan, node, started, cluster::wall_now()});
    });
  }
  for (const bool with_leases : {false, true}) {
    add(with_leases ? "ranges" : "ranges_no_leases",
        [&plan, node, started, with_leases](const Context& context) -> Rows {
          const bool per_range = plan.options().profile->ranges_with_errors();
          if (plan.lost() || (with_leases && !per_range && plan.options().dead > 0)) {
            wait_in_vain(context);
          }
          return ranges({plan, node, started, cluster::wall_now()}, context, with_leases);
        });
  }
}

// The dead nodes of a fleet have been dead for long, so their ranges' breakers have tripped.
std::int64_t FleetCatalog::lease_holder(const sql::Context& /*context*/, const std::string& key) {
  cluster::RangeNumber range = 1;
  for (auto last = plan_.options().ranges; range < last;) {
    const auto middle = (range + last + 1) / 2;
    if (plan_.descriptor(middle).start_key <= key) {
      range = middle;
    } else {
      last = middle - 1;
    }
  }
  const auto store = plan_.leaseholder(plan_.placement(range));
  if (store == 0 || plan_.lost()) throw sql::failure("58C00", "replica unavailable");
  return store;
}

sql::NodeIdentity FleetCatalog::identity() const {
  return tables::identity_of(*plan_.options().profile, node_);
}

sql::Table* FleetCatalog::find_table(std::string_view database, std::string_view schema,
                                     std::string_view name) {
  const auto found = tables_.find(name);
  if (found == tables_.end() || found->second->schema().schema != schema) return nullptr;
  return schema == "public" && database != "system" ? nullptr : found->second.get();
}

std::vector<std::string> FleetCatalog::list_tables(std::string_view database) const {
  std::vector<std::string> names;
  for (const auto& [name, table] : tables_) {
    if (database == "system" && table->schema().schema == "public") names.push_back(name);
  }
  return names;
}

bool FleetCatalog::has_database(std::string_view database) const {
  return database == "system" || database == "defaultdb" || database == "postgres" ||
         database == "fleet";
}

void FleetCatalog::create_database(const Context&, const std::string&, bool) { throw read_only(); }
void FleetCatalog::create_table(const Context&, const std::string&, sql::TableSchema, bool) {
  throw read_only();
}
std::optional<std::string> FleetCatalog::cluster_setting(const std::string& name) const {
  const tables::Setting* setting = tables::find_setting(*plan_.options().profile, name);
  return setting == nullptr ? std::nullopt : std::optional<std::string>(setting->initial);
}
void FleetCatalog::set_cluster_setting(const Context&, const std::string&, const std::string&) {
  throw read_only();
}

}  // namespace faultline::sim::fleet
