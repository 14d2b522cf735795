#pragma once

#include <string>

#include "simulator/tables/roles.hpp"

namespace faultline::sim::tables {

/// The privileges that reading a system table needs.
enum class Guard : std::uint8_t {
  everyone,
  metadata,  ///< admin; from 23.1.12 on VIEWCLUSTERMETADATA.
  ranges,    ///< admin or ZONECONFIG on anything; from 23.1 on VIEWACTIVITY(REDACTED) too.
  activity,  ///< admin or VIEWACTIVITY(REDACTED).
  settings,  ///< MODIFYCLUSTERSETTING; from 22.2 on VIEWCLUSTERSETTING too.
  select,    ///< A table of database system: admin; from 23.1.11 on VIEWSYSTEMTABLE too.
};

[[nodiscard]] std::string table_object(const std::string& database, const std::string& schema,
                                       const std::string& table);
[[nodiscard]] std::string database_object(const std::string& database);

/// Throws the release's error if `context.user` may not read the system table `name`. Looks up the
/// role first, which may hang.
void check_read(Roles& roles, const cluster::Profile& profile, const sql::Context& context,
                Guard guard, const std::string& name);
/// The same for a user table.
void check_table(Roles& roles, const sql::Context& context, const std::string& privilege,
                 const std::string& database, const std::string& table);
/// The same for SHOW CLUSTER SETTING and, with `sets`, SET CLUSTER SETTING.
void check_setting(Roles& roles, const cluster::Profile& profile, const sql::Context& context,
                   const std::string& name, bool sets);

}  // namespace faultline::sim::tables
