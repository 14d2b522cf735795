#include "common/base/spawn.hpp"

#include <fcntl.h>
#include <linux/close_range.h>
#include <poll.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <numeric>
#include <utility>

#include "common/base/descriptor.hpp"

namespace faultline {

namespace {

bool becomes_stream(int file, int stream) {
  // dup2 of a descriptor to itself would leave it marked to be closed by exec.
  return file < 0 || (file == stream ? ::fcntl(file, F_SETFD, 0) : ::dup2(file, stream)) >= 0;
}

bool set_up_streams(const SpawnRequest& request) {
  if (!becomes_stream(request.output, STDOUT_FILENO)) return false;
  if (!becomes_stream(request.errors, STDERR_FILENO)) return false;
  if (request.has_input) return becomes_stream(request.input, STDIN_FILENO);
  const int nothing = ::open("/dev/null", O_RDONLY | O_CLOEXEC);
  return nothing >= 0 && becomes_stream(nothing, STDIN_FILENO);
}

void close_other_files_at_exec() {
  if (::syscall(SYS_close_range, STDERR_FILENO + 1, ~0U, CLOSE_RANGE_CLOEXEC) == 0) return;
  constexpr int kFilesMost = 65'536;  // Before Linux 5.11, and where the call is denied.
  for (int file = STDERR_FILENO + 1; file < kFilesMost; ++file) ::fcntl(file, F_SETFD, FD_CLOEXEC);
}

/// Turns the child of a fork into the program. If that fails, it returns which step did. The
/// parent may have had threads, so only async-signal-safe calls are allowed.
const char* become_program(const SpawnRequest& request, pid_t parent, sigset_t mask) {
  using Group = SpawnRequest::Group;
  if (request.group == Group::own_group) ::setpgid(0, 0);
  if (request.group == Group::own_session || request.group == Group::detached) ::setsid();
  if (request.group == Group::detached) {
    const pid_t grandchild = ::fork();
    if (grandchild < 0) return "cannot fork";
    if (grandchild > 0) ::_exit(0);
  }
  if (request.signal_when_orphaned != 0) {
    ::prctl(PR_SET_PDEATHSIG, request.signal_when_orphaned);
    if (::getppid() != parent) ::_exit(127);  // The parent has ended already.
  }
  for (const int number : request.default_signals) std::signal(number, SIG_DFL);
  if (request.unblocks_signals) ::sigemptyset(&mask);
  ::sigprocmask(SIG_SETMASK, &mask, nullptr);
  if (!request.folder.empty() && ::chdir(request.folder.c_str()) != 0) {
    return "cannot enter its working folder";
  }
  if (!set_up_streams(request)) return "cannot set up its output";
  if (request.closes_other_files) close_other_files_at_exec();
  if (const char* step = request.before_exec ? request.before_exec() : nullptr) return step;
  char* const* argv = request.argv.pointers();
  if (request.file.empty()) {
    ::execvpe(argv[0], argv, request.environment.pointers());
  } else {
    ::execve(request.file.c_str(), argv, request.environment.pointers());
  }
  return "cannot execute its program";
}

/// Waits for the child's report of a failure. The pipe ends without one when exec has closed it.
Spawned await_exec(const SpawnRequest& request, pid_t child, int report) {
  const auto reap = [&] {
    while (child > 0 && ::waitpid(child, nullptr, 0) < 0 && errno == EINTR) {
    }
    child = 0;
  };
  if (request.group == SpawnRequest::Group::detached) reap();
  std::array<pollfd, 2> waits{{{report, POLLIN, 0}, {request.cancel, POLLIN, 0}}};
  while (::poll(waits.data(), waits.size(), poll_ms(request.deadline)) <= 0 &&
         std::chrono::steady_clock::now() < request.deadline) {
  }
  if (waits[0].revents == 0) return {.pid = child, .is_pending = true};
  Spawned failure;
  if (::read(report, &failure, sizeof failure) <= 0) return {.pid = child};
  reap();
  return failure;
}

}  // namespace

Spawned spawn_program(const SpawnRequest& request) {
  std::array<int, 2> ends{};
  if (::pipe2(ends.data(), O_CLOEXEC) != 0) return {.error = errno};
  const Descriptor report{ends[0]};
  // The writing end lies above the three streams, where setting them up cannot overwrite it.
  Descriptor reporter{::fcntl(Descriptor{ends[1]}.get(), F_DUPFD_CLOEXEC, STDERR_FILENO + 1)};
  if (!reporter) return {.error = errno};
  // Signals wait until the child has the dispositions that it is meant to have.
  sigset_t all{};
  sigset_t mask{};
  ::sigfillset(&all);
  ::pthread_sigmask(SIG_SETMASK, &all, &mask);
  const pid_t parent = ::getpid();
  const pid_t child = ::fork();
  if (child == 0) {
    // A string literal has the same address in the parent.
    const char* step = become_program(request, parent, mask);
    const Spawned failure{.error = errno, .failed_step = step};
    [[maybe_unused]] const auto written = ::write(reporter.get(), &failure, sizeof failure);
    ::_exit(127);
  }
  const int error = errno;
  ::pthread_sigmask(SIG_SETMASK, &mask, nullptr);
  reporter.reset();
  return child < 0 ? Spawned{.error = error} : await_exec(request, child, report.get());
}

std::vector<std::string> own_environment() {
  std::vector<std::string> entries;
  for (char** entry = environ; *entry != nullptr; ++entry) entries.emplace_back(*entry);
  return entries;
}

std::vector<std::string> environment_with(const std::map<std::string, std::string>& variables,
                                          const std::vector<std::string>& left_out,
                                          const std::vector<std::string>& inherited) {
  std::vector<std::string> all;
  for (const auto& entry : inherited) {
    const auto name = entry.substr(0, entry.find('='));
    const auto begins = [&](const std::string& prefix) { return name.starts_with(prefix); };
    if (!variables.contains(name) && std::ranges::none_of(left_out, begins)) all.push_back(entry);
  }
  for (const auto& [name, value] : variables) all.emplace_back(name).append("=").append(value);
  return all;
}

std::vector<int> all_signals() {
  std::vector<int> numbers(NSIG - 1);
  std::iota(numbers.begin(), numbers.end(), 1);
  return numbers;
}

ExecList::ExecList(std::vector<std::string> texts) : texts_(std::move(texts)) {
  for (auto& text : texts_) pointers_.push_back(text.data());
  pointers_.push_back(nullptr);
}

}  // namespace faultline
