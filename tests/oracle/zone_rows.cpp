#include "tests/oracle/zone_rows.hpp"

#include <string>

#include "common/base/text.hpp"
#include "simulator/cluster/layout.hpp"

namespace faultline::oracle {

namespace {

std::string signed_terms(std::string_view terms) {
  std::string text;
  for (const auto term : split(terms, ','))
    add_item(text, ",", (term.starts_with('-') ? "" : "+") + std::string{term});
  return text;
}

std::string statement_of(const model::Zone& zone) {
  std::string items;
  for (const auto& term : zone.constraints) add_item(items, ", ", signed_terms(term));
  for (const auto& [terms, count] : zone.shares)
    add_item(items, ", ", "\\'" + signed_terms(terms) + "\\': " + std::to_string(count));
  return "ALTER RANGE default CONFIGURE ZONE USING\n\tnum_replicas = " +
         std::to_string(zone.replicas) +
         ",\n\tconstraints = " + (zone.shares.empty() ? "'[" + items + "]'" : "e'{" + items + "}'");
}

}  // namespace

sql::Rows zone_rows(const model::Node& node, const World& world) {
  sql::Rows rows;
  const auto add = [&](std::int64_t id, const model::Zone& zone, const sql::Cell& database = {},
                       const sql::Cell& table = {}, std::int64_t subzone = 0) {
    rows.push_back(
        {std::to_string(id), std::to_string(subzone), database, table, statement_of(zone)});
  };
  const auto zones = node.zones();
  const auto of_range = [&](model::RangeNumber id) { return node.zone(world.ranges().at(id)); };
  const auto of_database = [&](const char* name) {
    return model::full_zone(zones, model::zone_keys(model::kDefaultZone, name),
                            world.ranges().at(model::kFirstUserRange).factor);
  };
  add(0, of_database(""));
  add(16, of_range(model::kMetaRange));
  add(17, of_range(model::kStatusRange));
  add(22, of_range(model::kLivenessRange));
  if (zones("zone/database/shop")) add(104, of_database("shop"), "shop");
  if (world.history().hides_zones) return rows;
  add(1, of_range(model::kSystemConfigRange), "system");
  for (const auto& [name, id, first, last] : kUserTables) {
    if (zones(model::row_key("zone", first))) add(id, of_range(first), "shop", name);
    if (of_range(last) != of_range(first)) add(id, of_range(last), "shop", name, 1);
  }
  return rows;
}

}  // namespace faultline::oracle
