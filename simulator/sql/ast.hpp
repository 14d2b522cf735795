#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "simulator/sql/catalog.hpp"

namespace faultline::sim::sql {

// What the parser makes of a statement. Plain data; no name is resolved yet.

enum class ExprKind : std::uint8_t {
  null,
  boolean,    ///< text: "true" or "false"
  number,     ///< text
  string,     ///< text
  parameter,  ///< text: its number
  column,     ///< path
  star,       ///< path of the qualifier, possibly empty
  negation,   ///< NOT
  binary,     ///< text: "and", "or", "=", "like", "->", ...
  is_null,    ///< negated: IS NOT NULL
  in_list,    ///< children: the value, then the list
  cast,       ///< children[0] to type
  call,       ///< path is the function's name
  choice,     ///< CASE; children: a condition, its value, the next condition, ...
};

struct Expr {
  ExprKind kind = ExprKind::null;
  std::string text = {};
  std::vector<std::string> path = {};
  std::vector<Expr> children = {};
  Type type = Type::unknown;
  bool negated = false;

  bool operator==(const Expr&) const = default;
};

/// SHOW, as a statement or in brackets as a table.
struct Show {
  enum class Topic : std::uint8_t {
    variable,
    cluster_setting,
    databases,
    tables,
    ranges,
    cluster_ranges,
    zones
  };
  Topic topic = Topic::variable;
  std::string name = {};                  ///< Of the variable or setting.
  std::vector<std::string> path = {};     ///< ranges: the table.
  std::vector<std::string> options = {};  ///< ranges: what follows WITH.
  std::optional<ZoneName> zone = {};      ///< zones: absent for all of them.
};

enum class Join : std::uint8_t { cross, inner, left };

struct Source {
  std::vector<std::string> path = {};
  std::optional<Show> show = {};  ///< Instead of a path.
  std::string alias = {};
  Join join = Join::cross;  ///< With all sources before this one.
  std::optional<Expr> on = {};
};

struct Select {
  struct Item {
    Expr expr;
    std::string alias;
  };
  struct Order {
    Expr expr;
    bool descending = false;
  };
  std::vector<Item> items = {};
  std::vector<Source> from = {};
  std::optional<Expr> where = {};
  std::vector<Expr> group_by = {};
  std::vector<Order> order_by = {};
  std::optional<Expr> limit = {};
  std::optional<Expr> as_of = {};  ///< AS OF SYSTEM TIME.
};

struct Insert {
  std::vector<std::string> path = {};
  std::vector<std::string> columns = {};  ///< Empty: all of them.
  std::vector<std::vector<Expr>> rows = {};
  bool upsert = false;
  std::vector<Select::Item> returning = {};
};

struct Update {
  Source from = {};
  std::vector<std::string> columns = {};
  std::vector<Expr> values = {};  ///< One for each column.
  std::optional<Expr> where = {};
  std::vector<Select::Item> returning = {};
};

struct Delete {
  Source from = {};
  std::optional<Expr> where = {};
  std::vector<Select::Item> returning = {};
};

struct Deallocate {
  std::optional<std::string> name = {};  ///< Empty: ALL.
};

struct CreateDatabase {
  std::string name = {};
  bool if_not_exists = false;
};

struct CreateTable {
  std::vector<std::string> path = {};
  TableSchema schema = {};
  bool if_not_exists = false;
};

struct SetVariable {
  std::string name = {};
  std::string value = {};
};

struct SetClusterSetting {
  std::string name = {};
  std::string value = {};
};

/// ALTER TABLE ... SPLIT AT VALUES.
struct SplitTable {
  std::vector<std::string> path = {};
  std::vector<std::vector<Expr>> keys = {};
};

/// ALTER TABLE ... SCATTER.
struct ScatterTable {
  std::vector<std::string> path = {};
  std::vector<std::vector<Expr>> span = {};  ///< FROM and TO; empty: the whole table.
};

/// The last three are about the savepoint cockroach_restart, the only one that is simulated.
enum class Transaction : std::uint8_t {
  begin,
  begin_read_only,
  begin_read_write,
  commit,
  rollback,
  savepoint,
  release,
  restart
};

using Statement = std::variant<Select, Show, Insert, Update, Delete, CreateDatabase, CreateTable,
                               SetVariable, SetClusterSetting, Transaction, RoleChange, ZoneChange,
                               SplitTable, ScatterTable, Deallocate>;

}  // namespace faultline::sim::sql
