#pragma once

#include <string>
#include <vector>

#include "cli/view/table.hpp"
#include "common/api/rolling_restart.hpp"

namespace faultline::cli {

/// Returns a table of the nodes still to be restarted, with their commands and, if known, batches.
[[nodiscard]] std::string restart_commands_text(std::vector<NodeRestart> nodes, Paint paint);
/// Formats the result of a dry run.
[[nodiscard]] std::string restart_preview_text(const RestartSummary& summary, Paint paint);
/// Formats each node's times, the output of commands that did not work, and how the run ended.
[[nodiscard]] std::string restart_summary_text(const RestartSummary& summary, Paint paint);

}  // namespace faultline::cli
