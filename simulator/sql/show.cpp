#include "simulator/sql/datum.hpp"
#include "simulator/sql/execute.hpp"
#include "simulator/sql/failure.hpp"
#include "simulator/sql/real_server.hpp"

namespace faultline::sim::sql {
namespace {

// A table that the catalog has for SHOW only.
Relation pseudo_table(Runtime& runtime, const std::string& schema, const std::string& name) {
  Table* table = runtime.catalog.find_table("", schema, name);
  // A release without SHOW CLUSTER RANGES has no such table.
  if (table == nullptr) throw failure("42601", "at or near \"ranges\": syntax error");
  return {fields_of(table->schema(), ""), [table, &runtime] {
            check_patience(runtime.context);
            return table->read(runtime.context);
          }};
}

Relation one_value(const std::string& name, const std::optional<std::string>& value,
                   const Failure& unknown) {
  if (!value) throw with_subset_hint(unknown);
  return {{{"", name}}, [value = *value] { return std::vector<Row>{{value}}; }};
}

Relation cluster_setting(Runtime& runtime, const std::string& name) {
  runtime.catalog.check_setting(runtime.context, name);
  return one_value(name, runtime.catalog.cluster_setting(name),
                   failure("XXUUU", "unknown setting: \"" + name + "\""));
}

Relation ranges(Runtime& runtime, const Show& show) {
  std::string name;
  if (show.topic == Show::Topic::ranges) {
    const Located found = locate(runtime, show.path);
    if (found.database == "system" || found.schema != "public")
      throw unsupported("SHOW RANGES of a system table");
    name = found.database + "." + found.name;
  }
  for (const std::string& option : show.options) name += "?" + option;
  return pseudo_table(runtime, "show_ranges", name);
}

Relation tables(Runtime& runtime) {
  const std::string database = runtime.settings.database();
  if (!runtime.catalog.has_database(database)) throw undefined_database(database);
  return {{{"", "schema_name"}, {"", "table_name"}}, [&runtime, database] {
            std::vector<Row> rows;
            for (std::string& name : runtime.catalog.list_tables(database)) {
              rows.push_back({std::string("public"), std::move(name)});
            }
            return rows;
          }};
}

Relation zones(Runtime& runtime, std::optional<ZoneName> zone) {
  if (zone) zone = resolve(runtime, *zone);
  return {{{"", "target"}, {"", "raw_config_sql"}},
          [&runtime, zone] { return runtime.catalog.show_zones(runtime.context, zone); }};
}

const char* tag_of(Show::Topic topic) {
  switch (topic) {
    case Show::Topic::variable:
    case Show::Topic::cluster_setting: return "SHOW ";
    case Show::Topic::databases: return "SHOW DATABASES ";
    case Show::Topic::tables: return "SHOW TABLES ";
    case Show::Topic::ranges: return "SHOW RANGES ";
    case Show::Topic::cluster_ranges: return "SHOW CLUSTER RANGES ";
    case Show::Topic::zones: return "SHOW ZONE CONFIGURATION ";
  }
  return "SHOW ";
}

}  // namespace

Relation relation(Runtime& runtime, const Show& show) {
  switch (show.topic) {
    case Show::Topic::variable:
      if (!runtime.settings.get(show.name) && (real_server_has(NameKind::show_topic, show.name) ||
                                               real_server_has(NameKind::variable, show.name))) {
        throw unsupported("SHOW " + raised(show.name));
      }
      return one_value(
          show.name, runtime.settings.get(show.name),
          failure("42704", "unrecognized configuration parameter \"" + show.name + "\""));
    case Show::Topic::cluster_setting: return cluster_setting(runtime, show.name);
    case Show::Topic::databases: return pseudo_table(runtime, "show_databases", "");
    case Show::Topic::tables: return tables(runtime);
    case Show::Topic::zones: return zones(runtime, show.zone);
    case Show::Topic::ranges:
    case Show::Topic::cluster_ranges: break;
  }
  return ranges(runtime, show);
}

Outcome execute(Runtime& runtime, const Show& show) {
  Relation shown = relation(runtime, show);
  std::vector<Row> rows = runtime.only_describes() ? std::vector<Row>{} : shown.read();
  std::string tag = tag_of(show.topic) + std::to_string(rows.size());
  return {true, std::move(shown.fields), std::move(rows), std::move(tag)};
}

}  // namespace faultline::sim::sql
