// The HTTP pages of a fleet's nodes, and their metrics.
#include "simulator/fleet/fleet.hpp"

#include "simulator/cluster/engine.hpp"
#include "simulator/cluster/gauges.hpp"
#include "simulator/cluster/layout.hpp"

namespace faultline::sim::fleet {
namespace {

std::string live_vars(const FleetPlan& plan, std::int64_t node, cluster::Time now) {
  const FleetOptions& options = plan.options();
  const std::string sql = address_of(options, options.sql_port, node);
  return http::live_families(plan.vars_owner(node),
                             {sql, address_of(options, options.http_port, node), sql,
                              [&](const cluster::MetricName& metric, cluster::StoreNumber store) {
                                return metric_value(plan, node, store, metric.name, now);
                              }});
}

double connection_value(const FleetPlan& plan, const std::string& name) {
  const auto peers = static_cast<double>(plan.options().nodes - plan.options().dead - 1);
  const auto dead = static_cast<double>(plan.options().dead);
  // As a simulated node has them (cluster/report.cpp).
  if (name == "rpc.heartbeats.nominal") return 1 + 2 * peers;
  if (name == "rpc.heartbeats.initializing") return 2 * dead;
  if (name == "rpc.connection.healthy") return 3 + 3 * peers + (peers > 0 ? 1 : 0);
  if (name == "rpc.connection.unhealthy") return 3 * dead;
  return 0;
}

double store_value(const FleetPlan& plan, std::int64_t store, const std::string& name) {
  const StoreTotals& totals = plan.totals(store);
  const auto value = [](std::int64_t count) { return static_cast<double>(count); };
  const bool leader = plan.options().profile->leader_leases();
  if (name == "replicas" || name == "replicas.quiescent") return value(totals.replicas);
  if (name == "ranges") return value(totals.ranges);
  if (name == "ranges.unavailable") return value(totals.unavailable);
  if (name == "ranges.underreplicated") return value(totals.underreplicated);
  if (name == "replicas.leaseholders" || name == "replicas.leaders") {
    return value(totals.leaseholders);
  }
  if (name == (leader ? "leases.leader" : "leases.epoch")) return value(totals.leaseholders);
  if (name == "leases.liveness") {
    return plan.leaseholder(plan.placement(cluster::kLivenessRange)) == store ? 1 : 0;
  }
  if (name == "capacity") return 1e12;
  if (name == "capacity.available") return 5e11;
  return 0;
}

}  // namespace

double metric_value(const FleetPlan& plan, std::int64_t node, std::int64_t store,
                    const std::string& name, cluster::Time now) {
  if (store != 0) return store_value(plan, store, name);
  if (name == "node-id") return static_cast<double>(node);
  if (name == "liveness.livenodes") return static_cast<double>(plan.live_nodes());
  if (name == "sys.uptime") return static_cast<double>(now / cluster::kSecond % 1'000'000);
  return connection_value(plan, name);
}

cluster::Time expiration(const FleetPlan& plan, std::int64_t node, cluster::Time started,
                         cluster::Time now) {
  if (plan.lost() || plan.dead(node)) return started;
  const cluster::Timing timing(1.0, *plan.options().profile);
  const cluster::Time interval = timing.heartbeat_interval();
  const cluster::Time phase = node * 37 * cluster::kMillisecond % interval;
  return now - (now + phase) % interval + timing.liveness_ttl();
}

http::Page page(const FleetPlan& plan, std::int64_t node, std::string_view target) {
  const std::string_view path = target.substr(0, target.find('?'));
  if (path == "/health" || path == "/_admin/v1/health") {
    const bool ready = target.find("ready=") != std::string_view::npos;
    if (ready && plan.lost()) return http::unavailable("node is not healthy");
    return http::healthy();
  }
  if (path == "/_status/vars") {
    return {200, http::kVarsType, live_vars(plan, node, cluster::wall_now()), plan.fixed_vars()};
  }
  return http::not_found();
}

}  // namespace faultline::sim::fleet
