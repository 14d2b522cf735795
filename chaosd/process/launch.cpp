#include "chaosd/process/launch.hpp"

#include <array>
#include <charconv>
#include <csignal>
#include <cstring>

#include <fcntl.h>
#include <unistd.h>

#include "common/base/spawn.hpp"

namespace faultline::chaos {

namespace {

// These two run in the new process, where opening a file that hangs cannot hold up chaosd.

bool append_output_to(const std::string& log_file) {
  const int log = ::open(log_file.c_str(), O_WRONLY | O_CREAT | O_APPEND, 0644);
  return log >= 0 && ::dup2(log, 1) >= 0 && ::dup2(log, 2) >= 0 && (log <= 2 || ::close(log) == 0);
}

/// Written aside and renamed, so that a reader never sees half a number.
bool write_pid(const std::string& draft, const std::string& pid_file) {
  std::array<char, 16> digits{};
  char* const end = std::to_chars(digits.begin(), digits.end() - 1, ::getpid()).ptr;
  *end = '\n';
  const auto length = static_cast<std::size_t>(end + 1 - digits.data());
  const int file = ::open(draft.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0644);
  if (file < 0) return false;
  const bool written = ::write(file, digits.data(), length) == static_cast<ssize_t>(length);
  return ::close(file) == 0 && written && ::rename(draft.c_str(), pid_file.c_str()) == 0;
}

}  // namespace

Status launch(const ProcessSpec& spec, Deadline deadline) {
  const std::string draft = spec.pid_file + ".new";
  const auto environment =
      environment_with({spec.env.begin(), spec.env.end()}, {}, own_environment());
  const Spawned spawned = spawn_program({
      .argv = ExecList{spec.argv},
      .environment = ExecList{environment},
      .folder = spec.cwd,
      .group = SpawnRequest::Group::detached,
      // Signals that our threads block or ignore must reach the program.
      .default_signals = {SIGINT, SIGTERM, SIGHUP, SIGPIPE, SIGCHLD},
      .unblocks_signals = true,
      .has_input = false,
      .closes_other_files = true,
      .before_exec = [&]() -> const char* {
        if (!append_output_to(spec.log_file)) return "cannot set up its output";
        return write_pid(draft, spec.pid_file) ? nullptr : "cannot write its pid file";
      },
      .deadline = deadline,
  });
  if (spawned.is_pending) {
    return Error{ErrorCode::timeout, "starting " + spec.name + " takes too long"};
  }
  if (spawned.error == 0) return kDone;
  std::string reason = std::strerror(spawned.error);
  if (spawned.failed_step != nullptr) reason = spawned.failed_step + (" (" + reason + ")");
  return Error{ErrorCode::upstream, "cannot start " + spec.name + ": " + reason};
}

}  // namespace faultline::chaos
