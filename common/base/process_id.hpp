#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include <sys/types.h>

#include "common/base/clock.hpp"
#include "common/base/result.hpp"

namespace faultline {

/// Holds the fields of /proc/<pid>/stat that we use.
struct ProcStat {
  char state = '?';               ///< First thread: R, S or D is running, T stopped, Z or X ended.
  std::uint64_t start_ticks = 0;  ///< When the process started, in clock ticks since boot.
  std::int64_t threads = 0;
};

/// Parses a line of /proc/<pid>/stat, or returns nullopt if `text` is not one. The process name in
/// the line may contain anything, including spaces and parentheses.
[[nodiscard]] std::optional<ProcStat> parse_stat(std::string_view text);
/// Reads /proc/<pid>/stat. Fails with `not_found` if there is no such process. After any other
/// error the process may still be running.
[[nodiscard]] Result<ProcStat> read_stat(pid_t pid);

/// Returns whether all threads have ended. The last thread, not the first, frees ports and locks.
[[nodiscard]] constexpr bool is_over(const ProcStat& stat) {
  return stat.state == 'X' || (stat.state == 'Z' && stat.threads <= 1);
}

/// Identifies a process by its pid and start time, because the kernel reuses pids. It is valid
/// until the next boot. It needs no pidfd, which emulators lack and seccomp filters may deny.
struct ProcessId {
  pid_t pid = 0;
  std::int64_t started = 0;  ///< Clock ticks since boot.
  bool operator==(const ProcessId&) const = default;

  /// Returns the id of the process, or nullopt if it has ended, even if it is not reaped yet.
  [[nodiscard]] static std::optional<ProcessId> of(pid_t pid);

  /// Returns true only if /proc shows that the process is running.
  [[nodiscard]] bool is_running() const;
  /// Sends a signal, unless the process has ended. Fails with `forbidden` if another user owns it.
  [[nodiscard]] Status send(int signal) const;
  /// Waits up to `patience` and returns whether the process ended. It need not be our child.
  [[nodiscard]] bool ends_within(milliseconds patience) const;
  /// Sends SIGKILL and waits up to 10 s for the process to end.
  void kill() const;
};

}  // namespace faultline
