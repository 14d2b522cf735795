#pragma once

#include <string>
#include <vector>

#include "common/base/process_id.hpp"

namespace faultline::cli::launch {

/// Returns the other processes that have an argument that begins with `prefix`.
[[nodiscard]] std::vector<ProcessId> processes_with_argument(const std::string& prefix);

/// Returns the kernel's boot id, which changes with each reboot, or "" if it is not known.
[[nodiscard]] std::string boot_of_machine();

}  // namespace faultline::cli::launch
