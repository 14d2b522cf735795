#pragma once

#include <string>
#include <vector>

#include <CLI/CLI.hpp>
#include <nlohmann/json_fwd.hpp>

#include "cli/faults/fault_order.hpp"
#include "cli/program/session.hpp"

namespace faultline::cli {

// Flags that several commands have.

/// Repeatable, and each one may be a comma list.
void add_list(CLI::App& command, const std::string& flag, std::vector<std::string>& values,
              const std::string& type, const std::string& help);

/// "60s", "5m".
CLI::Option* add_duration(CLI::App& command, const std::string& flag, milliseconds& value,
                          const std::string& help);

/// KIND, TARGET and everything else that describes a fault. `wish` outlives the command.
void add_fault_flags(CLI::App& command, FaultWish& wish);

struct PlannedFault {
  nlohmann::json order;              ///< The body for POST /faults.
  client::Received<api::Plan> plan;  ///< What chaosd says of it.
};

/// Has chaosd plan what the flags ask for.
[[nodiscard]] Result<PlannedFault> plan_fault(Session& session, const FaultWish& wish);

}  // namespace faultline::cli
