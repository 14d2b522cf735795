#pragma once

#include <cstdint>
#include <span>
#include <string_view>

#include "simulator/sql/lexer.hpp"

namespace faultline::sim::sql {

// What CockroachDB accepts beyond the simulator. This tells a user's mistake from a gap in the
// simulator, which is error 0A000.

enum class NameKind : std::uint8_t { function, type, variable, show_topic, table, value };

/// Whether CockroachDB has something of that name. Only the common ones are listed.
[[nodiscard]] bool real_server_has(NameKind kind, std::string_view name);

/// Whether no server could parse the statement, which has at least one token. The simulator does
/// not have the whole grammar, so in doubt it is not.
[[nodiscard]] bool is_surely_malformed(std::span<const Token> statement);

}  // namespace faultline::sim::sql
