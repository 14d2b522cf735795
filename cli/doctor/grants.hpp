#pragma once

#include <string>
#include <vector>

#include "cli/doctor/checks.hpp"

namespace faultline::cli {

/// What the user may not do, out of the errors of the sources of a Snapshot and `refusals`: one
/// line for each missing privilege, with what does not work, and one with the statement to paste.
/// Pure.
[[nodiscard]] std::vector<Check> check_grants(const ClusterSnapshot& state,
                                              const std::vector<std::string>& refusals);

}  // namespace faultline::cli
