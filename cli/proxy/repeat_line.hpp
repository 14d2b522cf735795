#pragma once

#include <string>

#include "cli/proxy/sweep.hpp"

namespace faultline::cli::proxy {

/// Returns the command line that repeats one try of a sweep, on the same database and without the
/// passwords of `server`.
[[nodiscard]] std::string repeat_line(const SweepOrder& order, const sql::ConnectionUrl& server,
                                      const std::string& kind, const FaultWords& words);

}  // namespace faultline::cli::proxy
