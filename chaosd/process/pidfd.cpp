#include "chaosd/process/pidfd.hpp"

#include <cerrno>
#include <csignal>
#include <cstring>
#include <utility>

#include <poll.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "chaosd/process/pid_file.hpp"
#include "chaosd/process/proc_entry.hpp"
#include "chaosd/runtime/chaos_clock.hpp"

namespace faultline::chaos {

Result<std::optional<Pidfd>> Pidfd::of(const ProcessSpec& spec) {
  const auto pid = settled_pid(spec.pid_file);
  if (!pid && pid.error().code != ErrorCode::not_found) return pid.error();
  if (pid) {
    auto named = hold(spec, *pid, std::nullopt);
    if (named) spec.last_run->note(*named ? (*named)->id() : ProcessId{.pid = *pid});
    if (!named || *named) return named;
  }
  const auto last = spec.last_run->get();
  if (!last || last->started == 0) return std::optional<Pidfd>{};
  return hold(spec, last->pid, last->started);
}

Result<std::optional<Pidfd>> Pidfd::hold(const ProcessSpec& spec, pid_t pid,
                                         std::optional<std::int64_t> started) {
  // Debian 12's libc has no wrappers for these two.
  const auto number = static_cast<int>(::syscall(SYS_pidfd_open, pid, 0));
  if (number < 0 && errno == ESRCH) return std::optional<Pidfd>{};
  if (number < 0 && errno != ENOSYS && errno != EPERM && errno != EACCES) {
    return Error{ErrorCode::unavailable,
                 "cannot open process " + std::to_string(pid) + ": " + std::strerror(errno)};
  }
  Pidfd held{number, pid};
  // Only now, with the process held, is what /proc says about this pid about it.
  const auto stat = read_stat(pid);
  const auto command = read_command(pid);
  if (stat) held.stat_ = *stat;
  const bool has_ended = held.file_ || stat ? held.wait_end(std::chrono::steady_clock::now())
                                            : ::kill(pid, 0) != 0 && errno == ESRCH;
  if (has_ended) return std::optional<Pidfd>{};
  if (!stat) return stat.error();  // Also `not_found`: it runs, and /proc hides it from us.
  if (started && held.id().started != *started) return std::optional<Pidfd>{};
  if (!command) return command.error();
  if (is_command_of(*command, spec.argv)) return std::optional<Pidfd>{std::move(held)};
  // A program that we are starting is a copy of ours for a moment.
  const auto ours = read_command(::getpid());
  if (!ours) return ours.error();
  if (is_command_of(*command, *ours) || command->empty() || is_younger_than(*stat, spec.pid_file)) {
    return std::optional<Pidfd>{};
  }
  return Error{ErrorCode::conflict, "process " + std::to_string(pid) + " of " + spec.pid_file +
                                        " has another command line than the process file: " +
                                        difference(*command, spec.argv)};
}

Status Pidfd::send(int signal) const {
  if (file_ &&
      (::syscall(SYS_pidfd_send_signal, get(), signal, nullptr, 0) == 0 || errno == ESRCH)) {
    return kDone;
  }
  // EPERM may be about this call or about the process; kill() tells them apart.
  return id().send(signal);
}

bool Pidfd::wait_end(Deadline deadline) const {
  if (!file_) return id().ends_within(milliseconds{poll_ms(deadline)});
  for (;;) {
    pollfd wait{get(), POLLIN, 0};
    if (::poll(&wait, 1, poll_ms(deadline)) > 0) return true;
    if (std::chrono::steady_clock::now() >= deadline) return false;
  }
}

}  // namespace faultline::chaos
