#include "cli/workload/keeper.hpp"

#include <dirent.h>
#include <fcntl.h>
#include <poll.h>
#include <sys/prctl.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <csignal>
#include <functional>
#include <string_view>

#include "common/base/descriptor.hpp"
#include "common/base/text.hpp"

namespace faultline::cli::workload {

namespace {

constexpr int kKeeperSocket = STDIN_FILENO;

void send_note(int socket, CommandStatus note) { ::send(socket, &note, sizeof note, MSG_NOSIGNAL); }

/// Closes inherited descriptors, whose copies would hide that the parent has closed its sockets.
void keep_only_own_files(const SupervisedCommand& order) {
  const int socket = fcntl(order.socket, F_DUPFD, STDERR_FILENO + 1);
  const int output = fcntl(order.output, F_DUPFD, STDERR_FILENO + 1);
  dup2(socket, kKeeperSocket);
  dup2(output, STDOUT_FILENO);
  dup2(output, STDERR_FILENO);
  if (syscall(SYS_close_range, STDERR_FILENO + 1, ~0U, 0) == 0) return;
  constexpr int kFilesMost = 65'536;  // close_range needs Linux 5.9.
  for (int file = STDERR_FILENO + 1; file < kFilesMost; ++file) close(file);
}

/// Returns whether the entry `name` of /proc is a child of this process.
bool is_own_child(int proc, const char* name) {
  const Descriptor folder{openat(proc, name, O_RDONLY | O_DIRECTORY)};
  const Descriptor file{openat(folder.get(), "stat", O_RDONLY)};
  std::array<char, 256> bytes{};
  const auto size = read(file.get(), bytes.data(), bytes.size());
  if (size <= 0) return false;
  std::string_view line{bytes.data(), static_cast<std::size_t>(size)};  // "7 (name) S 1 ..."
  const auto parent = line.rfind(") ") + std::string_view{") S "}.size();
  if (parent >= line.size()) return false;
  line.remove_prefix(parent);
  return parse_integer<pid_t>(line.substr(0, line.find(' '))) == getpid();
}

/// Signals our children. Only we can reap them, so their ids cannot have been reused.
void signal_children(int number, pid_t except_group) {
  const Descriptor proc{open("/proc", O_RDONLY | O_DIRECTORY)};
  alignas(dirent64) std::array<char, 8192> entries{};
  for (ssize_t size = 0; (size = getdents64(proc.get(), entries.data(), entries.size())) > 0;) {
    for (ssize_t at = 0; at < size;) {
      const auto* entry = reinterpret_cast<const dirent64*>(entries.data() + at);
      at += entry->d_reclen;
      const auto pid = parse_integer<pid_t>(entry->d_name);
      if (pid && is_own_child(proc.get(), entry->d_name) && getpgid(*pid) != except_group) {
        kill(*pid, number);
      }
    }
  }
}

/// Tracks and ends the command and all of its descendants.
class Family {
 public:
  explicit Family(pid_t command) : command_(command) {
    sigset_t child{};
    sigaddset(&child, SIGCHLD);
    deaths_ = Descriptor{signalfd(-1, &child, SFD_NONBLOCK)};
  }

  /// Waits until the command ends or must be stopped. Returns true if it gets its full `grace`.
  bool await_end() {
    while (reap() && is_command_running_) {
      if (!wait(kKeeperSocket)) continue;
      char byte = 0;
      return read(kKeeperSocket, &byte, 1) == 1;
    }
    return false;
  }

  /// Gives a command that has had Ctrl-C itself some time to clean up.
  void linger(milliseconds grace) {
    const auto deadline = std::chrono::steady_clock::now() + grace;
    while (reap() && is_command_running_ && std::chrono::steady_clock::now() < deadline) wait(-1);
  }

  void end(milliseconds grace) {
    if (!reap()) return;
    kill(-command_, SIGTERM);
    signal_children(SIGTERM, command_);
    auto deadline = std::chrono::steady_clock::now() + grace;
    for (int socket = kKeeperSocket; reap() && std::chrono::steady_clock::now() < deadline;) {
      if (!wait(socket)) continue;
      socket = -1;
      deadline = std::min(deadline, std::chrono::steady_clock::now() + kShortGrace);
    }
    if (is_command_running_) kill(-command_, SIGKILL);
    // We adopt the children of each process that dies. Another user's process may never die.
    deadline = std::chrono::steady_clock::now() + std::chrono::seconds{5};
    while (reap() && std::chrono::steady_clock::now() < deadline) {
      signal_children(SIGKILL, 0);
      wait(-1);
    }
  }

 private:
  /// Reaps the children that have ended. Returns false if no child is left.
  bool reap() {
    int status = 0;
    pid_t pid = 0;
    while ((pid = waitpid(-1, &status, WNOHANG)) > 0) {
      if (pid != command_) continue;
      is_command_running_ = false;
      send_note(kKeeperSocket, {CommandStatus::Kind::ended, status});
    }
    return pid == 0;
  }

  /// Waits up to 200 ms for an event. Returns true if the socket is readable or closed.
  bool wait(int socket) {
    std::array<pollfd, 2> both{{{socket, POLLIN, 0}, {deaths_.get(), POLLIN, 0}}};
    ::poll(both.data(), both.size(), 200);
    signalfd_siginfo death{};
    [[maybe_unused]] const auto taken = read(deaths_.get(), &death, sizeof death);
    return both[0].revents != 0;
  }

  const pid_t command_;
  bool is_command_running_ = true;
  Descriptor deaths_;
};

}  // namespace

void become_keeper(const SupervisedCommand& order) {
  // A signal sent to the parent's process group, or by process name, must not reach the keeper.
  const auto withdraw = [&] {
    setsid();
    keep_only_own_files(order);
  };
  prctl(PR_SET_NAME, "command-keeper");
  prctl(PR_SET_CHILD_SUBREAPER, 1);
  std::signal(SIGCHLD, SIG_DFL);
  if (!order.uses_terminal) withdraw();
  const int socket =
      order.uses_terminal ? order.socket : fcntl(kKeeperSocket, F_DUPFD_CLOEXEC, STDERR_FILENO + 1);
  // The command reports its own start, because it could kill the keeper as soon as it runs.
  const auto report_start = [socket]() -> const char* {
    send_note(socket, {CommandStatus::Kind::started, getpid()});
    return nullptr;
  };
  order.request.before_exec = std::cref(report_start);  // A reference allocates nothing.
  order.request.cancel = socket;
  const Spawned command = spawn_program(order.request);
  if (order.uses_terminal) withdraw();
  if (command.error != 0) {
    send_note(kKeeperSocket, {CommandStatus::Kind::cannot_start, command.error});
    _exit(1);
  }
  Family family{command.pid};
  const bool has_grace = family.await_end();
  if (has_grace && order.uses_terminal) family.linger(order.grace);
  family.end(has_grace ? order.grace : kShortGrace);
  _exit(0);
}

}  // namespace faultline::cli::workload
