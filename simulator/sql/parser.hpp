#pragma once

#include <string_view>
#include <vector>

#include "simulator/sql/ast.hpp"

namespace faultline::sim::sql {

/// The statements of a text, separated by semicolons. Throws 42601 for what is surely a syntax
/// error, and 0A000 for all else that the simulator cannot parse.
[[nodiscard]] std::vector<Statement> parse(std::string_view sql);

}  // namespace faultline::sim::sql
