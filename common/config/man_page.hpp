#pragma once

#include <string>
#include <string_view>

#include <CLI/CLI.hpp>

namespace faultline::config {

// Man pages as troff, from the definitions that the parser uses. Pure.

/// Text without a meaning of its own in troff.
[[nodiscard]] std::string troff(std::string_view text);

/// The options of one command, each with its description, default and environment variable.
[[nodiscard]] std::string troff_options(const CLI::App& command);

/// The page's title and its section NAME.
[[nodiscard]] std::string troff_head(const std::string& program, const std::string& purpose,
                                     std::string_view version);

}  // namespace faultline::config
