// Evaluates the SQL operators +, -, * and %, and CASE expressions.
#include <algorithm>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "simulator/sql/datum.hpp"
#include "simulator/sql/execute.hpp"
#include "simulator/sql/failure.hpp"
#include "simulator/sql/types.hpp"

namespace faultline::sim::sql {
namespace {

std::int64_t whole_result(char op, std::int64_t left, std::int64_t right) {
  if (op == '%') {
    if (right == 0) throw failure("22012", "division by zero");
    return right == -1 ? 0 : left % right;
  }
  std::int64_t made = 0;
  const bool overflows = op == '+'   ? __builtin_add_overflow(left, right, &made)
                         : op == '-' ? __builtin_sub_overflow(left, right, &made)
                                     : __builtin_mul_overflow(left, right, &made);
  if (overflows) throw failure("22003", "integer out of range");
  return made;
}

/// Holds a decimal of up to 18 digits: 1.50 is 150 with two places.
struct Fixed {
  std::int64_t digits = 0;
  std::size_t places = 0;
};

Fixed fixed_of(const Value& value) {
  std::string text = to_text(value, Type::decimal);
  const auto point = text.find('.');
  const std::size_t places = point == std::string::npos ? 0 : text.size() - point - 1;
  std::erase(text, '.');
  return {std::get<std::int64_t>(from_text(text, Type::int8)), places};
}

std::string decimal_result(char op, Fixed left, Fixed right) {
  while (op != '*' && left.places != right.places) {
    Fixed& coarser = left.places < right.places ? left : right;
    coarser = {whole_result('*', coarser.digits, 10), coarser.places + 1};
  }
  const std::size_t places = left.places + (op == '*' ? right.places : 0);
  const std::int64_t digits = whole_result(op, left.digits, right.digits);
  std::string text = std::to_string(digits).substr(digits < 0 ? 1 : 0);
  if (text.size() <= places) text.insert(0, places + 1 - text.size(), '0');
  if (places > 0) text.insert(text.size() - places, 1, '.');
  return (digits < 0 ? "-" : "") + text;
}

}  // namespace

Value calculate(char op, Type type, const Value& left, const Value& right) {
  if (is_null(left) || is_null(right)) return Null{};
  if (type == Type::decimal) return decimal_result(op, fixed_of(left), fixed_of(right));
  if (type == Type::int8) {
    return whole_result(op, std::get<std::int64_t>(left), std::get<std::int64_t>(right));
  }
  if (op == '%') throw unsupported("% of floats");
  const double one = std::get<double>(left);
  const double other = std::get<double>(right);
  return op == '+' ? one + other : op == '-' ? one - other : one * other;
}

Bound bind_arithmetic(char op, Bound left, Bound right) {
  const Type one = left.field.type;
  const Type other = right.field.type;
  if (!is_number(one) || !is_number(other) || (one == Type::float8) != (other == Type::float8)) {
    throw failure("22023", "unsupported binary operator: <" + short_name(one) + "> " + op + " <" +
                               short_name(other) + ">");
  }
  Bound made;
  made.field.type = one == other ? one : Type::decimal;
  made.run = [op, type = made.field.type, a = std::move(left.run), b = std::move(right.run)](
                 const Row& row) { return calculate(op, type, a(row), b(row)); };
  return made;
}

Bound bind_case(const Runtime& runtime, const Fields& fields, const Expr& expr) {
  std::vector<std::function<bool(const Row&)>> conditions;
  std::vector<Bound> results;
  std::optional<Type> type;
  for (std::size_t at = 0; at < expr.children.size(); at += 2) {
    conditions.push_back(bind_condition(runtime, fields, expr.children[at], "CASE WHEN"));
    results.push_back(bind_expression(runtime, fields, expr.children[at + 1], type));
    const Type found = results.back().field.type;
    if (found == Type::unknown) continue;
    if (type && found != *type) {
      throw failure("22023", "incompatible value type: expected " + short_name(*type) +
                                 ", found type " + short_name(found));
    }
    type = found;
  }
  return {{"", "case", type.value_or(Type::unknown)},
          [conditions = std::move(conditions), results = std::move(results)](const Row& row) {
            for (std::size_t at = 0; at < conditions.size(); ++at) {
              if (conditions[at](row)) return results[at].run(row);
            }
            return Value{Null{}};
          }};
}

}  // namespace faultline::sim::sql
