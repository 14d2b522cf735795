#pragma once

#include <vector>

#include "cli/doctor/checks.hpp"

namespace faultline::cli {

/// Checks that the exporter and chaosd know of each other, that every node has a target, and that
/// the probe is on. `targets` is chaosd's list, or the error from asking. The function is pure.
[[nodiscard]] std::vector<Check> check_wiring(const ClusterSnapshot& state,
                                              const Result<api::TargetList>& targets,
                                              const SetupAdvice& advice = kOnMachines);

}  // namespace faultline::cli
