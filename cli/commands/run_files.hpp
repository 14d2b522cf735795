#pragma once

#include <string>
#include <vector>

#include <nlohmann/json_fwd.hpp>

#include "cli/commands/scenario_run.hpp"

namespace faultline::cli {

// These functions make the files that `faultline run` writes. `runs` must not be empty.

/// Returns the worst run. Runs that did not pass come first, then runs with a report, then the
/// highest exit code, and then the longest time until clients recovered.
[[nodiscard]] const RunEnd& worst_of(const std::vector<RunEnd>& runs);

/// Each run is a suite with a name of its own, which does not depend on how the run has ended.
[[nodiscard]] std::string runs_junit(const std::vector<RunEnd>& runs);
[[nodiscard]] nlohmann::json runs_json(const std::vector<RunEnd>& runs);
[[nodiscard]] std::string run_markdown(const RunEnd& run);
/// Returns the run's HTML report. With `session` it has the replay, if the exporter still answers.
[[nodiscard]] std::string run_html(const RunEnd& run, Session* session);

}  // namespace faultline::cli
