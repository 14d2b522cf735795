// FROM: tables, [SHOW ...] and joins.
#include <algorithm>
#include <set>
#include <utility>

#include "simulator/sql/datum.hpp"
#include "simulator/sql/execute.hpp"
#include "simulator/sql/failure.hpp"
#include "simulator/sql/real_server.hpp"

namespace faultline::sim::sql {
namespace {

// More rows than this in one join end the statement with 53200.
constexpr std::size_t kRowsMax = 1'000'000;

Located located(const Runtime& runtime, std::string database, std::string schema, std::string name,
                bool qualified) {
  Located made;
  made.context = runtime.context;
  made.context.database = database;
  made.context.database_qualified = qualified;
  made.table = runtime.catalog.find_table(database, schema, name);
  if (made.table != nullptr && runtime.pending != nullptr) {
    made.table = &runtime.pending->view_of(*made.table);
  }
  made.database = std::move(database);
  made.schema = std::move(schema);
  made.name = std::move(name);
  return made;
}

Located find(const Runtime& runtime, const std::vector<std::string>& path) {
  const std::string database = runtime.settings.database();
  if (path.size() > 3) throw failure("42601", "invalid table name: " + written(path));
  if (path.size() == 3) {
    if (!path[0].empty() && !runtime.catalog.has_database(path[0])) {
      throw undefined_table(written(path));
    }
    return located(runtime, path[0], path[1], path[2], true);
  }
  if (path.size() == 1 && path[0].starts_with("pg_")) {
    Located in_catalog = located(runtime, database, "pg_catalog", path[0], false);
    if (in_catalog.table != nullptr) return in_catalog;
  }
  if (path.size() == 1) return located(runtime, database, "public", path[0], false);
  const bool internal = path[0] == "crdb_internal";
  if (internal && !database.empty() && !runtime.catalog.has_database(database)) {
    throw undefined_database(database);
  }
  Located in_schema = located(runtime, database, path[0], path[1], false);
  if (in_schema.table != nullptr || internal || path[0] == "public") return in_schema;
  return located(runtime, path[0], "public", path[1], true);
}

/// The only value of the column that `where` allows.
std::optional<Value> only_value(const Column& column, const Expr& where) {
  if (where.kind != ExprKind::binary) return std::nullopt;
  if (where.text == "and") {
    const auto left = only_value(column, where.children[0]);
    return left ? left : only_value(column, where.children[1]);
  }
  const Expr& name = where.children[0];
  const Expr& value = where.children[1];
  const bool literal = value.kind == ExprKind::string || value.kind == ExprKind::number;
  if (where.text != "=" || name.kind != ExprKind::column || !literal) return std::nullopt;
  if (name.path.back() != column.name) return std::nullopt;
  if (column.type == Type::int8 && value.text.find('.') != std::string::npos) return std::nullopt;
  return from_text(value.text, column.type);
}

void limit_keys(const TableSchema& schema, const Expr& where, Context& context) {
  Row key;
  for (const std::size_t at : schema.primary_key) {
    const Column& column = schema.columns[at];
    auto value = only_value(column, where);
    if (key.empty()) context.first_key = value;
    // Equal values of other types may be stored in different ways, as 1.0 and 1.00.
    if (!value || (column.type != Type::int8 && column.type != Type::text)) return;
    key.push_back(std::move(*value));
  }
  context.whole_key = std::move(key);
}

/// The numbers of `range_id IN (1, 2)`; none for any other condition.
std::vector<std::string> range_ids_in(const Expr& where) {
  if (where.kind != ExprKind::in_list || where.negated ||
      written(where.children[0].path) != "range_id")
    return {};
  std::vector<std::string> ids;
  for (std::size_t at = 1; at < where.children.size(); ++at) {
    if (where.children[at].kind != ExprKind::number) return {};
    ids.push_back(where.children[at].text);
  }
  return ids;
}

// What 26.1 lets everybody read all the same (docs: crdb-internal.md, the ticks).
bool is_supported_internal(const std::string& name) {
  static const std::set<std::string> kSupported = {"cluster_contended_indexes",
                                                   "cluster_contended_keys",
                                                   "cluster_contended_tables",
                                                   "cluster_contention_events",
                                                   "cluster_locks",
                                                   "cluster_queries",
                                                   "cluster_sessions",
                                                   "cluster_transactions",
                                                   "index_usage_statistics",
                                                   "statement_statistics",
                                                   "transaction_contention_events",
                                                   "transaction_statistics"};
  return kSupported.contains(name);
}

/// Throws 42501 when allow_unsafe_internals is off and the table is in crdb_internal or
/// system. SHOW does not check this.
void check_unsafe(const Runtime& runtime, const Located& table) {
  const bool internal = table.schema == "crdb_internal" && !is_supported_internal(table.name);
  const bool system = table.schema == "public" && table.database == "system";
  if (internal || system) check_internals_are_open(runtime);
}

/// Gossip and the key-value layer belong to the system virtual cluster (cockroach#54252).
void check_virtual_cluster(const Runtime& runtime, const Located& table) {
  const bool of_system = table.schema == "crdb_internal" &&
                         (table.name.starts_with("gossip_") || table.name.starts_with("kv_"));
  if (of_system && runtime.settings.get("virtual_cluster_name").value_or("system") != "system") {
    throw failure("0A000", "unimplemented: operation is unsupported within a virtual cluster");
  }
}

Relation table_relation(const Runtime& runtime, const Source& source,
                        const std::optional<Expr>& where) {
  Located found = locate(runtime, source.path);
  check_unsafe(runtime, found);
  check_virtual_cluster(runtime, found);
  if (runtime.context.as_of && !found.table->is_writable())
    throw unsupported("AS OF SYSTEM TIME for a system table");
  if (where) limit_keys(found.table->schema(), *where, found.context);
  if (where) found.context.range_ids = range_ids_in(*where);
  return {fields_of(found.table->schema(), source.path.back()), [found] {
            check_patience(found.context);
            return found.table->read(found.context);
          }};
}

Relation one_source(Runtime& runtime, const Source& source, const std::optional<Expr>& where = {}) {
  if (source.show && runtime.context.as_of) throw unsupported("AS OF SYSTEM TIME for SHOW");
  Relation made =
      source.show ? relation(runtime, *source.show) : table_relation(runtime, source, where);
  if (source.alias.empty()) return made;
  for (Field& field : made.fields) field.qualifier = source.alias;
  return made;
}

Relation joined(const Runtime& runtime, Relation left, Relation right, const Source& source) {
  const std::size_t left_width = left.fields.size();
  Relation made;
  made.fields = std::move(left.fields);
  made.fields.insert(made.fields.end(), right.fields.begin(), right.fields.end());
  std::function<bool(const Row&)> matches = [](const Row&) { return true; };
  if (source.on) matches = bind_condition(runtime, made.fields, *source.on, "ON");
  made.read = [&runtime, read_left = std::move(left.read), read_right = std::move(right.read),
               matches = std::move(matches), left_width, width = made.fields.size(),
               keeps_left = source.join == Join::left] {
    std::vector<Row> rows;
    const std::vector<Row> left_rows = read_left();
    const std::vector<Row> right_rows = read_right();
    for (const Row& one : left_rows) {
      check_patience(runtime.context);
      Row row = one;
      row.resize(width);
      bool matched = false;
      for (const Row& other : right_rows) {
        std::copy(other.begin(), other.end(),
                  row.begin() + static_cast<std::ptrdiff_t>(left_width));
        if (!matches(row)) continue;
        matched = true;
        rows.push_back(row);
        if (rows.size() > kRowsMax) throw failure("53200", "root: memory budget exceeded");
      }
      if (matched || !keeps_left) continue;
      rows.push_back(one);
      rows.back().resize(width);
    }
    return rows;
  };
  return made;
}

}  // namespace

Fields fields_of(const TableSchema& schema, const std::string& qualifier) {
  Fields fields;
  for (const Column& column : schema.columns) {
    // A view's columns carry neither table nor number.
    const auto number = static_cast<std::int16_t>(schema.oid == 0 ? 0 : fields.size() + 1);
    fields.push_back({qualifier, column.name, column.type, schema.oid, number});
  }
  return fields;
}

std::string written(const std::vector<std::string>& path) {
  std::string text;
  for (const std::string& part : path) {
    if (&part != &path.front()) text += '.';
    text += part.empty() ? "\"\"" : part;
  }
  return text;
}

ZoneName resolve(const Runtime& runtime, ZoneName name) {
  if (!name.table.empty()) name.database = locate(runtime, name.table).database;
  return name;
}

Located locate(const Runtime& runtime, const std::vector<std::string>& path) {
  Located found = find(runtime, path);
  if (found.table != nullptr) return found;
  const bool is_in_schema = path.size() == 3 && path[1] != "public";
  for (const std::string& name :
       {written(path), (is_in_schema ? path[1] : found.database) + "." + found.name}) {
    if (real_server_has(NameKind::table, name)) throw unsupported("the table " + name);
  }
  throw undefined_table(written(path));
}

Relation relation(Runtime& runtime, const std::vector<Source>& from,
                  const std::optional<Expr>& where) {
  if (from.empty()) return {{}, [] { return std::vector<Row>(1); }};
  if (from.size() == 1) return one_source(runtime, from.front(), where);
  Relation made = one_source(runtime, from.front());
  for (std::size_t at = 1; at < from.size(); ++at) {
    made = joined(runtime, std::move(made), one_source(runtime, from[at]), from[at]);
  }
  return made;
}

void check_internals_are_open(const Runtime& runtime) {
  if (runtime.settings.get("allow_unsafe_internals") != "off") return;
  Failure refused = failure("42501", "Access to crdb_internal and system is restricted.");
  refused.error.hint =
      "These interfaces are unsupported in production. To proceed, set the session variable "
      "allow_unsafe_internals = true (not recommended), or contact Cockroach Labs for a supported "
      "alternative.";
  throw refused;
}

}  // namespace faultline::sim::sql
