#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include <sys/types.h>

#include "common/base/clock.hpp"
#include "common/base/result.hpp"

namespace faultline {

/// What /proc/<pid>/stat says of a process.
struct ProcStat {
  char state = '?';               ///< Of its first thread: R S D run, T is stopped, Z X are over.
  std::uint64_t start_ticks = 0;  ///< Since boot.
  std::int64_t threads = 0;
};

/// Nothing when the text is not such a line. The name in it may hold anything, blanks and
/// parentheses included.
[[nodiscard]] std::optional<ProcStat> parse_stat(std::string_view text);
/// `not_found` if there is no such process. After any other error it may well be running.
[[nodiscard]] Result<ProcStat> read_stat(pid_t pid);

/// Ports and locks are held until the last thread has ended, which may be after the first.
[[nodiscard]] constexpr bool is_over(const ProcStat& stat) {
  return stat.state == 'X' || (stat.state == 'Z' && stat.threads <= 1);
}

/// One process of this boot. A pid alone is used again; with the time of its start it is not. This
/// needs no pidfd, which emulators lack and seccomp filters may deny.
struct ProcessId {
  pid_t pid = 0;
  std::int64_t started = 0;  ///< Clock ticks since boot.
  bool operator==(const ProcessId&) const = default;

  /// Empty if it has ended, also if its parent has not noticed yet.
  [[nodiscard]] static std::optional<ProcessId> of(pid_t pid);

  /// Whether it is seen to run.
  [[nodiscard]] bool is_running() const;
  /// Succeeds without a signal if it has ended; `forbidden` if it is another user's.
  [[nodiscard]] Status send(int signal) const;
  /// Whether it was seen to end within that time. It need not be our child.
  [[nodiscard]] bool ends_within(milliseconds patience) const;
  /// SIGKILL, and waits a moment for the effect.
  void kill() const;
};

}  // namespace faultline
