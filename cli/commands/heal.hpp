#pragma once

#include <nlohmann/json_fwd.hpp>

#include "cli/client/interrupt.hpp"
#include "cli/client/watches.hpp"
#include "cli/program/session.hpp"

namespace faultline::cli {

/// Returns what --output json prints: each fault as chaosd sent it.
[[nodiscard]] nlohmann::json faults_json(const ReceivedFaults& faults);

/// Waits until chaosd has reverted these faults, says so for each one, and prints them as JSON if
/// that is wanted. kNotReverted if it takes over a minute, kInterrupted after Ctrl-C.
[[nodiscard]] int await_reverted(Session& session, const Interrupt& interrupt,
                                 ReceivedFaults faults);

}  // namespace faultline::cli
