#pragma once

#include <cstdint>
#include <span>
#include <string_view>

#include "simulator/sql/lexer.hpp"

namespace faultline::sim::sql {

// These functions know what CockroachDB accepts beyond the simulator. They tell a user's mistake
// from a gap in the simulator, which is error 0A000.

enum class NameKind : std::uint8_t { function, type, variable, show_topic, table, value };

/// Returns whether CockroachDB has something of that kind and name. Only common names are listed.
[[nodiscard]] bool real_server_has(NameKind kind, std::string_view name);

/// Returns whether no server could parse the statement, which must have at least one token. The
/// simulator does not have the whole grammar, so in doubt it returns false.
[[nodiscard]] bool is_surely_malformed(std::span<const Token> statement);

}  // namespace faultline::sim::sql
