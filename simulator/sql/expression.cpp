#include <algorithm>
#include <array>
#include <set>

#include "common/base/text.hpp"
#include "simulator/sql/datum.hpp"
#include "simulator/sql/execute.hpp"
#include "simulator/sql/failure.hpp"
#include "simulator/sql/functions.hpp"
#include "simulator/sql/real_server.hpp"
#include "simulator/sql/types.hpp"

namespace faultline::sim::sql {
namespace {

using Run = std::function<Value(const Row&)>;

Bound bound(Type type, Run run) {
  Bound made;
  made.field.type = type;
  made.run = std::move(run);
  return made;
}

Bound constant(Value value, Type type) {
  return bound(type, [value = std::move(value)](const Row&) { return value; });
}

bool takes(Type parameter, Type given) {
  return parameter == given || given == Type::unknown || (is_array(parameter) && is_array(given)) ||
         (is_text(parameter) && is_text(given));
}

/// Binds expressions over the fields of one source.
class Binder {
 public:
  Binder(const Runtime& runtime, const Fields& fields) : runtime_(runtime), fields_(fields) {}

  Bound bind(const Expr& expr, std::optional<Type> wanted = std::nullopt) {
    switch (expr.kind) {
      case ExprKind::null: return constant(Null{}, wanted.value_or(Type::unknown));
      case ExprKind::boolean: return constant(expr.text == "true", Type::boolean);
      case ExprKind::number: return number(expr.text, wanted);
      case ExprKind::string: {
        const Type type = wanted && *wanted != Type::unknown ? *wanted : Type::text;
        return constant(from_text(expr.text, type), type);
      }
      case ExprKind::parameter: return parameter(expr.text, wanted.value_or(Type::unknown));
      case ExprKind::column: return column(expr);
      case ExprKind::star: throw failure("42601", "cannot use \"*\" in this context");
      case ExprKind::negation: {
        Run run = boolean(expr.children[0], "NOT");
        return bound(Type::boolean, [run = std::move(run)](const Row& row) -> Value {
          const Value value = run(row);
          return is_null(value) ? value : Value(!std::get<bool>(value));
        });
      }
      case ExprKind::binary: return binary(expr);
      case ExprKind::is_null:
        return bound(Type::boolean,
                     [run = bind(expr.children[0]).run, negated = expr.negated](
                         const Row& row) -> Value { return is_null(run(row)) != negated; });
      case ExprKind::in_list: return in_list(expr);
      case ExprKind::cast: return cast_to(expr);
      case ExprKind::call: return call(expr);
      case ExprKind::choice: return bind_case(runtime_, fields_, expr);
    }
    throw unsupported("this expression");
  }

  Run boolean(const Expr& expr, const std::string& clause) {
    Bound made = bind(expr, Type::boolean);
    if (made.field.type == Type::boolean || made.field.type == Type::unknown) return made.run;
    throw failure("42804", "argument of " + clause + " must be type bool, not type " +
                               short_name(made.field.type));
  }

 private:
  static Bound number(const std::string& text, std::optional<Type> wanted) {
    Type type = text.find('.') == std::string::npos ? Type::int8 : Type::decimal;
    if (wanted == Type::float8 || wanted == Type::decimal) type = *wanted;
    return constant(from_text(text, type), type);
  }

  Bound parameter(const std::string& number, Type wanted) const {
    Parameters* const all = runtime_.parameters;
    const auto at = parse_integer<std::size_t>(number).value_or(1) - 1;
    if (runtime_.only_describes()) {
      all->types.resize(std::max(all->types.size(), at + 1), Type::unknown);
      all->values.resize(all->types.size());
      if (all->types[at] == Type::unknown)
        all->types[at] = wanted == Type::unknown ? Type::text : wanted;
    }
    if (all == nullptr || at >= all->values.size())
      throw failure("42P02", "no value provided for placeholder: $" + number);
    // A driver declares its own type of number, which need not be that of the column.
    const bool widens =
        is_number(all->types[at]) && (wanted == Type::float8 || wanted == Type::decimal);
    const Type type = widens ? wanted : all->types[at];
    return constant(cast(all->values[at], all->types[at], type), type);
  }

  Bound column(const Expr& expr) const {
    // A qualifier may be longer than the alias ("system.crdb_internal.t.c").
    const std::string qualifier = expr.path.size() > 1 ? expr.path[expr.path.size() - 2] : "";
    std::optional<std::size_t> found;
    for (std::size_t at = 0; at < fields_.size(); ++at) {
      const Field& field = fields_[at];
      if (field.name != expr.path.back()) continue;
      if (!qualifier.empty() && field.qualifier != qualifier) continue;
      if (found) {
        throw failure("42702", "column reference \"" + written(expr.path) + "\" is ambiguous");
      }
      found = at;
    }
    if (!found && real_server_has(NameKind::value, expr.path.back()))
      throw unsupported(expr.path.back());
    if (!found) throw undefined_column(written(expr.path));
    return {fields_[*found], [at = *found](const Row& row) { return row[at]; }};
  }

