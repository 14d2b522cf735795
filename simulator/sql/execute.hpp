#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "simulator/sql/ast.hpp"
#include "simulator/sql/pending.hpp"
#include "simulator/sql/settings.hpp"

namespace faultline::sim::sql {

/// Holds the parameters of a prepared statement: $1, $2 and so on.
struct Parameters {
  std::vector<Type> types = {};  ///< One that is `unknown` takes the type that its place needs.
  Row values = {};
  bool is_described = false;  ///< There are no values yet, and the statement is only checked.
};

/// What every part of one statement uses while it runs.
struct Runtime {
  Catalog& catalog;
  const Settings& settings;
  Context context;
  Micros now;
  Pending* pending = nullptr;        ///< Null outside of a transaction.
  Parameters* parameters = nullptr;  ///< Null in a simple query.
  bool is_in_block = false;          ///< The statement follows a BEGIN.

  [[nodiscard]] bool only_describes() const {
    return parameters != nullptr && parameters->is_described;
  }
};

struct Field {
  std::string qualifier = {};  ///< The table's alias or name.
  std::string name = "?column?";
  Type type = Type::text;
  std::uint32_t table_oid = 0;
  std::int16_t attribute = 0;
};
using Fields = std::vector<Field>;

struct Outcome {
  bool returns_rows = false;
  Fields fields = {};
  std::vector<Row> rows = {};
  std::string tag = {};  ///< "SELECT 3", "INSERT 0 1", ...
};

// One for each alternative of Statement but those that only concern the session. All names
// and types are checked before the first row is read.
[[nodiscard]] Outcome execute(Runtime& runtime, const Select& select);
/// Returns what the items of RETURNING make of the `rows` that were written to the table.
[[nodiscard]] Outcome returned(Runtime& runtime, const std::vector<Select::Item>& items,
                               Fields fields, std::vector<Row> rows);
[[nodiscard]] Outcome execute(Runtime& runtime, const Show& show);
[[nodiscard]] Outcome execute(Runtime& runtime, const Insert& insert);
/// In a transaction only.
[[nodiscard]] Outcome execute(Runtime& runtime, const Update& update);
[[nodiscard]] Outcome execute(Runtime& runtime, const Delete& erase);
[[nodiscard]] Outcome execute(Runtime& runtime, const CreateDatabase& create);
[[nodiscard]] Outcome execute(Runtime& runtime, const CreateTable& create);
[[nodiscard]] Outcome execute(Runtime& runtime, const SetClusterSetting& set);
[[nodiscard]] Outcome execute(Runtime& runtime, const RoleChange& change);
[[nodiscard]] Outcome execute(Runtime& runtime, const ZoneChange& change);
[[nodiscard]] Outcome execute(Runtime& runtime, const SplitTable& split);
[[nodiscard]] Outcome execute(Runtime& runtime, const ScatterTable& scatter);

// expression.cpp

/// An expression whose names are resolved and whose type is known.
struct Bound {
  Field field = {};
  std::function<Value(const Row&)> run = {};
};
/// `wanted` is the type that an untyped literal takes in this place.
[[nodiscard]] Bound bind_expression(const Runtime& runtime, const Fields& fields, const Expr& expr,
                                    std::optional<Type> wanted = std::nullopt);
/// Of WHERE, ON, AND, ...: false for NULL. Throws unless it is a boolean.
[[nodiscard]] std::function<bool(const Row&)> bind_condition(const Runtime& runtime,
                                                             const Fields& fields, const Expr& expr,
                                                             const std::string& clause);

// arithmetic.cpp

/// `op` is one of + - * %, and `type` that of the result.
[[nodiscard]] Value calculate(char op, Type type, const Value& left, const Value& right);
[[nodiscard]] Bound bind_arithmetic(char op, Bound left, Bound right);
[[nodiscard]] Bound bind_case(const Runtime& runtime, const Fields& fields, const Expr& expr);

// source.cpp

/// A table or a join, its names resolved and its rows not read yet.
struct Relation {
  Fields fields = {};
  std::function<std::vector<Row>()> read = {};
};
/// `where` limits what is read of a single table; the rows must still be checked.
[[nodiscard]] Relation relation(Runtime& runtime, const std::vector<Source>& from,
                                const std::optional<Expr>& where = {});
[[nodiscard]] Relation relation(Runtime& runtime, const Show& show);  ///< show.cpp
[[nodiscard]] Fields fields_of(const TableSchema& schema, const std::string& qualifier);

struct Located {
  Table* table = nullptr;
  std::string database;
  std::string schema;
  std::string name;
  Context context;  ///< For the table's reads and writes.
};
/// Throws 42P01 when there is no such table.
[[nodiscard]] Located locate(const Runtime& runtime, const std::vector<std::string>& path);
/// Returns the name with the database of its table. Throws 42P01 when there is no such table.
[[nodiscard]] ZoneName resolve(const Runtime& runtime, ZoneName name);
/// Throws 42501 if allow_unsafe_internals is off.
void check_internals_are_open(const Runtime& runtime);
/// The path as the server writes it in messages.
[[nodiscard]] std::string written(const std::vector<std::string>& path);

}  // namespace faultline::sim::sql
