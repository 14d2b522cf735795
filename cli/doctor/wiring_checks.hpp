#pragma once

#include <vector>

#include <nlohmann/json_fwd.hpp>

#include "cli/doctor/checks.hpp"

namespace faultline::cli {

/// Whether the exporter and chaosd know of each other, every node has a target, and the probe is
/// on. `state` is a Snapshot; `targets` is chaosd's list, or why there is none. Pure.
[[nodiscard]] std::vector<Check> check_wiring(const nlohmann::json& state,
                                              const Result<nlohmann::json>& targets);

}  // namespace faultline::cli