  static bool is_literal(const Expr& expr) {
    return expr.kind == ExprKind::string || expr.kind == ExprKind::null ||
           expr.kind == ExprKind::number || expr.kind == ExprKind::parameter;
  }

  // A literal takes the type of the other side.
  std::pair<Bound, Bound> pair(const Expr& left, const Expr& right, bool is_sum) {
    const bool is_open = left.kind == ExprKind::parameter && right.kind != ExprKind::parameter;
    if (is_open || (is_literal(left) && !is_literal(right))) {
      Bound second = bind(right);
      return {bind(left, second.field.type), std::move(second)};
    }
    Bound first = bind(left);
    if (is_sum && is_moment(first.field.type)) throw unsupported("INTERVAL");
    Bound second = bind(right, first.field.type);
    return {std::move(first), std::move(second)};
  }

  Bound binary(const Expr& expr) {
    const std::string& op = expr.text;
    if (op == "and" || op == "or") return logic(expr);
    if (op == "->" || op == "->>") return member(expr);
    auto [left, right] = pair(expr.children[0], expr.children[1], op == "+" || op == "-");
    if (op == "+" || op == "-" || op == "*" || op == "%") {
      return bind_arithmetic(op[0], std::move(left), std::move(right));
    }
    const Type one = left.field.type;
    const Type other = right.field.type;
    const bool texts = takes(Type::text, one) && takes(Type::text, other);
    const bool comparable = takes(one, other) || takes(other, one) ||
                            (is_number(one) && is_number(other)) ||
                            (is_moment(one) && is_moment(other));
    if (op == "like" || op.ends_with('~') ? !texts : !comparable) {
      throw failure("22023", "unsupported comparison operator: <" + short_name(one) + "> " + op +
                                 " <" + short_name(other) + ">");
    }
    if (one == Type::decimal && other == Type::decimal) {  // They are kept as text.
      left.run = [run = left.run](const Row& row) {
        return cast(run(row), Type::decimal, Type::float8);
      };
    }
    return bound(Type::boolean,
                 [op, a = std::move(left.run), b = std::move(right.run)](const Row& row) -> Value {
                   const Value first = a(row);
                   const Value second = b(row);
                   if (is_null(first) || is_null(second)) return Null{};
                   return holds(op, first, second);
                 });
  }

  static bool is_moment(Type type) { return type == Type::timestamp || type == Type::timestamptz; }

  static bool holds(const std::string& op, const Value& left, const Value& right) {
    if (op == "like") return like(std::get<std::string>(left), std::get<std::string>(right));
    if (op.ends_with('~')) {
      return matches_regex(std::get<std::string>(left), std::get<std::string>(right)) ==
             (op == "~");
    }
    const int side = order(left, right);
    if (side == 0) return op == "=" || op == "<=" || op == ">=";
    return op == "<>" || op[0] == (side < 0 ? '<' : '>');
  }

  // % matches any characters, _ any one.
  static bool like(std::string_view text, std::string_view pattern) {
    std::size_t at = 0;
    std::size_t next = 0;
    std::size_t star = std::string_view::npos;
    std::size_t resume = 0;
    while (at < text.size()) {
      if (next < pattern.size() && pattern[next] == '%') {
        star = next++;
        resume = at;
      } else if (next < pattern.size() && (pattern[next] == '_' || pattern[next] == text[at])) {
        ++next;
        ++at;
      } else if (star != std::string_view::npos) {
        next = star + 1;
        at = ++resume;
      } else {
        return false;
      }
    }
    return pattern.find_first_not_of('%', next) == std::string_view::npos;
  }

  Bound logic(const Expr& expr) {
    const bool decisive = expr.text == "or";
    const char* clause = decisive ? "OR" : "AND";
    Run left = boolean(expr.children[0], clause);
    Run right = boolean(expr.children[1], clause);
    return bound(Type::boolean,
                 [decisive, a = std::move(left), b = std::move(right)](const Row& row) -> Value {
                   const Value one = a(row);
                   if (!is_null(one) && std::get<bool>(one) == decisive) return decisive;
                   const Value other = b(row);
                   if (!is_null(other) && std::get<bool>(other) == decisive) return decisive;
                   return is_null(one) ? one : other;
                 });
  }

