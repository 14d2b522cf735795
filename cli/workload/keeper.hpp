#pragma once

#include <cstdint>

#include "common/base/clock.hpp"
#include "common/base/spawn.hpp"

namespace faultline::cli::workload {

// The keeper is a process between this program and a user's command. It adopts every process that
// the command leaves behind, even in other sessions. It ends them all when the command ends, when
// this program asks, or when this program is killed. The keeper exits last.

/// The message in which the keeper reports on the command through its socket.
struct CommandStatus {
  enum class Kind : std::int32_t { started, cannot_start, ended };
  Kind kind = Kind::started;
  std::int32_t value = 0;  ///< Depending on `kind`: the process group, errno, or waitpid's status.
};

/// The time from SIGTERM to SIGKILL, unless the keeper is asked to use the command's `grace`.
inline constexpr milliseconds kShortGrace{1'000};

/// The command that a keeper runs, prepared so that nothing is allocated after the fork.
struct SupervisedCommand {
  SpawnRequest& request;  ///< The keeper adds `before_exec` and `cancel`.
  int output = -1;        ///< Receives the command's stdout and stderr.
  /// A byte on this socket stops the command with `grace`; end of file stops it with kShortGrace.
  int socket = -1;
  milliseconds grace{0};
  bool uses_terminal = false;  ///< The command keeps this program's files and process group.
};

/// Runs the keeper. Call it in the child of a fork, with all signals blocked. It does not allocate.
[[noreturn]] void become_keeper(const SupervisedCommand& order);

}  // namespace faultline::cli::workload
