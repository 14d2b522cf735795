#include "cli/restart/restart_process.hpp"

#include <fcntl.h>
#include <poll.h>
#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <cstring>
#include <utility>

#include "cli/launch/child.hpp"
#include "cli/launch/folders.hpp"
#include "cli/workload/command.hpp"
#include "common/base/descriptor.hpp"

namespace faultline::cli {

namespace {

class SpawnedRestart final : public RestartProcess {
 public:
  explicit SpawnedRestart(std::vector<std::string> argv) {
    // Output goes to a file. With a pipe, a node that the command starts would get SIGPIPE later.
    auto path = launch::own_variable("TMPDIR").value_or("/tmp") + "/faultline-restart-XXXXXX";
    output_ = Descriptor{mkostemp(path.data(), O_CLOEXEC | O_APPEND)};
    if (!output_) {
      ended_ = {CommandEnd::not_started,
                "could not be started without the file " + path + ": " + std::strerror(errno)};
      return;
    }
    unlink(path.c_str());
    if (const int code = spawn(argv); code != 0) {
      ended_ = {CommandEnd::not_started,
                "could not be started: " + argv.front() + ": " + std::strerror(code)};
    }
  }

  std::optional<CommandEnded> ended() override {
    int status = 0;
    if (!ended_ && waitpid(pid_, &status, WNOHANG) == pid_) {
      constexpr int kSshError = 255;
      const bool is_disconnected = WIFEXITED(status) && WEXITSTATUS(status) == kSshError;
      const auto failure = is_disconnected ? CommandEnd::disconnected : CommandEnd::failed;
      ended_ = {status == 0 ? CommandEnd::succeeded : failure, launch::end_in_words(status)};
    }
    return ended_;
  }

  void terminate() override {
    constexpr int kGraceMs = 1000;
    if (ended()) return;
    kill(-pid_, SIGTERM);
    ::poll(nullptr, 0, kGraceMs);
    kill(-pid_, SIGKILL);
  }

  [[nodiscard]] std::string output() const override {
    constexpr off_t kEnd = 16'384;
    std::string text(kEnd, '\0');
    const auto from = std::max<off_t>(0, lseek(output_.get(), 0, SEEK_END) - kEnd);
    const auto size = pread(output_.get(), text.data(), text.size(), from);
    text.resize(static_cast<std::size_t>(std::max<ssize_t>(size, 0)));
    return workload::shown_output(text, {});
  }

 private:
  int spawn(std::vector<std::string>& words) {
    const auto argv = launch::pointers_to(words);
    posix_spawn_file_actions_t files{};
    posix_spawn_file_actions_init(&files);
    posix_spawn_file_actions_addopen(&files, STDIN_FILENO, "/dev/null", O_RDONLY, 0);
    posix_spawn_file_actions_adddup2(&files, output_.get(), STDOUT_FILENO);
    posix_spawn_file_actions_adddup2(&files, output_.get(), STDERR_FILENO);
    // A connection of ours that stayed open in the command would hold up the node's drain.
    posix_spawn_file_actions_addclosefrom_np(&files, STDERR_FILENO + 1);
    sigset_t all{};
    sigfillset(&all);
    posix_spawnattr_t options{};
    posix_spawnattr_init(&options);
    posix_spawnattr_setsigdefault(&options, &all);
    posix_spawnattr_setflags(&options,
                             POSIX_SPAWN_SETSID | POSIX_SPAWN_SETSIGDEF | POSIX_SPAWN_SETSIGMASK);
    std::signal(SIGCHLD, SIG_DFL);  // While SIGCHLD is ignored, waitpid() gets no exit code.
    const int code = posix_spawnp(&pid_, argv.front(), &files, &options, argv.data(), environ);
    posix_spawnattr_destroy(&options);
    posix_spawn_file_actions_destroy(&files);
    return code;
  }

  Descriptor output_;
  pid_t pid_ = 0;
  std::optional<CommandEnded> ended_;
};

}  // namespace

std::unique_ptr<RestartProcess> start_restart_process(std::vector<std::string> argv) {
  return std::make_unique<SpawnedRestart>(std::move(argv));
}

}  // namespace faultline::cli
