#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include <CLI/CLI.hpp>

namespace faultline::cli {

// What is said about the command line outside of --help, all of it from the definitions that the
// parser uses, so that it is never out of date. Pure.

/// "faultline can-i stop"
[[nodiscard]] std::string full_name(const CLI::App& command);

/// What shells call with the words so far, the last one unfinished.
inline constexpr std::string_view kCompleteCommand = "__complete";

struct Candidate {
  std::string word;
  std::string description;
};

/// Returns the values that an argument or a flag of a command is known to take.
using KnownNames = std::function<std::vector<Candidate>(const CLI::App&, const CLI::Option&)>;

/// Commands, flags and values that may stand where the last of `words` stands.
[[nodiscard]] std::vector<Candidate> complete(const CLI::App& app,
                                              const std::vector<std::string>& words,
                                              const KnownNames& known = {});

/// The man page, as troff.
[[nodiscard]] std::string manual_page(const CLI::App& app, std::string_view version);

}  // namespace faultline::cli
