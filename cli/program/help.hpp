#pragma once

#include <string>

#include <CLI/CLI.hpp>

namespace faultline::cli {

/// Groups the program's commands by task, lists them before its flags, and gives each its examples.
/// Call it once, after all commands were added.
void arrange_help(CLI::App& app);

/// Returns what `faultline` prints without arguments: its commands, on one screen.
[[nodiscard]] std::string short_help(const CLI::App& app);

/// Returns the kinds of fault with their parameters, for the help of `fault` and `plan`.
[[nodiscard]] std::string fault_kinds_text();

}  // namespace faultline::cli
