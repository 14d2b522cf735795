#include <algorithm>
#include <map>
#include <span>

#include "simulator/sql/datum.hpp"
#include "simulator/sql/execute.hpp"
#include "simulator/sql/failure.hpp"
#include "simulator/sql/types.hpp"

namespace faultline::sim::sql {
namespace {

/// The rows that make one row of the answer. Without GROUP BY and aggregates each row is a
/// group of its own.
using Group = std::span<const Row* const>;

struct Item {
  Field field;
  std::function<Value(Group)> run;
};

struct Key {
  std::size_t at = 0;
  bool descending = false;
};

bool is_aggregate(const Expr& expr) {
  if (expr.kind != ExprKind::call || expr.path.size() != 1) return false;
  const std::string& name = expr.path.front();
  return name == "count" || name == "sum" || name == "min" || name == "max";
}

bool has_aggregate(const Expr& expr) {
  return is_aggregate(expr) || std::ranges::any_of(expr.children, has_aggregate);
}

Value aggregate(const std::string& name, const std::function<Value(const Row&)>& argument,
                Type type, Group rows) {
  std::int64_t count = 0;
  Value result = Null{};
  for (const Row* row : rows) {
    const Value value = argument(*row);
    if (is_null(value)) continue;
    ++count;
    if (name == "sum") result = is_null(result) ? value : calculate('+', type, result, value);
    const int side = is_null(result) ? 0 : order(value, result);
    const bool better = is_null(result) || (name == "min" ? side < 0 : side > 0);
    if ((name == "min" || name == "max") && better) result = value;
  }
  return name == "count" ? Value(count) : result;
}

/// One SELECT over its sources.
class Selection {
 public:
  Selection(Runtime& runtime, const Select& select, Relation source)
      : runtime_(runtime), source_(std::move(source)) {
    if (select.limit) limit_ = limit_of(*select.limit);
    if (select.where) where_ = bind_condition(runtime, source_.fields, *select.where, "WHERE");
    grouped_ = !select.group_by.empty() || std::ranges::any_of(select.items, [](const auto& item) {
      return is_aggregate(item.expr);
    });
    for (const Expr& key : select.group_by) {
      group_by_.push_back(key.kind == ExprKind::number
                              ? select.items[position(key, select.items.size())].expr
                              : key);
    }
    for (const Select::Item& item : select.items) add_item(item);
    width_ = items_.size();
    for (const Select::Order& order : select.order_by) {
      order_by_.push_back({order_column(order.expr), order.descending});
    }
  }

  Outcome run() {
    std::vector<Row> source_rows;
    if (limit_ != 0U && !runtime_.only_describes()) source_rows = source_.read();
    if (where_) std::erase_if(source_rows, [&](const Row& row) { return !where_(row); });
    std::vector<Row> rows;
    if (grouped_) {
      for (const auto& [key, members] : groups(source_rows)) rows.push_back(answer(members));
    } else {
      rows = std::move(source_rows);  // A fleet's million rows are not held twice.
      for (Row& row : rows) {
        const Row* one = &row;
        row = answer({&one, 1});
      }
    }
    const auto comes_before = [&](const Row& left, const Row& right) {
      for (const Key& key : order_by_) {
        const int side = order(left[key.at], right[key.at]);
        if (side != 0) return (side < 0) != key.descending;
      }
      return false;
    };
    if (!order_by_.empty()) std::ranges::stable_sort(rows, comes_before);
    if (limit_) rows.resize(std::min(rows.size(), *limit_));
    for (Row& row : rows) row.resize(width_);
    Outcome outcome{true, {}, std::move(rows), ""};
    for (std::size_t at = 0; at < width_; ++at) outcome.fields.push_back(items_[at].field);
    outcome.tag = "SELECT " + std::to_string(outcome.rows.size());
    return outcome;
  }

 private:
  [[nodiscard]] std::optional<std::size_t> limit_of(const Expr& expr) const {
    const Bound bound = bind_expression(runtime_, {}, expr, Type::int8);
    const Value count = cast(bound.run({}), bound.field.type, Type::int8);
    if (is_null(count)) return std::nullopt;
    if (std::get<std::int64_t>(count) < 0) throw failure("2201W", "negative value for LIMIT");
    return static_cast<std::size_t>(std::get<std::int64_t>(count));
  }

  [[nodiscard]] static std::size_t position(const Expr& expr, std::size_t count) {
    const Value number = from_text(expr.text, Type::int8);
    const auto at = static_cast<std::size_t>(std::get<std::int64_t>(number)) - 1;
    if (at < count) return at;
    throw failure("42P10", "position " + expr.text + " is not in select list");
  }

  void add_item(const Select::Item& item) {
    if (item.expr.kind == ExprKind::star) return add_star(item.expr);
    items_.push_back(is_aggregate(item.expr) ? aggregate_item(item.expr) : plain_item(item.expr));
    if (!item.alias.empty()) items_.back().field.name = item.alias;
  }

  void add_star(const Expr& star) {
    const std::size_t before = items_.size();
    for (const Field& field : source_.fields) {
      if (!star.path.empty() && field.qualifier != star.path.back()) continue;
      items_.push_back(plain_item({ExprKind::column, "", {field.qualifier, field.name}}));
    }
    if (items_.size() == before) throw failure("42P01", "no table for \"*\"");
  }

