// INSERT, UPSERT, UPDATE and DELETE; CREATE, GRANT and the other changes of the schema.
#include <algorithm>

#include "simulator/sql/datum.hpp"
#include "simulator/sql/execute.hpp"
#include "simulator/sql/failure.hpp"
#include "simulator/sql/types.hpp"

namespace faultline::sim::sql {
namespace {

std::size_t column_named(const TableSchema& schema, const std::string& name) {
  const auto found = std::ranges::find(schema.columns, name, &Column::name);
  if (found == schema.columns.end()) throw undefined_column(name);
  return static_cast<std::size_t>(found - schema.columns.begin());
}

void check_not_null(const TableSchema& schema, const Row& row) {
  for (std::size_t at = 0; at < row.size(); ++at) {
    if (!is_null(row[at]) || schema.columns[at].nullable) continue;
    throw failure("23502", "null value in column \"" + schema.columns[at].name +
                               "\" violates not-null constraint");
  }
}

Outcome done(std::string tag) { return {false, {}, {}, std::move(tag)}; }

// Database and name of a table to create.
std::pair<std::string, std::string> target(const Runtime& runtime,
                                           const std::vector<std::string>& path) {
  if (path.size() == 1 || (path.size() == 2 && path[0] == "public")) {
    return {runtime.settings.database(), path.back()};
  }
  if (path.size() > 3) throw failure("42601", "invalid table name: " + written(path));
  return {path[0], path.back()};
}

const char* tag_of(RoleChange::Act act) {
  switch (act) {
    case RoleChange::Act::create: return "CREATE ROLE";
    case RoleChange::Act::alter: return "ALTER ROLE";
    case RoleChange::Act::grant: return "GRANT";
    case RoleChange::Act::revoke: return "REVOKE";
  }
  return "";
}

}  // namespace

Outcome execute(Runtime& runtime, const Insert& insert) {
  const Located found = locate(runtime, insert.path);
  const TableSchema& schema = found.table->schema();
  std::vector<std::size_t> places;
  for (const std::string& name : insert.columns) places.push_back(column_named(schema, name));
  for (std::size_t at = 0; insert.columns.empty() && at < schema.columns.size(); ++at) {
    places.push_back(at);
  }
  std::vector<Row> rows;
  for (const std::vector<Expr>& given : insert.rows) {
    if (given.size() > places.size()) {
      throw failure("42601", "INSERT has more expressions than target columns, " +
                                 std::to_string(given.size()) + " expressions for " +
                                 std::to_string(places.size()) + " targets");
    }
    Row row(schema.columns.size());
    for (std::size_t at = 0; at < given.size(); ++at) {
      const Type type = schema.columns[places[at]].type;
      const Bound value = bind_expression(runtime, {}, given[at], type);
      if (!runtime.only_describes()) row[places[at]] = cast(value.run({}), value.field.type, type);
    }
    if (runtime.only_describes()) continue;
    check_not_null(schema, row);
    rows.push_back(std::move(row));
  }
  Outcome outcome = returned(runtime, insert.returning, fields_of(schema, found.name), rows);
  if (runtime.only_describes()) return outcome;
  outcome.tag =
      "INSERT 0 " + std::to_string(found.table->upsert(runtime.context, rows, !insert.upsert));
  return outcome;
}

Outcome execute(Runtime& runtime, const Update& update) {
  const Located found = locate(runtime, update.from.path);
  const TableSchema& schema = found.table->schema();
  const Relation source = relation(runtime, {update.from}, update.where);
  std::function<bool(const Row&)> matches = [](const Row&) { return true; };
  if (update.where) matches = bind_condition(runtime, source.fields, *update.where, "WHERE");
  std::vector<std::pair<std::size_t, Bound>> values;
  for (std::size_t at = 0; at < update.columns.size(); ++at) {
    const std::size_t place = column_named(schema, update.columns[at]);
    values.emplace_back(place, bind_expression(runtime, source.fields, update.values[at],
                                               schema.columns[place].type));
  }
  if (runtime.only_describes()) return returned(runtime, update.returning, source.fields, {});
  std::vector<Row> before = source.read();
  std::erase_if(before, [&](const Row& row) { return !matches(row); });
  std::vector<Row> after = before;
  for (std::size_t at = 0; at < before.size(); ++at) {
    for (const auto& [place, value] : values) {
      after[at][place] = cast(value.run(before[at]), value.field.type, schema.columns[place].type);
    }
    check_not_null(schema, after[at]);
  }
  Outcome outcome = returned(runtime, update.returning, source.fields, after);
  found.table->erase(runtime.context, before);  // The key may have changed.
  outcome.tag = "UPDATE " + std::to_string(found.table->upsert(runtime.context, after, true));
  return outcome;
}

Outcome execute(Runtime& runtime, const Delete& erase) {
  const Located found = locate(runtime, erase.from.path);
  Relation source = relation(runtime, {erase.from}, erase.where);
  std::function<bool(const Row&)> matches = [](const Row&) { return true; };
  if (erase.where) matches = bind_condition(runtime, source.fields, *erase.where, "WHERE");
  if (runtime.only_describes()) return returned(runtime, erase.returning, source.fields, {});
  std::vector<Row> rows = source.read();
  std::erase_if(rows, [&](const Row& row) { return !matches(row); });
  Outcome outcome = returned(runtime, erase.returning, source.fields, rows);
  const std::int64_t count = rows.empty() ? 0 : found.table->erase(runtime.context, rows);
  outcome.tag = "DELETE " + std::to_string(count);
  return outcome;
}

Outcome execute(Runtime& runtime, const CreateDatabase& create) {
  runtime.catalog.create_database(runtime.context, create.name, create.if_not_exists);
  return done("CREATE DATABASE");
}

Outcome execute(Runtime& runtime, const CreateTable& create) {
  const auto [database, name] = target(runtime, create.path);
  if (!runtime.catalog.has_database(database)) throw undefined_database(database);
  TableSchema schema = create.schema;
  schema.schema = "public";
  schema.name = name;
  runtime.catalog.create_table(runtime.context, database, std::move(schema), create.if_not_exists);
  return done("CREATE TABLE");
}

Outcome execute(Runtime& runtime, const SetClusterSetting& set) {
  runtime.catalog.set_cluster_setting(runtime.context, set.name, set.value);
  return done("SET CLUSTER SETTING");
}

Outcome execute(Runtime& runtime, const RoleChange& change) {
  RoleChange resolved = change;
  for (auto& object : resolved.objects) {
    if (change.on != RoleChange::On::table) continue;
    const Located found = locate(runtime, object);
    object = {found.database, found.schema, found.name};
  }
  runtime.catalog.change_roles(runtime.context, resolved);
  return done(tag_of(change.act));
}

Outcome execute(Runtime& runtime, const ZoneChange& change) {
  runtime.catalog.configure_zone(runtime.context, {resolve(runtime, change.zone), change.settings});
  return done("CONFIGURE ZONE 1");
}

namespace {

std::vector<Row> key_values(Runtime& runtime, const TableSchema& schema,
                            const std::vector<std::vector<Expr>>& written_keys) {
  std::vector<Row> keys;
  for (const std::vector<Expr>& given : written_keys) {
    if (given.size() > schema.primary_key.size()) {
      throw failure("42601", "too many columns in SPLIT AT data");
    }
    Row key;
    for (std::size_t at = 0; at < given.size(); ++at) {
      const Type type = schema.columns[schema.primary_key[at]].type;
      const Bound value = bind_expression(runtime, {}, given[at], type);
      key.push_back(cast(value.run({}), value.field.type, type));
    }
    keys.push_back(std::move(key));
  }
  return keys;
}

}  // namespace

Outcome execute(Runtime& runtime, const SplitTable& split) {
  const Located found = locate(runtime, split.path);
  const auto keys = key_values(runtime, found.table->schema(), split.keys);
  runtime.catalog.split_table(found.context, found.database, found.name, keys);
  return done("SPLIT");
}

Outcome execute(Runtime& runtime, const ScatterTable& scatter) {
  const Located found = locate(runtime, scatter.path);
  runtime.catalog.scatter_table(found.context, found.database, found.name,
                                key_values(runtime, found.table->schema(), scatter.span));
  return done("SCATTER");
}

}  // namespace faultline::sim::sql
