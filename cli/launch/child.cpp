#include "cli/launch/child.hpp"

#include <fcntl.h>
#include <sys/wait.h>

#include <cerrno>
#include <csignal>
#include <cstring>

#include "common/base/descriptor.hpp"
#include "common/base/spawn.hpp"

namespace faultline::cli::launch {

std::vector<std::string> environment_of(const Child& child, const std::vector<std::string>& ours) {
  return environment_with(child.variables, child.not_inherited, ours);
}

Result<pid_t> spawn(const Child& child, const std::string& log_file) {
  const auto cannot = [&](const std::string& file, int code) {
    return Error{ErrorCode::unavailable,
                 "cannot start " + child.name + ": " + file + ": " + std::strerror(code)};
  };
  const Descriptor output{open(log_file.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600)};
  if (!output) return cannot(log_file, errno);
  const Spawned spawned = spawn_program({
      .argv = ExecList{child.argv},
      .environment = ExecList{environment_of(child, own_environment())},
      .file = child.argv.front(),
      .group = SpawnRequest::Group::own_session,
      .signal_when_orphaned = child.grace.count() > 0 ? SIGTERM : SIGKILL,
      .default_signals = {SIGTERM},
      .has_input = false,
      .output = output.get(),
      .errors = output.get(),
  });
  if (spawned.error != 0) return cannot(child.argv.front(), spawned.error);
  return spawned.pid;
}

std::string end_in_words(int status) {
  return WIFSIGNALED(status) ? "was killed by signal " + std::to_string(WTERMSIG(status))
                             : "ended with exit code " + std::to_string(WEXITSTATUS(status));
}

}  // namespace faultline::cli::launch