  Item plain_item(const Expr& expr) const {
    // "n.node_id" and "node_id" are the same column.
    const bool is_key = std::ranges::any_of(group_by_, [&](const Expr& key) {
      const bool columns = key.kind == ExprKind::column && expr.kind == ExprKind::column;
      return key == expr || (columns && key.path.back() == expr.path.back());
    });
    if (has_aggregate(expr) || (grouped_ && !is_key && expr.kind != ExprKind::column)) {
      throw unsupported("aggregates other than a plain count, sum, min or max");
    }
    if (grouped_ && !is_key) {
      throw failure(
          "42803", "column \"" + written(expr.path) +
                       "\" must appear in the GROUP BY clause or be used in an aggregate function");
    }
    Bound bound = bind_expression(runtime_, source_.fields, expr);
    return {bound.field, [run = std::move(bound.run)](Group rows) { return run(*rows.front()); }};
  }

  Item aggregate_item(const Expr& expr) const {
    const std::string& name = expr.path.front();
    if (expr.children.size() != 1) throw undefined_function(name + "()");
    const bool star = expr.children[0].kind == ExprKind::star;
    if (star && name != "count") throw undefined_function(name + "(*)");
    const Expr one{ExprKind::boolean, "true"};
    Bound argument = bind_expression(runtime_, source_.fields, star ? one : expr.children[0]);
    Field field{"", name, argument.field.type};
    if (name == "count") field.type = Type::int8;
    if (name == "sum") {
      if (!is_number(field.type)) {
        throw undefined_function("sum(" + short_name(field.type) + ")");
      }
      if (field.type == Type::int8) field.type = Type::decimal;
    }
    return {field, [name, type = argument.field.type, run = std::move(argument.run)](Group rows) {
              return aggregate(name, run, type, rows);
            }};
  }

  // By position, by the name of an item, or by any expression over the source.
  std::size_t order_column(const Expr& expr) {
    if (expr.kind == ExprKind::number) return position(expr, width_);
    for (std::size_t at = 0; at < width_; ++at) {
      if (expr.kind == ExprKind::column && expr.path.size() == 1 &&
          items_[at].field.name == expr.path[0]) {
        return at;
      }
    }
    items_.push_back(is_aggregate(expr) ? aggregate_item(expr) : plain_item(expr));
    return items_.size() - 1;
  }

  [[nodiscard]] Row answer(Group members) const {
    Row row;
    row.reserve(items_.size());
    for (const Item& item : items_) row.push_back(item.run(members));
    return row;
  }

  struct Less {
    bool operator()(const Row& left, const Row& right) const {
      for (std::size_t at = 0; at < left.size(); ++at) {
        const int side = order(left[at], right[at]);
        if (side != 0) return side < 0;
      }
      return false;
    }
  };

  [[nodiscard]] std::map<Row, std::vector<const Row*>, Less> groups(
      const std::vector<Row>& rows) const {
    std::vector<Bound> keys;
    for (const Expr& key : group_by_)
      keys.push_back(bind_expression(runtime_, source_.fields, key));
    std::map<Row, std::vector<const Row*>, Less> made;
    // Aggregates of no rows are one row, unless there is a GROUP BY.
    if (keys.empty()) made[{}] = {};
    for (const Row& row : rows) {
      Row key;
      for (const Bound& each : keys) key.push_back(each.run(row));
      made[std::move(key)].push_back(&row);
    }
    return made;
  }

  Runtime& runtime_;
  Relation source_;
  std::optional<std::size_t> limit_;
  std::function<bool(const Row&)> where_;
  bool grouped_ = false;
  std::vector<Expr> group_by_;
  std::vector<Item> items_;  ///< Those of the answer, then those only for ORDER BY.
  std::size_t width_ = 0;
  std::vector<Key> order_by_;
};

/// Makes the statement read the rows of the time that `expr` names.
void read_as_of(Runtime& runtime, const Expr& expr) {
  if (expr.kind != ExprKind::string || expr.text.find('-', 1) == std::string::npos)
    throw unsupported("AS OF SYSTEM TIME without a timestamp such as '2026-01-31 12:00:00'");
  if (runtime.is_in_block) throw unsupported("AS OF SYSTEM TIME in a transaction");
  const auto time = std::get<Micros>(from_text(expr.text, Type::timestamptz));
  if (time > runtime.now)
    throw failure("22023", "AS OF SYSTEM TIME: cannot specify timestamp in the future");
  if (time.value <= 0) throw unsupported("AS OF SYSTEM TIME before 1970");
  runtime.context.as_of = runtime.now = time;
  runtime.pending = nullptr;
}

}  // namespace

Outcome returned(Runtime& runtime, const std::vector<Select::Item>& items, Fields fields,
                 std::vector<Row> rows) {
  if (items.empty()) return {};
  return Selection(runtime, {items}, {std::move(fields), [&] { return std::move(rows); }}).run();
}

Outcome execute(Runtime& runtime, const Select& select) {
  if (select.as_of) read_as_of(runtime, *select.as_of);
  try {
    return Selection(runtime, select, relation(runtime, select.from, select.where)).run();
  } catch (const Failure& thrown) {
    // These tables have only some of their columns.
    const bool reads_catalog = std::ranges::any_of(select.from, [](const Source& source) {
      return !source.path.empty() && source.path.back().starts_with("pg_");
    });
    if (reads_catalog && thrown.error.sqlstate == "42703") throw unsupported_catalog_query();
    throw;
  }
}

}  // namespace faultline::sim::sql
