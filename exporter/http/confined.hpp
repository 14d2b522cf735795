#pragma once

#include <cstddef>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/descriptor.hpp"
#include "common/base/result.hpp"

namespace faultline::stream {

/// Starts this program again with `arguments`, which must lead it to `work_confined`, and returns
/// its output or its error. Fails with `too_large` and no message at a limit, and with
/// `unavailable` if it cannot run or is abandoned. Any thread.
[[nodiscard]] Result<std::string> run_confined(std::vector<std::string> arguments,
                                               const Descriptor& input, std::size_t output_max,
                                               const std::function<bool()>& is_abandoned);

/// Is given a function that adds to its output.
using ConfinedWork = std::function<Status(const std::function<void(std::string_view)>&)>;

/// Does the work in the started program, with `memory_max` bytes more than that has now, and exits.
[[noreturn]] void work_confined(std::size_t memory_max, const ConfinedWork& work) noexcept;

}  // namespace faultline::stream
