#pragma once

#include <string>
#include <vector>

#include <nlohmann/json_fwd.hpp>

#include "cli/commands/scenario_run.hpp"

namespace faultline::cli {

// What `faultline run` writes of its runs. There is at least one.

/// A run that did not pass before one that did; then one with a report; then by exit code, and by
/// how long clients suffered.
[[nodiscard]] const RunEnd& worst_of(const std::vector<RunEnd>& runs);

[[nodiscard]] std::string runs_junit(const std::vector<RunEnd>& runs);
[[nodiscard]] nlohmann::json runs_json(const std::vector<RunEnd>& runs);
/// With `session` it has the replay, if the exporter still answers.
[[nodiscard]] std::string run_html(const RunEnd& run, Session* session);

/// For a report that is open, and is written as it is after Ctrl-C.
void mark_interrupted(report::Report& report);

}  // namespace faultline::cli
