#pragma once

#include <string>
#include <string_view>

#include "simulator/sql/catalog.hpp"

namespace faultline::sim::sql {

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
[[nodiscard]] Failure query_canceled();
[[nodiscard]] Failure query_timed_out();

/// Throws when the statement's deadline has passed or it was cancelled.
void check_patience(const Context& context);

}  // namespace faultline::sim::sql
