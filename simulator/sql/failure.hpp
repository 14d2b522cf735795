#pragma once

#include <string>
#include <string_view>

#include "simulator/sql/catalog.hpp"

namespace faultline::sim::sql {

// Inside this folder a statement that fails throws Failure, and nothing else. Session turns
// it into the SqlError that callers see.
struct Failure {
  SqlError error;
};

[[nodiscard]] Failure failure(std::string sqlstate, std::string message);

/// At the token that starts at `position`.
[[nodiscard]] Failure syntax_error(std::string_view sql, std::size_t position);
/// For a name that is either mistyped or missing from the simulator.
[[nodiscard]] Failure with_subset_hint(Failure unknown);
[[nodiscard]] Failure undefined_column(std::string_view name);
[[nodiscard]] Failure undefined_table(std::string_view name);
[[nodiscard]] Failure undefined_database(std::string_view name);
/// `signature` has the types of the arguments when only they are wrong.
[[nodiscard]] Failure undefined_function(std::string_view signature);
[[nodiscard]] Failure unparsable(std::string_view text, std::string_view type,
                                 std::string_view reason);
[[nodiscard]] Failure unsupported(std::string_view what);
[[nodiscard]] Failure unsupported_catalog_query();

/// Throws when the statement's deadline has passed or it was cancelled.
void check_patience(const Context& context);

/// The value of an answer of the catalog. Throws its error.
template <class T>
T take(SqlResult<T> result) {
  if (auto* error = std::get_if<SqlError>(&result)) throw Failure{std::move(*error)};
  return std::move(*std::get_if<T>(&result));
}

}  // namespace faultline::sim::sql
