#pragma once

#include <cstdint>
#include <optional>

#include "chaosd/process/process_file.hpp"
#include "common/base/clock.hpp"
#include "common/base/descriptor.hpp"
#include "common/base/process_id.hpp"
#include "common/base/result.hpp"

namespace faultline::chaos {

/// A hold on one process: while it is open the pid may be used again, yet signals
/// through it reach that one process or none. Where the pidfd calls are missing or denied, it is a
/// ProcessId, which checks the start time right before each signal.
class Pidfd {
 public:
  /// The process that the pid file of `spec` names, or else its last run. Empty: it has ended, or
  /// never ran. `conflict`: that process runs, but with another command line than `spec` has; the
  /// message says how they differ. Any other error: it could not be checked, so it may be running.
  [[nodiscard]] static Result<std::optional<Pidfd>> of(const ProcessSpec& spec);

  /// Readable when the process has ended; negative without a pidfd.
  [[nodiscard]] int get() const { return file_.get(); }
  [[nodiscard]] pid_t pid() const { return pid_; }
  [[nodiscard]] const ProcStat& stat() const { return stat_; }

  /// Done as well when it is gone already; `forbidden` when it is another user's.
  Status send(int signal) const;
  /// Whether it ended before the deadline; works for processes that are not our children.
  [[nodiscard]] bool wait_end(Deadline deadline) const;

 private:
  /// `started` is the start time that the process must have, if that is known.
  [[nodiscard]] static Result<std::optional<Pidfd>> hold(const ProcessSpec& spec, pid_t pid,
                                                         std::optional<std::int64_t> started);
  Pidfd(int number, pid_t pid) : file_(number), pid_(pid) {}
  [[nodiscard]] ProcessId id() const {
    return {pid_, static_cast<std::int64_t>(stat_.start_ticks)};
  }

  Descriptor file_;
  pid_t pid_;
  ProcStat stat_;
};

}  // namespace faultline::chaos
