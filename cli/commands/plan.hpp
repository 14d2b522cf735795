#pragma once

#include <CLI/CLI.hpp>
#include <nlohmann/json.hpp>

#include "cli/faults/fault_order.hpp"
#include "cli/program/session.hpp"

namespace faultline::cli {

/// Holds a fault that chaosd has planned, for the commands `plan` and `fault`.
struct PlannedFault {
  nlohmann::json order;              ///< The body for POST /faults.
  client::Received<api::Plan> plan;  ///< What chaosd says of it.
};

/// Adds KIND, TARGET and everything else that describes a fault. `wish` outlives the command.
void add_fault_flags(CLI::App& command, FaultWish& wish);

/// Has chaosd plan what the flags ask for.
[[nodiscard]] Result<PlannedFault> plan_fault(Session& session, const FaultWish& wish);

}  // namespace faultline::cli
