#include "simulator/tables/catalog.hpp"

#include <algorithm>
#include <map>

#include "simulator/cluster/layout.hpp"
#include "simulator/cluster/report.hpp"
#include "simulator/cluster/zone.hpp"
#include "simulator/sql/datum.hpp"
#include "simulator/sql/failure.hpp"
#include "simulator/tables/access.hpp"
#include "simulator/tables/settings.hpp"
#include "simulator/tables/splits.hpp"
#include "simulator/tables/zones.hpp"

namespace faultline::sim::tables {
namespace {

using cluster::Engine;
using cluster::Node;

constexpr double kSuspectSecondsMin = 10;

Rows show_databases(Engine& engine, const Context& context) {
  std::vector<Row> rows;
  for (const auto& [key, id] : read_range(engine, context, cluster::kNamespaceRange, "database/")) {
    const std::string name = key.substr(key.find('/') + 1);
    rows.push_back({name, std::string(name == "system" ? "node" : "root"), sql::Null{},
                    sql::TextArray{}, sql::Null{}});
  }
  return rows;
}

using cluster::RangeNumber;

/// /Table/106/1/"a"/2, as the server shows it.
std::string pretty(std::int64_t table, const std::vector<Value>& from) {
  std::string text = "/Table/" + std::to_string(table);
  if (!from.empty()) text += "/1";
  for (const Value& value : from) {
    const auto* number = std::get_if<std::int64_t>(&value);
    const auto* word = std::get_if<std::string>(&value);
    text += "/" + (number != nullptr ? std::to_string(*number)
                                     : "\"" + (word != nullptr ? *word : "") + "\"");
  }
  return text;
}

/// Returns a range that begins at those values of the table's key, or at the table if there are
/// none.
cluster::Descriptor range_from(const TableRecord& record, const std::vector<Value>& from) {
  cluster::Descriptor range;
  range.start_key = from.empty() ? cluster::table_key(record.id) : record.key_prefix(from);
  range.start_pretty = pretty(record.id, from);
  range.table_id = record.id;
  range.database = record.database;
  range.schema = record.schema.schema;
  range.table = record.schema.name;
  range.generation = 1;
  return range;
}

/// Returns all tables of users in the order of their keys.
std::vector<TableRecord> all_tables(Engine& engine) {
  auto tables = engine.with(
      [](Node& node) { return node.gossip().list("table/", cluster::wall_now(), decode_table); });
  std::ranges::sort(tables, {}, &TableRecord::id);
  return tables;
}

}  // namespace

ClusterCatalog::ClusterCatalog(Engine& engine)
    : engine_(engine),
      profile_(*engine.with([](Node& node) { return &node.profile(); })),
      roles_(engine) {
  const TableMaker maker{engine_, roles_, profile_, virtual_};
  add_gossip_tables(maker);
  add_local_tables(maker);
  add_kv_tables(maker);
  add_range_tables(maker);
  add_zone_tables(maker);
  virtual_.push_back(std::make_unique<VirtualTable>(
      make_schema("", "show_databases", 0,
                  "database_name text, owner name, primary_region text?, regions text[], "
                  "survival_goal text?"),
      [&engine](const Context& context) { return show_databases(engine, context); }));
}

sql::NodeIdentity identity_of(const cluster::Profile& profile, cluster::NodeNumber node) {
  sql::NodeIdentity identity{node, profile.version_text()};
  if (profile.has_unsafe_internals()) identity.unsafe_internals = !profile.unsafe_internals_off();
  return identity;
}

sql::NodeIdentity ClusterCatalog::identity() const {
  return identity_of(profile_, engine_.with([](Node& node) { return node.self(); }));
}

sql::Table* ClusterCatalog::find_table(std::string_view database, std::string_view schema,
                                       std::string_view name) {
  if (schema == "show_ranges") return show_ranges(name);
  if (schema == "show_databases") schema = "", name = "show_databases";
  for (const auto& table : virtual_) {
    const TableSchema& known = table->schema();
    const bool here = known.schema != "public" || database == "system";
    if (here && known.schema == schema && known.name == name) return table.get();
  }
  return schema == "public" ? user_table(database, name) : nullptr;
}

// "db.table?details?keys", or "?details" for the whole cluster.
sql::Table* ClusterCatalog::show_ranges(std::string_view name) {
  ShowRanges asked;
  asked.details = name.find("?details") != std::string_view::npos;
  asked.keys = name.find("?keys") != std::string_view::npos;
  asked.tables = name.find("?tables") != std::string_view::npos;
  asked.table = std::string(name.substr(0, name.find('?')));
  if (!asked.table.empty()) {
    const auto dot = asked.table.find('.');
    const UserTable* table = user_table(asked.table.substr(0, dot), asked.table.substr(dot + 1));
    if (dot == std::string::npos || table == nullptr) return nullptr;
    asked.table_id = table->record().id;
  }
  const bool old = has_old_ranges(engine_, profile_);
  const std::lock_guard lock(mutex_);
  auto& shown = show_ranges_[{std::string(name), old}];
  if (shown == nullptr) {
    shown = make_show_ranges(TableMaker{engine_, roles_, profile_, virtual_}, asked);
  }
  return shown.get();
}

UserTable* ClusterCatalog::user_table(std::string_view database, std::string_view name) const {
  {
    // Tables are neither dropped nor renamed.
    const std::lock_guard lock(mutex_);
    for (const auto& [id, table] : user_) {
      if (table->is_named(database, name)) return table.get();
    }
  }
  const auto infos =
      engine_.with([](Node& node) { return node.gossip().list("table/", cluster::wall_now()); });
  const std::lock_guard lock(mutex_);
  for (const cluster::Info& info : infos) {
    const auto record = decode_table(info.value);
    if (!record || record->database != database || record->schema.name != name) continue;
    auto& known = user_[record->id];
    if (known == nullptr) known = std::make_unique<UserTable>(engine_, roles_, *record);
    return known.get();
  }
  return nullptr;
}

std::vector<std::string> ClusterCatalog::list_tables(std::string_view database) const {
  std::vector<std::string> names;
  for (const auto& table : virtual_) {
    const TableSchema& known = table->schema();
    if (known.schema == "public" && database == "system") names.push_back(known.name);
  }
  const auto infos =
      engine_.with([](Node& node) { return node.gossip().list("table/", cluster::wall_now()); });
  for (const cluster::Info& info : infos) {
    const auto record = decode_table(info.value);
    if (record && record->database == database) names.push_back(record->schema.name);
  }
  return names;
}

std::int64_t ClusterCatalog::lease_holder(const Context& context, const std::string& key) {
  if (cluster::table_of_key(key) < cluster::kFirstDescriptorId) {
    throw failure("0A000", "the simulated server finds only the keys of users' tables");
  }
  while (true) {
    const auto reply =
        ask_span(engine_, context, span_at(engine_, key), {.op = cluster::KvOp::lease_info});
    if (reply) return reply->store;
  }
}

bool ClusterCatalog::has_database(std::string_view database) const {
  if (database == "system" || database == "defaultdb" || database == "postgres") return true;
  return engine_.with([&](Node& node) {
    return node.gossip()
        .value("database/" + std::string(database), cluster::wall_now())
        .has_value();
  });
}

void ClusterCatalog::create_database(const Context& context, const std::string& name,
                                     bool if_not_exists) {
  const sql::Failure exists = failure("42P04", "database \"" + name + "\" already exists",
                                      "errors.go", 200, "NewDatabaseAlreadyExistsError");
  check_create(context, "");
  if (has_database(name)) {
    if (if_not_exists) return;
    throw exists;
  }
  // A database needs two ids: its own and its public schema's.
  const std::int64_t id = next_number(engine_, context, "descriptor");
  (void)next_number(engine_, context, "descriptor");
  const bool is_new = write_range(engine_, context, cluster::kNamespaceRange,
                                  {{"database/" + name, std::to_string(id), ""}});
  if (!is_new && !if_not_exists) throw exists;
  engine_.with([&](Node& node) { node.hear("database/" + name, std::to_string(id)); });
  own(context, name, "");
}

void ClusterCatalog::create_table(const Context& context, const std::string& database,
                                  TableSchema schema, bool if_not_exists) {
  if (!has_database(database)) throw sql::undefined_database(database);
  check_create(context, database);
  if (schema.schema.empty()) schema.schema = "public";
  if (user_table(database, schema.name) != nullptr) {
    if (if_not_exists) return;
    throw failure(
        "42P07",
        "relation \"" + database + "." + schema.schema + "." + schema.name + "\" already exists",
        "errors.go", 206, "NewRelationAlreadyExistsError");
  }
  if (schema.primary_key.empty()) {
    throw failure("0A000", "the simulated server requires a PRIMARY KEY for every table");
  }
  TableRecord record;
  record.id = next_number(engine_, context, "descriptor");
  record.database = database;
  record.schema = std::move(schema);
  record.schema.oid = static_cast<std::uint32_t>(record.id);
  if (!joins_last_range(record)) split_range(engine_, context, range_from(record, {}));
  const std::string key = cluster::row_key("table", record.id);
  write_gossiped(engine_, context, cluster::kSystemConfigRange, {{key, encode_table(record), ""}});
  own(context, database, record.schema.name);
}

std::optional<std::string> ClusterCatalog::cluster_setting(const std::string& name) const {
  const Setting* setting = find_setting(profile_, name);
  if (setting == nullptr) return std::nullopt;
  return engine_.with([&](Node& node) { return node.setting(setting->name, setting->initial); });
}

void ClusterCatalog::set_cluster_setting(const Context& context, const std::string& name,
                                         const std::string& value) {
  tables::check_setting(roles_, profile_, context, name, true);
  const Setting* setting = find_setting(profile_, name);
  if (setting == nullptr) {
    throw sql::Failure{{.sqlstate = "42704",
                        .message = "unknown cluster setting '" + name + "'",
                        .hint = "The simulated server has only some of CockroachDB's settings."}};
  }
  const std::string key = std::string("setting/") + setting->name;
  std::string stored = value;
  std::vector<cluster::ConditionalPut> puts;
  if (setting->type == 'd') {
    const auto seconds = duration_seconds(value);
    if (!seconds) {
      throw failure("22023", "could not parse \"" + value + "\" as type interval");
    }
    stored = duration_text(*seconds);
    const double least = name == "server.time_until_store_dead"      ? profile_.store_dead_s_min
                         : name == "server.time_after_store_suspect" ? kSuspectSecondsMin
                                                                     : 0;
    if (*seconds < least) {
      throw failure("XXUUU",
                    "cannot set " + name + " to less than " + duration_text(least) + ": " + stored);
    }
    puts.push_back({key + ".seconds", std::to_string(*seconds), "*"});
  }
  puts.push_back({key, stored, "*"});
  write_gossiped(engine_, context, cluster::kSystemConfigRange, puts);
}

// Tables share a range only if they have the same zone configuration. System tables have their own.
bool ClusterCatalog::joins_last_range(const TableRecord& record) const {
  const auto asked = cluster_setting("crdbsim.shared_ranges.enabled");
  const RangeNumber last = span_at(engine_, cluster::table_key(record.id)).range;
  if (!(asked ? *asked == "true" : profile_.shares_ranges())) return false;
  const auto tables = all_tables(engine_);
  if (last < cluster::kFirstUserRange || tables.empty()) return false;
  const auto has_zone = [&](RangeNumber range, const std::string& database) {
    const std::string key = cluster::zone_keys(range, database).front();
    return engine_.with([&](Node& node) { return own_zone(node.zones(), key).has_value(); });
  };
  const std::string& before = tables.back().database;
  return !has_zone(last, before) &&
         (before == record.database || (!has_zone(0, before) && !has_zone(0, record.database)));
}

std::vector<RangeNumber> ClusterCatalog::detach(const Context& context, const ZoneOwner& owner) {
  const auto is_inside = [&](const TableRecord& table) {
    return owner.table.empty() ? table.database == owner.database : table.id == owner.id;
  };
  bool was_inside = false;
  for (const TableRecord& table : all_tables(engine_)) {
    if (is_inside(table) != was_inside) split_range(engine_, context, range_from(table, {}));
    was_inside = is_inside(table);
  }
  if (owner.table.empty()) return {owner.range};
  std::vector<RangeNumber> ranges;
  for (const auto& span : spans_of(engine_, cluster::table_key(owner.id))) {
    ranges.push_back(span.range);
  }
  return ranges;
}

void ClusterCatalog::split_table(const Context& context, const std::string& database,
                                 const std::string& name, const std::vector<Row>& keys) {
  check_table(roles_, context, "INSERT", database, name);
  const UserTable* const table = user_table(database, name);
  if (table == nullptr) throw failure("0A000", "the simulated server splits only users' tables");
  for (const Row& key : keys) split_range(engine_, context, range_from(table->record(), key));
}

// It returns when every leaseholder has begun. A real server waits until they have finished.
void ClusterCatalog::scatter_table(const Context& context, const std::string& database,
                                   const std::string& name, const std::vector<Row>& span) {
  check_table(roles_, context, "INSERT", database, name);
  const UserTable* const table = user_table(database, name);
  if (table == nullptr) throw failure("0A000", "the simulated server scatters only users' tables");
  const TableRecord& record = table->record();
  const auto from = record.key_prefix(span.empty() ? Row{} : span.front());
  const auto to = span.empty() ? cluster::end_of_prefix(from) : record.key_prefix(span.back());
  const auto spans =
      engine_.with([&](Node& node) { return spans_between(node.gossip(), from, to, node.now()); });
  for (const cluster::Span& each : spans) {
    ask_range(engine_, context, {.range = each.range, .op = cluster::KvOp::scatter});
  }
}

// The part of the catalog for users and privileges.

// The creator of a database (`table` empty) or a table has all privileges on it.
void ClusterCatalog::own(const Context& context, const std::string& database,
                         const std::string& table) {
  if (context.user == "root") return;
  sql::RoleChange grant;
  grant.act = sql::RoleChange::Act::grant;
  grant.on = table.empty() ? sql::RoleChange::On::database : sql::RoleChange::On::table;
  grant.privileges = {"ALL"};
  grant.objects = {{database}};
  if (!table.empty()) grant.objects = {{database, "public", table}};
  grant.roles = {context.user};
  Context as_root = context;
  as_root.user = "root";
  roles_.change(as_root, grant);
}

// For a database (`database` empty): admin or CREATEDB. For a table: CREATE on its database.
void ClusterCatalog::check_create(const Context& context, const std::string& database) {
  if (context.user == "root") return;
  const Role role = roles_.of(context);
  if (database.empty()) {
    if (role.has("CREATEDB")) return;
    throw failure("42501", "permission denied to create database");
  }
  if (role.may("CREATE", database_object(database))) return;
  throw failure("42501",
                "user " + role.name + " does not have CREATE privilege on database " + database);
}

void ClusterCatalog::check_setting(const Context& context, const std::string& name) {
  tables::check_setting(roles_, profile_, context, name, false);
}

std::optional<sql::Account> ClusterCatalog::find_account(const Context& context,
                                                         const std::string& user) {
  const auto role = roles_.find(context, user);
  if (!role) return std::nullopt;
  sql::Account account;
  account.verifier = role->verifier;
  account.may_login = role->may_login;
  account.variables.assign(role->variables.begin(), role->variables.end());
  return std::optional(account);
}

void ClusterCatalog::change_roles(const Context& context, const sql::RoleChange& change) {
  roles_.change(context, change);
}

// Stored and gossiped like settings. Each leaseholder then moves the replicas.
void ClusterCatalog::configure_zone(const Context& context, const sql::ZoneChange& change) {
  const ZoneCatalog zones(engine_, context);
  const ZoneOwner owner = zones.find(change.zone);
  const Role role = roles_.of(context);
  if (!owner.table.empty()) {
    check_table(roles_, context, "ZONECONFIG", owner.database, owner.table);
  } else if (!role.may("ZONECONFIG", database_object(owner.database))) {
    throw failure("42501", owner.database.empty()
                               ? "only users with the admin role are allowed to alter system ranges"
                               : "user " + role.name +
                                     " does not have ZONECONFIG privilege on database " +
                                     owner.database);
  }
  const std::string zone = cluster::encode_zone(zones.changed(owner, change));
  std::vector<cluster::ConditionalPut> puts;
  for (const RangeNumber range : detach(context, owner)) {
    puts.push_back({cluster::zone_keys(range, owner.database).front(), zone, "*"});
  }
  write_gossiped(engine_, context, cluster::kSystemConfigRange, puts);
}

Rows ClusterCatalog::show_zones(const Context& context, const std::optional<sql::ZoneName>& zone) {
  const ZoneCatalog zones(engine_, context);
  if (zone) return {zones.show(zones.find(*zone), roles_.of(context))};
  constexpr std::size_t kTarget = 2, kRawConfig = 9;
  Rows rows = zone_rows(zones.stored(), zones.objects(), roles_.of(context));
  for (Row& row : rows) row = {row[kTarget], row[kRawConfig]};
  return rows;
}

}  // namespace faultline::sim::tables
