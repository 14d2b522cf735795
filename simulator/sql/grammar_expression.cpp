#include <array>

#include "simulator/sql/failure.hpp"
#include "simulator/sql/grammar.hpp"
#include "simulator/sql/real_server.hpp"
#include "simulator/sql/types.hpp"

namespace faultline::sim::sql {
namespace {

constexpr int kOperatorsMax = 1000;

}  // namespace

Expr Grammar::operation(std::string text, Expr left, Expr right) {
  if (++operators_count_ > kOperatorsMax)
    throw failure("54001", "statement has too many operators");
  Expr made{ExprKind::binary, std::move(text)};
  made.children.push_back(std::move(left));
  made.children.push_back(std::move(right));
  return made;
}

Expr Grammar::expression() {
  Expr left = conjunction();
  while (take_word("or")) left = operation("or", std::move(left), conjunction());
  return left;
}

Expr Grammar::conjunction() {
  Expr left = negation();
  while (take_word("and")) left = operation("and", std::move(left), negation());
  return left;
}

Expr Grammar::negation() {
  const Deeper deeper(*this);
  if (!take_word("not")) return comparison();
  Expr made{ExprKind::negation};
  made.children.push_back(negation());
  return made;
}

Expr Grammar::comparison() {
  Expr left = sum();
  for (const std::string_view symbol : {"=", "<>", "!=", "<=", ">=", "<", ">", "~", "!~"}) {
    if (take_symbol(symbol)) {
      return operation(symbol == "!=" ? "<>" : std::string(symbol), std::move(left), sum());
    }
  }
  if (sees_symbol("(", 1) && take_word("operator")) {
    need_symbol("(");
    need_word("pg_catalog");
    for (const std::string_view symbol : {".", "~", ")"}) need_symbol(symbol);
    return operation("~", std::move(left), sum());
  }
  if (take_word("is")) {
    Expr made{ExprKind::is_null};
    made.negated = take_word("not");
    need_word("null");
    made.children.push_back(std::move(left));
    return made;
  }
  const bool negated = (sees_word("in", 1) || sees_word("like", 1)) && take_word("not");
  if (take_word("in")) {
    Expr made{ExprKind::in_list};
    made.negated = negated;
    made.children.push_back(std::move(left));
    need_symbol("(");
    for (Expr& each : expressions()) made.children.push_back(std::move(each));
    need_symbol(")");
    return made;
  }
  if (!take_word("like")) return left;
  Expr match = operation("like", std::move(left), sum());
  if (!negated) return match;
  Expr made{ExprKind::negation};
  made.children.push_back(std::move(match));
  return made;
}

Expr Grammar::sum() {
  Expr left = product();
  while (sees_symbol("+") || sees_symbol("-")) {
    std::string text = tokens_[at_++].text;
    left = operation(std::move(text), std::move(left), product());
  }
  return left;
}

Expr Grammar::product() {
  Expr left = member();
  while (sees_symbol("*") || sees_symbol("%")) {
    std::string text = tokens_[at_++].text;
    left = operation(std::move(text), std::move(left), member());
  }
  return left;
}

Expr Grammar::choice() {
  // Only a column: it is copied for each WHEN.
  std::optional<Expr> subject;
  if (!sees_word("when")) subject = Expr{ExprKind::column, "", dotted_name()};
  Expr made{ExprKind::choice};
  do {
    need_word("when");
    made.children.push_back(subject ? operation("=", *subject, expression()) : expression());
    need_word("then");
    made.children.push_back(expression());
  } while (sees_word("when"));
  if (take_word("else")) {
    made.children.push_back({ExprKind::boolean, "true"});
    made.children.push_back(expression());
  }
  need_word("end");
  return made;
}

Expr Grammar::member() {
  Expr left = primary();
  while (sees_symbol("->") || sees_symbol("->>")) {
    std::string text = tokens_[at_++].text;
    left = operation(std::move(text), std::move(left), primary());
  }
  return left;
}

std::vector<Expr> Grammar::expressions() {
  std::vector<Expr> found;
  do {
    found.push_back(expression());
  } while (take_symbol(","));
  return found;
}

Expr Grammar::primary() {
  Expr made;
  const bool minus = sees_symbol("-") && peek(1).kind == TokenKind::number;
  if (minus) ++at_;
  if (peek().kind == TokenKind::number) {
    made = {ExprKind::number, (minus ? "-" : "") + tokens_[at_++].text};
  } else if (peek().kind == TokenKind::string) {
    made = {ExprKind::string, tokens_[at_++].text};
  } else if (sees_word("true") || sees_word("false")) {
    made = {ExprKind::boolean, tokens_[at_++].text};
  } else if (take_word("case")) {
    made = choice();
  } else if (take_symbol("(")) {
    made = expression();
    need_symbol(")");
  } else if (!take_word("null")) {
    made = {ExprKind::column, "", dotted_name()};
    if (take_symbol("(")) {
      made.kind = ExprKind::call;
      if (take_symbol("*")) {
        made.children.push_back({ExprKind::star});
      } else if (!sees_symbol(")")) {
        made.children = expressions();
      }
      need_symbol(")");
    }
  }
  while (take_symbol("::")) {
    Expr operand = std::move(made);
    made = {ExprKind::cast};
    made.type = type_name();
    made.children.push_back(std::move(operand));
    if (++operators_count_ > kOperatorsMax) {
      throw failure("54001", "statement has too many operators");
    }
  }
  if (take_word("collate") && dotted_name().back() != "default") throw unsupported("COLLATE");
  return made;
}

Type Grammar::type_name() {
  const std::string name = identifier();
  const auto type = type_from_name(name);
  if (!type && (sees_symbol(".") || sees_symbol("("))) fail();
  if (!type && real_server_has(NameKind::type, name)) throw unsupported("the type " + name);
  if (!type) throw with_subset_hint(failure("42704", "type \"" + name + "\" does not exist"));
  return *type;
}

}  // namespace faultline::sim::sql
