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

namespace faultline::sim::tables {
namespace {

using cluster::Engine;
using cluster::Node;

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

sql::Failure unsupported(const std::string& what) {
  return failure("0A000", "the simulated server splits a table only " + what);
}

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

/// In hex, and in the order of the keys. The bytes of the values are not those of a real server.
std::string row_start_key(std::int64_t table, const std::string& prefix) {
  return cluster::table_key(table) + "8912" + sql::to_hex(prefix);
}

std::string start_key(std::int64_t table, const std::vector<Value>& from) {
  return from.empty() ? cluster::table_key(table) : row_start_key(table, key_prefix(from));
}

/// Gives new ranges of this node replicas on others, each on another pair. True: all have them.
bool spread(Node& node, const std::vector<RangeNumber>& ranges) {
  std::map<cluster::NodeNumber, cluster::StoreNumber> found;
  for (const cluster::StoreLoad& load : node.stores()) {
    const bool usable = load.live && !load.draining && !load.leaving;
    if (usable && load.node != node.self()) found.emplace(load.node, load.store);
  }
  const std::vector<std::pair<cluster::NodeNumber, cluster::StoreNumber>> others(found.begin(),
                                                                                 found.end());
  const std::size_t count = others.size();
  const auto wanted =
      static_cast<std::size_t>(cluster::needed_voters(3, static_cast<std::int64_t>(count + 1)));
  bool done = true;
  for (std::size_t i = 0; i < ranges.size(); ++i) {
    const auto replica = node.replicas().find(ranges[i]);
    if (replica == node.replicas().end()) continue;  // It has been moved since.
    cluster::Descriptor next = replica->second->descriptor();
    if (next.replicas.size() >= wanted) continue;
    done = false;
    const std::size_t step = 1 + i / count % (count - 1);
    for (std::size_t at = i; next.replicas.size() < wanted; at += step) {
      next.place(others[at % count].first, others[at % count].second);
    }
    replica->second->change_replicas(next);  // Fails while another change is under way.
  }
  return done;
}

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

ClusterCatalog::ClusterCatalog(Engine& engine)
    : engine_(engine),
      profile_(*engine.with([](Node& node) { return &node.profile(); })),
      roles_(engine) {
  const TableMaker maker{engine_, roles_, profile_, virtual_};
  add_gossip_tables(maker);
  add_local_tables(maker);
  add_kv_tables(maker);
  add_range_tables(maker);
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
    asked.first_range = table->record().range;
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

// The table's record stands for the gateway's cached descriptors, so meta2 is not read. A table has
// one index, so the keys of later indexes lie in its last range.
std::int64_t ClusterCatalog::lease_holder(const Context& context, const std::string& key) {
  const auto id = cluster::table_of_key(key);
  const auto text = engine_.with([&](Node& node) {
    return node.gossip().value(cluster::row_key("table", id), cluster::wall_now());
  });
  const auto record = text ? decode_table(*text) : std::nullopt;
  if (!record) throw failure("0A000", "the simulated server finds only the keys of users' tables");
  cluster::KvRequest request{.range = record->range, .op = cluster::KvOp::lease_info};
  for (const auto& split : record->splits) {
    if (row_start_key(id, split.from) <= key) request.range = split.range;
  }
  return ask_range(engine_, context, request).store;
}

bool ClusterCatalog::has_database(std::string_view database) const {
  if (database == "system" || database == "defaultdb" || database == "postgres") return true;
  return engine_.with([&](Node& node) {
    return node.gossip()
        .value("database/" + std::string(database), cluster::wall_now())
        .has_value();
  });
}

std::int64_t ClusterCatalog::next_number(const Context& context, const std::string& generator,
                                         std::int64_t amount) {
  cluster::KvRequest request;
  request.range = cluster::kStatusRange;
  request.op = cluster::KvOp::increment;
  request.keys = {"generator/" + generator};
  request.amount = amount;
  return ask_range(engine_, context, request).number;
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
  const std::int64_t id = next_number(context, "descriptor");
  (void)next_number(context, "descriptor");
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
  record.id = next_number(context, "descriptor");
  record.range = next_number(context, "range");
  record.database = database;
  record.schema = std::move(schema);
  record.schema.oid = static_cast<std::uint32_t>(record.id);
  add_range(context, record);
  const std::string key = cluster::row_key("table", record.id);
  write_gossiped(engine_, context, cluster::kSystemConfigRange, {{key, encode_table(record), ""}});
  own(context, database, record.schema.name);
}

std::optional<std::string> ClusterCatalog::cluster_setting(const std::string& name) const {
  const Setting* setting = find_setting(profile_, name);
  if (setting == nullptr) return std::nullopt;
  return engine_.with([&](Node& node) { return node.setting(name, setting->initial); });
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
  std::string stored = value;
  std::vector<cluster::ConditionalPut> puts;
  if (setting->type == 'd') {
    const auto seconds = duration_seconds(value);
    if (!seconds) {
      throw failure("22023", "could not parse \"" + value + "\" as type interval");
    }
    stored = duration_text(*seconds);
    if (name == "server.time_until_store_dead" && *seconds < profile_.store_dead_s_min) {
      throw failure("XXUUU", "cannot set server.time_until_store_dead to less than " +
                                 duration_text(profile_.store_dead_s_min) + ": " + stored);
    }
    puts.push_back({"setting/" + name + ".seconds", std::to_string(*seconds), "*"});
  }
  puts.push_back({"setting/" + name, stored, "*"});
  write_gossiped(engine_, context, cluster::kSystemConfigRange, puts);
}

cluster::Descriptor ClusterCatalog::create_range(const TableRecord& record, RangeNumber range,
                                                 const std::vector<Value>& from) {
  cluster::Descriptor descriptor;
  descriptor.range = range;
  descriptor.start_key = start_key(record.id, from);
  descriptor.start_pretty = pretty(record.id, from);
  descriptor.table_id = record.id;
  descriptor.database = record.database;
  descriptor.schema = record.schema.schema;
  descriptor.table = record.schema.name;
  descriptor.generation = 1;
  return engine_.with([&](Node& node) { return node.create_range(descriptor); });
}

// The statement returns when all replicas exist, so that later writes survive the loss of a
// minority.
void ClusterCatalog::add_range(const Context& context, TableRecord& record) {
  if (shares_ranges()) {
    record.range = read_descriptors(engine_, context).back().range;
    record.shares_range = true;
    return;
  }
  const auto descriptor = create_range(record, record.range, {});
  write_range(
      engine_, context, cluster::kMetaRange,
      {{cluster::row_key("meta2", record.range), cluster::encode_descriptor(descriptor), ""}});
  wait_until(engine_, context, [&](Node& node) {
    const auto known = node.local_descriptor(record.range);
    const auto live = cluster::nodes_of(node.stores(),
                                        [](const cluster::StoreLoad& store) { return store.live; });
    return !known || static_cast<std::int64_t>(known->replicas.size()) >=
                         cluster::needed_voters(known->factor, live);
  });
}

// Once and while it is empty, so no row has to move. On a real server the new ranges have the
// replicas of the old one until they are scattered; here they are scattered at once.
void ClusterCatalog::split_table(const Context& context, const std::string& database,
                                 const std::string& name, const std::vector<Row>& keys) {
  check_table(roles_, context, "INSERT", database, name);
  UserTable* const table = user_table(database, name);
  if (table == nullptr) throw unsupported("of a user");
  TableRecord record = table->record();
  std::map<std::string, Row> wanted;
  for (const Row& key : keys) wanted.emplace(key_prefix(key), key);
  for (const auto& split : record.splits) wanted.erase(split.from);
  if (wanted.empty()) return;
  if (record.shares_range || shares_ranges()) throw unsupported("while ranges are not shared");
  if (!record.splits.empty()) throw unsupported("once");
  if (!table->read(context).empty()) throw unsupported("while it is empty");
  const auto last = next_number(context, "range", std::ssize(wanted));
  const RangeNumber first = last - std::ssize(wanted) + 1;
  std::vector<RangeNumber> ranges;
  std::vector<cluster::ConditionalPut> places;
  for (const auto& [from, key] : wanted) {
    const RangeNumber range = first + std::ssize(ranges);
    ranges.push_back(range);
    record.splits.push_back({from, range});
    places.push_back({cluster::row_key("meta2", range),
                      cluster::encode_descriptor(create_range(record, range, key)), ""});
  }
  const std::string text = encode_table(record);
  const std::string place = cluster::row_key("table", record.id);
  const std::string count = std::to_string(record.splits.size());
  write_range(engine_, context, cluster::kMetaRange, places);
  write_gossiped(engine_, context, cluster::kSystemConfigRange, {{place, text, "*"}});
  write_range(engine_, context, record.range, {{kSplitsKey, count, "*"}});
  wait_until(engine_, context, [&](Node& node) { return spread(node, ranges); });
}

// It returns when every leaseholder has begun. A real server waits until they have finished.
void ClusterCatalog::scatter_table(const Context& context, const std::string& database,
                                   const std::string& name, const std::vector<Row>& span) {
  check_table(roles_, context, "INSERT", database, name);
  const UserTable* const table = user_table(database, name);
  if (table == nullptr) throw failure("0A000", "the simulated server scatters only users' tables");
  const TableRecord record = table->record();
  const auto from = key_prefix(span.empty() ? Row{} : span.front());
  std::vector<RangeNumber> ranges{record.range_of(from)};
  for (const auto& split : record.splits) {
    if (split.from > from && (span.empty() || split.from < key_prefix(span.back())))
      ranges.push_back(split.range);
  }
  for (const RangeNumber range : ranges) {
    cluster::KvRequest request;
    request.range = range;
    request.op = cluster::KvOp::scatter;
    ask_range(engine_, context, request);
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
  std::vector<cluster::RangeNumber> ranges;
  if (!change.range.empty()) {
    if (!roles_.of(context).admin) {
      throw failure("42501", "only users with the admin role are allowed to alter system ranges");
    }
    const auto range = named_range(change.range);
    if (!range) {
      throw failure("0A000",
                    "the simulated server supports the zones default, meta, liveness and "
                    "timeseries, not \"" +
                        change.range + "\"");
    }
    ranges = {*range};
  } else {
    check_table(roles_, context, "ZONECONFIG", change.table[0], change.table[2]);
    const UserTable* table = user_table(change.table[0], change.table[2]);
    if (table == nullptr)
      throw failure("42P01", "relation \"" + change.table[2] + "\" does not exist");
    if (table->record().shares_range) {
      throw failure("0A000", "the simulated server gives no zone to a table in a shared range");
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
  write_gossiped(engine_, context, cluster::kSystemConfigRange, puts);
}

}  // namespace faultline::sim::tables
