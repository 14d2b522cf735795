#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include <sys/types.h>

#include "common/base/clock.hpp"
#include "common/base/result.hpp"

namespace faultline::chaos {

/// Fails with `not_found` only when there is no such process. Any other error means that it could
/// not be checked: the process may well be running.
[[nodiscard]] Result<std::vector<std::string>> read_command(pid_t pid);

/// Whether a command line is that of `argv`. A pid is used again sooner or later, and
/// another node's command differs in its arguments only, so all of them must agree.
/// In front there may be an interpreter, and the program may be written another way.
[[nodiscard]] bool is_command_of(const std::vector<std::string>& command,
                                 const std::vector<std::string>& argv);

/// How the command line differs from `argv`, for people: "it has --store=a, and not --store=b".
[[nodiscard]] std::string difference(const std::vector<std::string>& command,
                                     const std::vector<std::string>& argv);

/// Whether SIGTERM, SIGINT or SIGQUIT waits for the process, as it does while that is paused.
[[nodiscard]] bool has_pending_stop(pid_t pid);

/// Start ticks as wall time.
[[nodiscard]] WallTime started_at(std::uint64_t start_ticks);

}  // namespace faultline::chaos
