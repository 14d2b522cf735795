#include "cli/restart/restart_process.hpp"

#include <fcntl.h>
#include <poll.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <utility>

#include "cli/launch/child.hpp"
#include "cli/launch/folders.hpp"
#include "cli/program/installation.hpp"
#include "cli/workload/command.hpp"
#include "common/api/plan.hpp"
#include "common/base/descriptor.hpp"
#include "common/base/spawn.hpp"
#include "common/base/text.hpp"

namespace faultline::cli {

namespace {

/// Returns the file that `name` means, or "" if PATH has none that can run. Naming the file keeps
/// a shell from running one that is no program.
std::string file_of_command(const std::string& name) {
  if (name.contains("/")) return name;
  const auto places = launch::own_variable("PATH").value_or("/bin:/usr/bin");
  for (const auto place : split(places, ':')) {
    const auto file = std::filesystem::path{place} / name;
    if (is_runnable_file(file)) return file.string();
  }
  return {};
}

class SpawnedRestart final : public RestartProcess {
 public:
  SpawnedRestart(std::vector<std::string> argv, const std::string& holder) {
    // Output goes to a file. With a pipe, a node that the command starts would get SIGPIPE later.
    auto path = launch::own_variable("TMPDIR").value_or("/tmp") + "/faultline-restart-XXXXXX";
    output_ = Descriptor{mkostemp(path.data(), O_CLOEXEC | O_APPEND)};
    if (!output_) {
      ended_ = {CommandEnd::not_started,
                "could not be started without the file " + path + ": " + std::strerror(errno)};
      return;
    }
    unlink(path.c_str());
    std::signal(SIGCHLD, SIG_DFL);  // While SIGCHLD is ignored, waitpid() gets no exit code.
    const Spawned spawned = spawn_program({
        .argv = ExecList{argv},
        .environment =
            ExecList{environment_with({{api::kReservedByVariable, holder}}, {}, own_environment())},
        .file = file_of_command(argv.front()),
        .group = SpawnRequest::Group::own_session,
        .default_signals = all_signals(),
        .unblocks_signals = true,
        .has_input = false,
        .output = output_.get(),
        .errors = output_.get(),
        // A connection of ours that stayed open in the command would hold up the node's drain.
        .closes_other_files = true,
    });
    pid_ = spawned.pid;
    if (spawned.error != 0) {
      ended_ = {CommandEnd::not_started,
                "could not be started: " + argv.front() + ": " + std::strerror(spawned.error)};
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
  Descriptor output_;
  pid_t pid_ = 0;
  std::optional<CommandEnded> ended_;
};

}  // namespace

std::unique_ptr<RestartProcess> start_restart_process(std::vector<std::string> argv,
                                                      const std::string& holder) {
  return std::make_unique<SpawnedRestart>(std::move(argv), holder);
}

}  // namespace faultline::cli
