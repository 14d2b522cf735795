#include "simulator/sql/failure.hpp"

#include <algorithm>
#include <cctype>

#include "common/base/text.hpp"

namespace faultline::sim::sql {
namespace {

std::string in_quotes(std::string_view text) { return '"' + std::string(text) + '"'; }

bool is_word(char c) {
  return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '_' || c == '$';
}

// The token that starts at `position`, without the quotes of a string, as the server repeats
// it in 'at or near "..."'.
std::string token_at(std::string_view sql, std::size_t position) {
  std::size_t end = position;
  if (is_word(sql[position])) {
    while (end < sql.size() && is_word(sql[end])) ++end;
  } else if (sql[position] == '\'' || sql[position] == '"') {
    end = sql.find(sql[position], position + 1);
    end = end == std::string_view::npos ? sql.size() : end;
    return std::string(sql.substr(position + 1, end - position - 1));
  } else {
    ++end;
  }
  return lower(sql.substr(position, end - position));
}

}  // namespace

Failure syntax_error(std::string_view sql, std::size_t position) {
  const std::string near = position >= sql.size() ? "EOF" : token_at(sql, position);
  Failure made = failure("42601", "at or near " + in_quotes(near) + ": syntax error", "lexer.go",
                         246, "Error");
  // The detail repeats the text up to the end of the offending line, and a caret under it.
  const std::size_t from = std::min(position, sql.size());
  const std::size_t line_end = std::min(sql.find('\n', from), sql.size());
  const std::size_t before = from == 0 ? std::string_view::npos : sql.rfind('\n', from - 1);
  const std::size_t line_start = before == std::string_view::npos ? 0 : before + 1;
  made.error.detail = "source SQL:\n" + std::string(sql.substr(0, line_end)) + "\n" +
                      std::string(from - line_start, ' ') + "^";
  return made;
}

Failure with_subset_hint(Failure unknown) {
  unknown.error.hint =
      "This simulated node supports a subset of SQL. CockroachDB may know that name. "
      "To test an application that needs it, give `faultline proxy` the URL of a PostgreSQL "
      "server.";
  return unknown;
}

Failure undefined_column(std::string_view name) {
  return failure("42703", "column " + in_quotes(name) + " does not exist", "column_resolver.go",
                 196, "NewUndefinedColumnError");
}

Failure undefined_table(std::string_view name) {
  return failure("42P01", "relation " + in_quotes(name) + " does not exist", "errors.go", 161,
                 "NewUndefinedRelationError");
}

Failure undefined_database(std::string_view name) {
  return failure("3D000", "database " + in_quotes(name) + " does not exist", "errors.go", 129,
                 "NewUndefinedDatabaseError");
}

Failure undefined_function(std::string_view signature) {
  const bool known = signature.find('(') != std::string_view::npos;
  return with_subset_hint(
      failure("42883", known ? "unknown signature: " + std::string(signature)
                             : "unknown function: " + std::string(signature) + "()"));
}

Failure unparsable(std::string_view text, std::string_view type, std::string_view reason) {
  return failure("22P02",
                 "could not parse " + in_quotes(text) + " as type " + std::string(type) +
                     (reason.empty() ? "" : ": " + std::string(reason)),
                 "datum.go", 274, "MakeParseError");
}

Failure unsupported(std::string_view what) {
  return failure("0A000", "unimplemented: " + std::string(what) +
                              " (this simulated node supports a subset of SQL; for more, use "
                              "PostgreSQL or CockroachDB)");
}

Failure unsupported_catalog_query() { return unsupported("this query of pg_catalog"); }

Failure query_canceled() {
  return failure("57014", "query execution canceled", "cancel_checker.go", 67, "init");
}

Failure query_timed_out() {
  return failure("57014", "query execution canceled due to statement timeout", "errors.go", 254,
                 "init");
}

void check_patience(const Context& context) {
  if (context.cancelled != nullptr && context.cancelled->load()) throw query_canceled();
  if (context.deadline && std::chrono::steady_clock::now() >= *context.deadline) {
    throw query_timed_out();
  }
}

}  // namespace faultline::sim::sql
