#pragma once

#include <string>
#include <vector>

#include <CLI/CLI.hpp>

#include "common/base/clock.hpp"

namespace faultline::cli {

// Flags that several commands have.

/// Adds --locality. It is repeatable, and each one may be a comma list.
void add_locality(CLI::App& command, std::vector<std::string>& values, const std::string& help);

/// "60s", "5m".
CLI::Option* add_duration(CLI::App& command, const std::string& flag, milliseconds& value,
                          const std::string& help);

/// Returns user@host, the name in which nodes are reserved unless the user gives another.
[[nodiscard]] std::string default_holder();
/// Returns the value of --holder, or else of FAULTLINE_RESERVED_BY, or else `default_holder()`.
[[nodiscard]] std::string holder_or_default(const std::string& given);

}  // namespace faultline::cli
