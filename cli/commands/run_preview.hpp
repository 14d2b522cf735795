#pragma once

#include <string>

#include "cli/commands/scenario_run.hpp"
#include "cli/launch/run_record.hpp"

namespace faultline::cli {

// These functions make the checks that `faultline run` needs before it breaks anything.

/// Returns what this cluster or chaosd lacks for the scenario, or an empty string. `checked` is the
/// result of ScenarioRunner::check. A mistake in the file, an unreachable daemon and a node that is
/// down do not count.
[[nodiscard]] std::string why_unsupported(Session& session, const Scenario& scenario,
                                          const Status& checked);

/// Prints the steps with their plans, the workload and the checks.
[[nodiscard]] RunEnd dry_run(Session& session, ScenarioRunner& runner, const Scenario& scenario);

/// Returns why the scenario's steady state does not hold in `state`, or an empty string if it
/// holds. chaosd decides that again when the run begins. The function is pure.
[[nodiscard]] std::string why_not_steady(const Scenario& scenario, const ClusterSnapshot& state);

/// Returns a sentence on the nodes that have yet to catch up, or "" if the exporter names none.
[[nodiscard]] std::string why_not_caught_up(Session& session);

/// Finds where the user's SQL goes, from the `arguments` of DirectFlags. Call it before any thread.
[[nodiscard]] Result<workload::SqlAccess> find_sql_access(
    const std::vector<std::string>& arguments);

/// Makes this program resolve the names of containers as a running `faultline up` does. Returns the
/// `up` or `demo` that runs, if there is one.
[[nodiscard]] Result<std::optional<launch::RunRecord>> use_names_of_running_faultline();

}  // namespace faultline::cli
