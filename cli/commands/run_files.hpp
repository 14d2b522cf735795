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

[[nodiscard]] std::string runs_junit(const std::vector<RunEnd>& runs);
[[nodiscard]] nlohmann::json runs_json(const std::vector<RunEnd>& runs);
/// Returns the run's HTML report. With `session` it has the replay, if the exporter still answers.
[[nodiscard]] std::string run_html(const RunEnd& run, Session* session);

/// Marks a report that is still open as interrupted, so that it can be written after Ctrl-C.
void mark_interrupted(report::Report& report);

}  // namespace faultline::cli
