#pragma once

#include <cstdint>

#include "common/base/clock.hpp"

namespace faultline::cli::workload {

// The keeper is a process between us and a user's command. It inherits whatever the command leaves
// behind, also in other sessions, and ends all of it when the command ends, when we ask, and when
// we are killed. It ends last.

/// What the keeper writes to its socket.
struct CommandStatus {
  enum class Kind : std::int32_t { started, cannot_start, ended };
  Kind kind = Kind::started;
  std::int32_t value = 0;  ///< The process group; errno; a status of waitpid.
};

/// From SIGTERM to SIGKILL, unless we ask for the order's `grace`.
inline constexpr milliseconds kShortGrace{1'000};

struct SupervisedCommand {
  const char* folder = nullptr;
  const char* program = nullptr;
  char* const* argv = nullptr;
  char* const* envp = nullptr;
  int output = -1;  ///< For stdout and stderr of the command.
  /// A byte on it asks for the end with `grace`; its end asks for the end with kShortGrace.
  int socket = -1;
  milliseconds grace{0};
};

/// For the child of a fork, with all signals blocked. It does not allocate.
[[noreturn]] void become_keeper(const SupervisedCommand& order);

}  // namespace faultline::cli::workload
