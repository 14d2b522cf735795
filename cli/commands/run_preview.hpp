#pragma once

#include <string>

#include "cli/commands/scenario_run.hpp"

namespace faultline::cli {

// What `faultline run` finds out before it breaks anything.

/// What this cluster or chaosd lacks for the scenario; empty if nothing. `checked` is what
/// ScenarioRunner::check said. A mistake in the file, a daemon that is away and a node that is down
/// are no such reason.
[[nodiscard]] std::string why_unsupported(Session& session, const Scenario& scenario,
                                          const Status& checked);

/// Prints the steps with their plans, the workload and the checks.
[[nodiscard]] RunEnd dry_run(Session& session, ScenarioRunner& runner, const Scenario& scenario);

/// Why the steady state of the scenario does not hold in that state of the exporter; empty if it
/// does. chaosd decides that again when the run begins. Pure.
[[nodiscard]] std::string why_not_steady(const Scenario& scenario, const ClusterSnapshot& state);

/// Which nodes the exporter waits for; empty: none, or it does not say.
[[nodiscard]] std::string why_not_caught_up(Session& session);

/// Where the user's SQL goes. `arguments`: of DirectFlags. Before the first thread.
[[nodiscard]] Result<workload::SqlAccess> find_sql_access(
    const std::vector<std::string>& arguments);

}  // namespace faultline::cli
