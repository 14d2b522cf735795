// Zone configurations in SQL. Formats and messages follow the server's show_zone_config.go,
// set_zone_config.go and zonepb/zone.go.
#include "simulator/tables/zones.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include "common/base/text.hpp"
#include "simulator/cluster/layout.hpp"
#include "simulator/cluster/spans.hpp"
#include "simulator/sql/failure.hpp"
#include "simulator/tables/constraints.hpp"
#include "simulator/tables/user_table.hpp"

namespace faultline::sim::tables {
namespace {

using cluster::Zone;

std::vector<ZoneOwner> named_ranges() {
  return {{0, "", "", cluster::kDefaultZone, "default"},
          {16, "", "", cluster::kMetaRange, "meta"},
          {17, "", "", cluster::kStatusRange, "system"},
          {18, "", "", cluster::kTimeSeriesRange, "timeseries"},
          {22, "", "", cluster::kLivenessRange, "liveness"}};
}

std::string sql_name(const std::string& name) {
  const bool is_plain =
      name.find_first_not_of("abcdefghijklmnopqrstuvwxyz_0123456789") == std::string::npos &&
      name.find_first_of("0123456789") != 0;
  if (is_plain) return name;
  std::string quoted = "\"";
  for (const char letter : name) quoted.append(letter == '"' ? 2 : 1, letter);
  return quoted + '"';
}

std::string target_of(const ZoneOwner& owner) {
  if (!owner.range_name.empty()) return "RANGE " + owner.range_name;
  if (owner.table.empty()) return "DATABASE " + sql_name(owner.database);
  return "TABLE " + sql_name(owner.database) + ".public." + sql_name(owner.table);
}

/// `is_full`: with the fields that the simulator does not let anybody change.
std::string config_sql(const ZoneOwner& owner, const Zone& zone, bool is_full) {
  std::string fields;
  const auto add = [&](const std::string& field) { add_item(fields, ",\n", "\t" + field); };
  if (is_full) add("range_min_bytes = 134217728,\n\trange_max_bytes = 536870912");
  if (zone.gc_seconds > 0) add("gc.ttlseconds = " + std::to_string(zone.gc_seconds));
  if (zone.replicas > 0) add("num_replicas = " + std::to_string(zone.replicas));
  if (zone.sets_constraints()) add("constraints = " + constraints_sql(zone));
  if (is_full) add("lease_preferences = '[]'");
  return "ALTER " + target_of(owner) + " CONFIGURE ZONE USING\n" + fields;
}

std::optional<Zone> own_zone(const cluster::ZoneLookup& stored, const ZoneOwner& owner) {
  if (!owner.table.empty() && owner.range == 0) return std::nullopt;
  return cluster::own_zone(stored, owner.keys().front());
}

// System privileges do not count. Everybody may connect to every database except system.
bool has_any_privilege(const Role& role, const ZoneOwner& owner) {
  if (role.admin) return true;
  if (owner.table.empty()) return owner.database != "system";
  const auto granted = role.granted.find(table_object(owner.database, "public", owner.table));
  return granted != role.granted.end() && !granted->second.empty();
}

Value or_null(const std::string& name) { return name.empty() ? Value{sql::Null{}} : Value{name}; }

sql::Failure invalid(const std::string& why) {
  return failure("23514", "could not validate zone config: " + why);
}

std::int64_t positive(const std::string& name, const std::string& value) {
  const auto number = parse_integer<std::int32_t>(value);
  if (!number) throw failure("22023", name + " must be a whole number");
  if (*number > 0) return *number;
  throw invalid(name == "num_replicas" ? "at least one replica is required"
                                       : "GC.TTLSeconds " + value + " less than minimum allowed 1");
}

void validate(const Zone& zone) {
  if (zone.replicas == 2) {
    throw invalid("at least 3 replicas are required for multi-replica configurations");
  }
  std::int64_t constrained = 0;
  for (const auto& [terms, count] : zone.shares) constrained += count;
  if (constrained > 0 && zone.replicas == 0) {
    throw invalid("when per-replica constraints are set, num_replicas must be set as well");
  }
  if (constrained > zone.replicas) {
    throw invalid("the number of replicas specified in constraints (" +
                  std::to_string(constrained) +
                  ") cannot be greater than the number of replicas configured for the zone (" +
                  std::to_string(zone.replicas) + ")");
  }
}

}  // namespace

std::vector<std::string> ZoneOwner::keys() const { return cluster::zone_keys(range, database); }

Rows zone_rows(const cluster::ZoneLookup& stored, std::vector<ZoneOwner> objects,
               const Role& role) {
  std::ranges::copy(named_ranges(), std::back_inserter(objects));
  std::ranges::sort(objects, {}, &ZoneOwner::id);
  Rows rows;
  for (const ZoneOwner& owner : objects) {
    const auto own = own_zone(stored, owner);
    if (!own || !has_any_privilege(role, owner)) continue;
    const bool is_initial = cluster::initial_zone(owner.keys().front()).has_value();
    rows.push_back({owner.id, std::int64_t{0}, target_of(owner), or_null(owner.range_name),
                    or_null(owner.database), or_null(owner.table.empty() ? "" : "public"),
                    or_null(owner.table), sql::Null{}, sql::Null{},
                    config_sql(owner, *own, is_initial),
                    config_sql(owner, cluster::full_zone(stored, owner.keys()), true)});
  }
  return rows;
}

Rows table_privilege_rows(const std::vector<ZoneOwner>& objects, const std::vector<Role>& users) {
  Rows rows;
  for (const ZoneOwner& owner : objects) {
    if (owner.table.empty()) continue;
    const auto add = [&](const std::string& grantee, const std::string& privilege) {
      rows.push_back({grantee, owner.database, std::string("public"), owner.table, privilege});
    };
    add("admin", "ALL");
    add("root", "ALL");
    for (const Role& user : users) {
      const auto granted = user.granted.find(table_object(owner.database, "public", owner.table));
      if (granted == user.granted.end()) continue;
      for (const std::string& privilege : granted->second) add(user.name, privilege);
    }
  }
  return rows;
}

ZoneCatalog::ZoneCatalog(cluster::Engine& engine, const Context& context) {
  for (const auto& [key, id] : read_range(engine, context, cluster::kNamespaceRange, "database/")) {
    objects_.push_back({parse_integer(id).value_or(0), key.substr(key.find('/') + 1)});
  }
  const auto tables = read_range(engine, context, cluster::kSystemConfigRange, "table/");
  const auto zones = read_range(engine, context, cluster::kSystemConfigRange, "zone/");
  zones_.insert(zones.begin(), zones.end());
  for (const auto& [key, text] : tables) {
    const auto table = decode_table(text);
    if (!table) continue;
    const auto range = engine.with([&](cluster::Node& node) {
      return range_beginning_at(node.gossip(), cluster::table_key(table->id), node.now());
    });
    objects_.push_back({table->id, table->database, table->schema.name, range});
  }
  std::ranges::sort(objects_, {}, &ZoneOwner::id);
}

cluster::ZoneLookup ZoneCatalog::stored() const {
  return [this](const std::string& key) {
    const auto row = zones_.find(key);
    return row == zones_.end() ? std::nullopt : cluster::decode_zone(row->second);
  };
}

ZoneOwner ZoneCatalog::find(const sql::ZoneName& name) const {
  const std::string table = name.table.empty() ? "" : name.table.back();
  for (const ZoneOwner& each : name.range.empty() ? objects_ : named_ranges()) {
    if (each.range_name == name.range && each.database == name.database && each.table == table) {
      return each;
    }
  }
  if (!name.range.empty()) throw failure("22023", '"' + name.range + "\" is not a built-in zone");
  if (table.empty()) throw sql::undefined_database(name.database);
  throw sql::unsupported("the zone configuration of a system table");
}

// The target is the nearest owner that has a zone configuration.
Row ZoneCatalog::show(const ZoneOwner& owner, const Role& role) const {
  if (!has_any_privilege(role, owner)) {
    throw failure("42501", "user " + role.name + " has no privileges on " +
                               (owner.table.empty() ? "database " + owner.database
                                                    : "relation " + owner.table));
  }
  ZoneOwner nearest = owner;
  if (!owner.table.empty() && !own_zone(stored(), owner)) nearest = {.database = owner.database};
  if (!own_zone(stored(), nearest)) nearest = named_ranges().front();
  return {target_of(nearest),
          config_sql(nearest, cluster::full_zone(stored(), owner.keys()), true)};
}

Zone ZoneCatalog::changed(const ZoneOwner& owner, const sql::ZoneChange& change) const {
  const bool is_default = owner.range_name == "default";
  if (change.settings.empty()) {
    if (is_default) throw failure("23514", "cannot remove default zone");
    return {.is_discarded = true};
  }
  auto above = owner.keys();
  if (owner.table.empty() || owner.range != 0) above.erase(above.begin());
  const Zone parent = cluster::full_zone(stored(), above);
  Zone zone = own_zone(stored(), owner).value_or(Zone{});
  for (const auto& [name, value] : change.settings) {
    if (!value && is_default) throw invalid("the default zone has no parent to copy from");
    if (name == "num_replicas") {
      zone.replicas = value ? positive(name, *value) : parent.replicas;
    } else if (name == "gc.ttlseconds") {
      zone.gc_seconds = value ? positive(name, *value) : parent.gc_seconds;
    } else if (name == "constraints") {
      zone.take_constraints(value ? parse_constraints(*value) : parent);
    } else {
      throw sql::unsupported("CONFIGURE ZONE USING " + name);
    }
  }
  validate(zone);
  return zone;
}

void add_zone_tables(const TableMaker& maker) {
  cluster::Engine& engine = maker.engine;
  Roles& roles = maker.roles;
  maker.add(Guard::everyone, system_schema(maker.profile, "zones"),
            [&engine, &roles](const Context& context) {
              const ZoneCatalog zones(engine, context);
              return zone_rows(zones.stored(), zones.objects(), roles.of(context));
            });
  // CONNECT on a database shows the grants of all its tables. The database "" stands for all.
  maker.add(
      Guard::everyone, system_schema(maker.profile, "table_privileges"),
      [&engine](const Context& context) {
        auto objects = ZoneCatalog(engine, context).objects();
        std::erase_if(objects, [&](const ZoneOwner& each) {
          return !context.database.empty() && each.database != context.database;
        });
        std::vector<Role> users;
        for (const auto& row : read_range(engine, context, cluster::kSystemConfigRange, "user/")) {
          if (auto user = decode_role(row.second)) users.push_back(*std::move(user));
        }
        return table_privilege_rows(objects, users);
      });
  maker.add(Guard::everyone, system_schema(maker.profile, "enabled_roles"),
            [&roles](const Context& context) {
              Rows rows{Row{context.user}};
              if (roles.of(context).admin) rows.push_back({std::string("admin")});
              return rows;
            });
}

}  // namespace faultline::sim::tables