  Bound member(const Expr& expr) {
    Bound document = bind(expr.children[0], Type::jsonb);
    Bound key = bind(expr.children[1], Type::text);
    if (key.field.type == Type::int8) throw unsupported("elements of JSON arrays");
    if (!takes(Type::jsonb, document.field.type) || !takes(Type::text, key.field.type)) {
      throw failure("22023", "unsupported binary operator: <" + short_name(document.field.type) +
                                 "> " + expr.text + " <" + short_name(key.field.type) + ">");
    }
    const bool as_text = expr.text == "->>";
    return bound(
        as_text ? Type::text : Type::jsonb,
        [as_text, a = std::move(document.run), b = std::move(key.run)](const Row& row) -> Value {
          const Value from = a(row);
          const Value name = b(row);
          if (is_null(from) || is_null(name)) return Null{};
          return json_member(std::get<std::string>(from), std::get<std::string>(name), as_text);
        });
  }

  // NULL when nothing matches and one of the values is NULL.
  Bound in_list(const Expr& expr) {
    // Each read of a node's metrics compares thousands of names with dozens.
    std::set<std::string> texts;
    for (const Expr& one : expr.children) {
      if (one.kind == ExprKind::string) texts.insert(one.text);
    }
    if (texts.size() + 1 == expr.children.size() && expr.children[0].kind == ExprKind::column) {
      if (Bound left = bind(expr.children[0]); left.field.type == Type::text) {
        return bound(Type::boolean, [texts, run = left.run,
                                     negated = expr.negated](const Row& row) {
          const Value value = run(row);
          return is_null(value) ? value
                                : Value(texts.contains(std::get<std::string>(value)) != negated);
        });
      }
    }
    std::vector<Run> tests;
    for (std::size_t at = 1; at < expr.children.size(); ++at) {
      tests.push_back(
          binary({ExprKind::binary, "=", {}, {expr.children[0], expr.children[at]}}).run);
    }
    return bound(Type::boolean, [tests = std::move(tests), found = !expr.negated](const Row& row) {
      bool unknown = false;
      for (const Run& test : tests) {
        const Value equal = test(row);
        unknown = unknown || is_null(equal);
        if (!is_null(equal) && std::get<bool>(equal)) return Value(found);
      }
      return unknown ? Value(Null{}) : Value(!found);
    });
  }

  Bound cast_to(const Expr& expr) {
    const Type to = expr.type;
    Bound made =
        bind(expr.children[0], is_literal(expr.children[0]) ? std::optional(to) : std::nullopt);
    const Type from = made.field.type;
    const bool named = made.field.name != Field{}.name;
    made.field = {"", named ? made.field.name : short_name(to), to};
    made.run = [run = std::move(made.run), from, to](const Row& row) {
      return cast(run(row), from, to);
    };
    return made;
  }

  Bound call(const Expr& expr) {
    const std::string name = written(expr.path);
    const Function* function = &function_named(name);
    const std::vector<Type>& parameters = function->parameters;
    std::vector<Run> arguments;
    std::string given;
    bool matches = parameters.size() == expr.children.size();
    for (std::size_t at = 0; at < expr.children.size(); ++at) {
      const Type parameter = at < parameters.size() ? parameters[at] : Type::unknown;
      Bound argument = bind(expr.children[at], parameter);
      matches = matches && takes(parameter, argument.field.type);
      add_item(given, ", ", short_name(argument.field.type));
      arguments.push_back(std::move(argument.run));
    }
    if (!matches) throw undefined_function(name + "(" + given + ")");
    Bound made = bound(function->result,
                       [run = function->run, arguments = std::move(arguments),
                        &runtime = runtime_](const Row& row) -> Value {
                         Arguments values;
                         for (const Run& argument : arguments) {
                           values.push_back(argument(row));
                           if (is_null(values.back())) return Null{};
                         }
                         return run(runtime, values);
                       });
    made.field.name = expr.path.back();
    return made;
  }

  const Runtime& runtime_;
  const Fields& fields_;
};

}  // namespace

Bound bind_expression(const Runtime& runtime, const Fields& fields, const Expr& expr,
                      std::optional<Type> wanted) {
  return Binder(runtime, fields).bind(expr, wanted);
}

std::function<bool(const Row&)> bind_condition(const Runtime& runtime, const Fields& fields,
                                               const Expr& expr, const std::string& clause) {
  return [run = Binder(runtime, fields).boolean(expr, clause)](const Row& row) {
    const Value value = run(row);
    return !is_null(value) && std::get<bool>(value);
  };
}

}  // namespace faultline::sim::sql
