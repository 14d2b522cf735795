#include "exporter/sources/zones.hpp"

#include <algorithm>

#include "exporter/sql/cells.hpp"

namespace faultline::sources {

const std::string ZonesSource::kStatement =
    "SELECT zone_id, subzone_id, database_name, table_name, full_config_sql"
    " FROM crdb_internal.zones";
const std::string ZonesSource::kRolesStatement =
    "SELECT role_name FROM information_schema.enabled_roles WHERE role_name = 'admin'";
const std::string ZonesSource::kAttributesStatement =
    "SELECT node_id, attrs FROM crdb_internal.gossip_nodes";

Result<ZonesPart> parse_zones(const sql::Rows& rows) {
  std::map<ZoneConfig, ZonesPart::Config> distinct;
  auto read = read_rows<ZonesPart>(rows, "zones", [&](CellReader& cells, ZonesPart& part) {
    const auto id = cells.integer(0, "zone_id");
    const bool is_subzone = cells.integer(1, "subzone_id") != 0;
    const auto database = cells.maybe_text(2);
    const auto text = cells.maybe_text(4);
    const auto parsed = parse_zone_config(text.value_or(""));
    // The text has the names of partitions, so the error does not quote it.
    if (text && !parsed) cells.fail("full_config_sql", "of an unknown form", "CONFIGURE ZONE");
    if (!parsed) return;  // The object has been dropped.
    auto& config = distinct[*parsed];
    if (!config) config = std::make_shared<const ZoneConfig>(*parsed);
    if (is_subzone) {
      if (!std::ranges::contains(part.subzones[id], config)) part.subzones[id].push_back(config);
    } else if (!database) {
      part.named[id] = config;
    } else {
      (cells.maybe_text(3) ? part.tables[id] : part.databases[*database]) = config;
    }
  });
  if (!read || read->named.contains(kDefaultZone)) return read;
  return Error{ErrorCode::upstream, "the zone configurations lack RANGE default"};
}

Result<ZonesPart> ZonesSource::read(Deadline deadline) {
  pause_ = milliseconds{0};
  const auto roles = session_.query(kRolesStatement, deadline);
  if (!roles) return roles.error();
  const auto began = clock_.steady();
  const auto rows = session_.query(kStatement, deadline, deadline, kSlowRead);
  auto part = rows ? parse_zones(*rows) : rows.error();
  if (!part) return part;
  const auto took = std::chrono::ceil<milliseconds>(clock_.steady() - began);
  const auto nodes = session_.query_here(kAttributesStatement, deadline + took);
  if (!nodes) return nodes.error();
  for (const auto& row : *nodes) {
    CellReader cells{row, "gossip_nodes"};
    const NodeId node{cells.integer(0, "node_id")};
    part.value().node_attributes[node] = parse_attributes(cells.maybe_text(1).value_or(""));
    if (cells.error()) return *cells.error();
  }
  part.value().is_complete = !roles->empty();
  // One slow read may only have waited for a lease.
  pause_ = std::max(kReadEvery, kRestPerRead * std::min(took, took_));
  part.value().serves_for = took + (kRestPerRead * std::min(took, took_));
  took_ = took;
  return part;
}

}  // namespace faultline::sources
