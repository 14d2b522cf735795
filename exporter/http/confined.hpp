#pragma once

#include <cstddef>
#include <functional>
#include <string>
#include <string_view>

#include "common/base/result.hpp"

namespace faultline::stream {

struct Confinement {
  std::size_t memory_max = 0;  ///< Beyond what this process has.
  std::size_t output_max = 0;
};

/// Is given a function that adds to its output. It must take no lock of another thread.
using ConfinedWork = std::function<Status(const std::function<void(std::string_view)>&)>;

/// Runs `work` in a copy of this process, and returns its output or its error. Fails with
/// `too_large` and no message at a limit, and with `unavailable` if it cannot run or is abandoned.
/// Any thread.
[[nodiscard]] Result<std::string> run_confined(const Confinement& limits, const ConfinedWork& work,
                                               const std::function<bool()>& is_abandoned);

}  // namespace faultline::stream
