#include "simulator/cluster/layout.hpp"
#include "simulator/cluster/zone.hpp"
#include "simulator/tables/access.hpp"
#include "simulator/tables/catalog.hpp"

namespace faultline::sim::tables {
namespace {

std::optional<cluster::RangeNumber> named_range(const std::string& name) {
  if (name == "default") return cluster::kDefaultZone;
  if (name == "meta") return cluster::kMetaRange;
  if (name == "liveness") return cluster::kLivenessRange;
  if (name == "timeseries") return cluster::kTimeSeriesRange;
  return std::nullopt;
}

/// `tiers`: each as "zone=a", or with a count, as "region=eu:2".
void constrain(cluster::Zone& zone, const std::vector<std::string>& tiers) {
  zone.constraints.clear();
  zone.shares.clear();
  for (const auto& tier : tiers) {
    if (const auto colon = tier.find(':'); colon != std::string::npos) {
      zone.shares[tier.substr(0, colon)] = std::stoi(tier.substr(colon + 1));
    } else {
      zone.constraints.push_back(tier);
    }
  }
}

}  // namespace

std::optional<SqlError> ClusterCatalog::refuse_alter_system_ranges(const Context& context) {
  if (context.user == "root") return std::nullopt;
  auto asking = roles_.of(context);
  if (auto* error = std::get_if<SqlError>(&asking)) return *error;
  if (std::get<Role>(asking).admin) return std::nullopt;
  return SqlError{"42501", "only users with the admin role are allowed to alter system ranges"};
}

// Stored and gossiped like settings. Each leaseholder then moves the replicas.
SqlResult<std::monostate> ClusterCatalog::configure_zone(const Context& context,
                                                         const sql::ZoneChange& change) {
  std::vector<cluster::RangeNumber> ranges;
  if (!change.range.empty()) {
    if (auto error = refuse_alter_system_ranges(context)) return *error;
    const auto range = named_range(change.range);
    if (!range) {
      return SqlError{"0A000",
                      "the simulated server supports the zones default, meta, liveness and "
                      "timeseries, not \"" +
                          change.range + "\""};
    }
    ranges = {*range};
  } else {
    if (auto error =
            refuse_table(roles_, context, "ZONECONFIG", change.table[0], change.table[2])) {
      return *error;
    }
    const UserTable* table = user_table(change.table[0], change.table[2]);
    if (table == nullptr)
      return SqlError{"42P01", "relation \"" + change.table[2] + "\" does not exist"};
    if (table->record().shares_range) {
      return SqlError{"0A000", "the simulated server gives no zone to a table in a shared range"};
    }
    ranges = table->record().ranges();
  }
  cluster::Zone zone = engine_.with([&](cluster::Node& node) { return node.zone(ranges.front()); });
  if (change.replicas) zone.replicas = *change.replicas;
  if (change.constraints) constrain(zone, *change.constraints);
  std::vector<cluster::ConditionalPut> puts;
  for (const cluster::RangeNumber range : ranges) {
    puts.push_back({cluster::row_key("zone", range), cluster::encode_zone(zone), "*"});
  }
  bool conflict = false;
  if (auto error = write(context, cluster::kSystemConfigRange, puts, conflict)) return *error;
  engine_.with([&](cluster::Node& node) {
    for (const auto& put : puts) node.hear(put.key, put.value);
  });
  return std::monostate{};
}

}  // namespace faultline::sim::tables
