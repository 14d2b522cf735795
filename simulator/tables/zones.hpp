#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "simulator/cluster/zone.hpp"
#include "simulator/tables/virtual_table.hpp"

namespace faultline::sim::tables {

/// Something that can have a zone configuration: a named range, a database or a table.
struct ZoneOwner {
  std::int64_t id = 0;  ///< Its zone_id.
  std::string database = {};
  std::string table = {};
  /// The named range, or the range that begins with the table; 0 if the table has no such range.
  cluster::RangeNumber range = 0;
  std::string range_name = {};

  /// Returns the keys of its zone configuration and of those that it inherits from, in that order.
  [[nodiscard]] std::vector<std::string> keys() const;
};

/// Returns the rows of crdb_internal.zones that `role` sees, for the named ranges and `objects`.
[[nodiscard]] Rows zone_rows(const cluster::ZoneLookup& stored, std::vector<ZoneOwner> objects,
                             const Role& role);
/// Returns the rows of information_schema.table_privileges for the tables among `objects`.
[[nodiscard]] Rows table_privilege_rows(const std::vector<ZoneOwner>& objects,
                                        const std::vector<Role>& users);

/// The zone configurations, databases and tables, as read for one statement.
class ZoneCatalog {
 public:
  /// Hangs while the ranges that store them have no quorum.
  ZoneCatalog(cluster::Engine& engine, const Context& context);

  [[nodiscard]] const std::vector<ZoneOwner>& objects() const { return objects_; }
  [[nodiscard]] cluster::ZoneLookup stored() const;
  /// Throws if there is no such range, database or table.
  [[nodiscard]] ZoneOwner find(const sql::ZoneName& name) const;
  /// Returns the row of SHOW ZONE CONFIGURATION, or throws if `role` may not see it.
  [[nodiscard]] Row show(const ZoneOwner& owner, const Role& role) const;
  /// Returns what `owner` stores after the change, or throws if the server would refuse it.
  [[nodiscard]] cluster::Zone changed(const ZoneOwner& owner, const sql::ZoneChange& change) const;

 private:
  cluster::Rows zones_;
  std::vector<ZoneOwner> objects_;
};

void add_zone_tables(const TableMaker& maker);

}  // namespace faultline::sim::tables
