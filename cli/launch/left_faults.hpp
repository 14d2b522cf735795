#pragma once

#include <string>
#include <vector>

#include "cli/launch/supervisor.hpp"
#include "cli/program/installation.hpp"

namespace faultline::cli::launch {

// A fault on a real cluster must end, whatever happens to us. Before chaosd first runs, a file in
// the state folder says how it reaches the nodes. The file is removed only after chaosd has said
// that no fault is open.

/// `arguments` are chaosd's own about its runtime and its targets.
[[nodiscard]] Status note_faults_may_be_left(const StateFolder& folder,
                                             const std::vector<std::string>& arguments);

/// If that file is there: runs chaosd with those arguments until it has reverted everything. No
/// other chaosd may run in the folder. Fails if a fault may be left; the file then stays.
[[nodiscard]] Status revert_left_faults(Supervisor& supervisor, const Installation& installation,
                                        int chaosd_port);

}  // namespace faultline::cli::launch
