#pragma once

#include <string>
#include <vector>

#include "cli/launch/supervisor.hpp"
#include "cli/program/installation.hpp"

namespace faultline::cli::launch {

// A fault on a real cluster must end, whatever happens to this program. Before chaosd first runs, a
// file in the state folder records how chaosd reaches the nodes. The file is removed only after
// chaosd has said that no fault is open.

/// Writes that file. `arguments` are chaosd's flags for its runtime and its targets.
[[nodiscard]] Status note_faults_may_be_left(const StateFolder& folder,
                                             const std::vector<std::string>& arguments);

/// Runs chaosd with the recorded flags, if the file exists, until every fault is reverted. No other
/// chaosd may run in the folder. Fails if a fault may be left; the file then stays.
[[nodiscard]] Status revert_left_faults(Supervisor& supervisor, const Installation& installation,
                                        int chaosd_port);

}  // namespace faultline::cli::launch
