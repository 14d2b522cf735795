// Tables whose rows are in ranges. Reading them hangs without the ranges' leaseholders.
#include <map>

#include <nlohmann/json.hpp>

#include "simulator/cluster/layout.hpp"
#include "simulator/cluster/report.hpp"
#include "simulator/sql/functions.hpp"
#include "simulator/tables/user_table.hpp"
#include "simulator/tables/virtual_table.hpp"

namespace faultline::sim::tables {
namespace {

using nlohmann::json;

/// Converts one stored row to rows of the table.
using Convert = std::vector<Row> (*)(const std::string& key, const std::string& value);

std::int64_t number_after_slash(const std::string& key) {
  return std::strtoll(key.c_str() + key.find('/') + 1, nullptr, 10);
}

std::vector<Row> node_status(const std::string& key, const std::string& value) {
  const json status = json::parse(std::string_view{value}, nullptr, false);
  if (!status.is_object()) return {};
  return {node_status_row(number_after_slash(key), status)};
}

// Every node writes the status of its running stores.
std::vector<Row> store_status(const std::string& key, const std::string& value) {
  const json status = json::parse(std::string_view{value}, nullptr, false);
  if (!status.is_object()) return {};
  std::vector<Row> rows;
  const std::string quantiles = R"({"P10": 0, "P25": 0, "P50": 0, "P75": 0, "P90": 0, "PMax": 0})";
  for (const json& store : status.value("stores", json::array())) {
    const json metrics = store.value("metrics", json::object());
    const auto whole = [&metrics](const char* name) {
      return static_cast<std::int64_t>(metrics.value(name, 0.0));
    };
    rows.push_back({number_after_slash(key), store.value("store", std::int64_t{0}),
                    store.value("attributes", json::array()).dump(), whole("capacity"),
                    whole("capacity.available"), whole("capacity.used"), whole("livebytes"),
                    whole("replicas"), whole("replicas.leaseholders"), 0.0, quantiles, quantiles,
                    metrics.dump(), std::string(R"({"encrypted": false, "simulated": true})")});
  }
  return rows;
}

std::vector<Row> node_liveness(const std::string& /*key*/, const std::string& value) {
  const auto record = cluster::decode_liveness(value);
  if (!record) return {};
  return {{record->node, record->epoch, expiration_text(record->expiration), record->draining,
           record->membership}};
}

std::vector<Row> rangelog(const std::string& /*key*/, const std::string& value) {
  const json log = json::parse(std::string_view{value}, nullptr, false);
  if (!log.is_object()) return {};
  return {{sql::Micros{log.value("ts", std::int64_t{0})}, log.value("range", std::int64_t{0}),
           log.value("store", std::int64_t{0}), log.value("event", std::string()), sql::Null{},
           log.value("info", std::string()), log.value("unique", std::int64_t{0})}};
}

std::vector<Row> eventlog(const std::string& key, const std::string& value) {
  const json event = json::parse(std::string_view{value}, nullptr, false);
  if (!event.is_object()) return {};
  const std::int64_t node = event.value("node", std::int64_t{0});
  return {{sql::Micros{event.value("ts", std::int64_t{0})}, event.value("type", std::string()),
           node, node, event.value("info", std::string()), key}};
}

void add(const TableMaker& maker, Guard guard, const char* name, cluster::RangeNumber range,
         const char* prefix, Convert convert) {
  maker.add(guard, system_schema(maker.profile, name),
            [&engine = maker.engine, range, prefix, convert](const Context& context) -> Rows {
              need_database(engine, context);
              std::vector<Row> rows;
              for (const auto& [key, value] : read_range(engine, context, range, prefix)) {
                for (Row& row : convert(key, value)) rows.push_back(std::move(row));
              }
              return rows;
            });
}

/// Databases, their schema "public" with the next id, and tables of users.
Rows read_namespace(cluster::Engine& engine, const Context& context) {
  need_database(engine, context);
  const auto databases = read_range(engine, context, cluster::kNamespaceRange, "database/");
  const auto tables = read_range(engine, context, cluster::kSystemConfigRange, "table/");
  const std::int64_t none = 0;
  std::map<std::string, std::int64_t> ids;
  std::vector<Row> rows;
  for (const auto& [key, value] : databases) {
    const std::string name = key.substr(key.find('/') + 1);
    const std::int64_t id = ids[name] = std::strtoll(value.c_str(), nullptr, 10);
    rows.push_back({none, none, name, id});
    rows.push_back({id, none, std::string("public"), id + 1});
  }
  for (const auto& each : tables) {
    const auto record = decode_table(each.second);
    if (!record) continue;
    const std::int64_t database = ids[record->database];
    rows.push_back({database, database + 1, record->schema.name, record->id});
  }
  return rows;
}

/// A table of pg_catalog, which every user may read. `convert` gets each row of system.namespace
/// and the id of the statement's database, and returns an empty row to leave it out.
void add_pg_table(const TableMaker& maker, const char* name, const char* columns,
                  Row (*convert)(const Row& entry, std::int64_t database)) {
  maker.add(Guard::everyone, make_schema("pg_catalog", name, 0, columns),
            [&engine = maker.engine, convert](const Context& context) -> Rows {
              std::int64_t database = -1;
              std::vector<Row> rows;
              for (const Row& entry : read_namespace(engine, context)) {
                if (std::get<std::int64_t>(entry[0]) == 0 &&
                    std::get<std::string>(entry[2]) == context.database) {
                  database = std::get<std::int64_t>(entry[3]);
                }
                if (Row row = convert(entry, database); !row.empty())
                  rows.push_back(std::move(row));
              }
              return rows;
            });
}

bool has_parents(const Row& entry, std::int64_t database, std::int64_t schema) {
  return std::get<std::int64_t>(entry[0]) == database && std::get<std::int64_t>(entry[1]) == schema;
}

// The columns that the exporter and the proxy read, and psql for its lists. Owners are as in SHOW
// DATABASES.
void add_pg_catalog(const TableMaker& maker) {
  static constexpr std::int64_t kOnlyOid = 0;
  add_pg_table(maker, "pg_database",
               "oid int8, datname name, datdba int8, encoding int8, datcollate text, datctype "
               "text, dattablespace int8, datacl text[]?",
               [](const Row& entry, std::int64_t) {
                 if (!has_parents(entry, 0, 0)) return Row{};
                 const auto owner =
                     std::get<std::string>(entry[2]) == "system" ? sql::kNodeOid : sql::kRootOid;
                 const std::string locale = "en_US.utf8";
                 return Row{entry[3], entry[2], owner,    sql::kUtf8Encoding,
                            locale,   locale,   kOnlyOid, sql::Null{}};
               });
  add_pg_table(maker, "pg_namespace", "oid int8, nspname name, nspowner int8, nspacl text[]?",
               [](const Row& entry, std::int64_t database) {
                 if (!has_parents(entry, database, 0)) return Row{};
                 return Row{entry[3], entry[2], sql::kRootOid, sql::Null{}};
               });
  add_pg_table(maker, "pg_class",
               "oid int8, relname name, relnamespace int8, relkind text, relowner int8, relam "
               "int8, relpersistence text",
               [](const Row& entry, std::int64_t database) {
                 if (!has_parents(entry, database, database + 1)) return Row{};
                 return Row{entry[3],      entry[2], entry[1],        std::string("r"),
                            sql::kRootOid, kOnlyOid, std::string("p")};
               });
  // Nobody can create a function here, and the built-in ones are left out.
  add_pg_table(maker, "pg_proc", "proname name, pronamespace int8, provolatile text",
               [](const Row&, std::int64_t) { return Row{}; });
  const auto add_one_row = [&](const char* table, const char* columns, const std::string& name) {
    maker.add(Guard::everyone, make_schema("pg_catalog", table, 0, columns),
              [name](const Context&) -> Rows {
                return std::vector<Row>{Row{kOnlyOid, name}};
              });
  };
  add_one_row("pg_am", "oid int8, amname name", "prefix");
  add_one_row("pg_tablespace", "oid int8, spcname name", "pg_default");
}

}  // namespace

Row node_status_row(cluster::NodeNumber node, const json& status) {
  const std::string address = status.value("address", "");
  const char* const program = cluster::poses_as_real() ? "cockroach" : "crdbsim";
  const json args = {program, "start", "--insecure", "--listen-addr=" + address};
  return {node,
          "tcp",
          address,
          "[]",
          status.value("locality", ""),
          status.value("server_version", ""),
          status.value("go_version", ""),
          status.value("build_tag", ""),
          "",
          program,
          "gcc 12.2.0",
          "linux amd64",
          "CCL",
          "development",
          "",
          micros(status.value("started_at", std::int64_t{0})),
          micros(status.value("updated_at", std::int64_t{0})),
          status.value("metrics", json::object()).dump(),
          args.dump(),
          "[]",
          status.value("activity", json::object()).dump()};
}

void add_kv_tables(const TableMaker& maker) {
  add_pg_catalog(maker);
  add(maker, Guard::metadata, "kv_node_status", cluster::kStatusRange, "status/", node_status);
  add(maker, Guard::metadata, "kv_store_status", cluster::kStatusRange, "status/", store_status);
  add(maker, Guard::metadata, "kv_node_liveness", cluster::kLivenessRange, "liveness/",
      node_liveness);
  add(maker, Guard::select, "rangelog", cluster::kRangeLogRange, "log/", rangelog);
  add(maker, Guard::select, "eventlog", cluster::kEventLogRange, "event/", eventlog);
  maker.add(
      Guard::select, system_schema(maker.profile, "namespace"),
      [&engine = maker.engine](const Context& context) { return read_namespace(engine, context); });
}

}  // namespace faultline::sim::tables
