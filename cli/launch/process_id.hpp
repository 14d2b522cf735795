#pragma once

#include <string>
#include <vector>

#include "common/base/process_id.hpp"

namespace faultline::cli::launch {

/// The other processes that have an argument that begins with `prefix`.
[[nodiscard]] std::vector<ProcessId> processes_with_argument(const std::string& prefix);

/// Differs after each start of the machine; empty if it is not known.
[[nodiscard]] std::string boot_of_machine();

}  // namespace faultline::cli::launch
