#pragma once

#include <optional>
#include <string>

#include "simulator/host/impairments.hpp"

namespace faultline::sim::host {

/// Answers chaosd's control requests: hold, renew, release and holds. docs/reference/simulator.md
/// has their fields. Returns nothing if `request` is none of these.
[[nodiscard]] std::optional<std::string> answer_fault_control(Impairments& faults,
                                                              const std::string& request, Time now);

}  // namespace faultline::sim::host
