#pragma once

#include <string>
#include <vector>

#include "cli/view/table.hpp"
#include "common/api/rolling_restart.hpp"

namespace faultline::cli {

/// The command of each node that is still to be restarted, with its batch if that is known.
[[nodiscard]] std::string restart_commands_text(std::vector<NodeRestart> nodes, Paint paint);
/// The result of a dry run.
[[nodiscard]] std::string restart_preview_text(const RestartSummary& summary, Paint paint);
/// Each node's times, the output of commands that did not work, and how the run ended.
[[nodiscard]] std::string restart_summary_text(const RestartSummary& summary, Paint paint);

}  // namespace faultline::cli
