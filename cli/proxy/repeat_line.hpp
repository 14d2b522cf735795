#pragma once

#include <string>

#include "cli/proxy/sweep.hpp"

namespace faultline::cli::proxy {

/// Returns the command line that repeats one try of a sweep, on the same database and without the
/// passwords in `secrets`. `flag` is added unless it is empty.
[[nodiscard]] std::string repeat_line(const SweepOrder& order,
                                      const std::vector<std::string>& secrets,
                                      const std::string& kind, const FaultWords& words,
                                      const std::string& flag);

}  // namespace faultline::cli::proxy
