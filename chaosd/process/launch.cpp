#include "chaosd/process/launch.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <charconv>
#include <csignal>
#include <cstring>
#include <string_view>

#include <fcntl.h>
#include <linux/close_range.h>
#include <poll.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

namespace faultline::chaos {

namespace {

/// The step that failed in the child, and errno there. `step` is a string literal, which has the
/// same address in the parent.
struct Failure {
  const char* step = "cannot fork";
  int code = 0;
};

/// Everything the child needs, made before the fork: afterwards, in a copy of a
/// program with threads, it may not allocate.
struct LaunchPlan {
  std::vector<char*> argv;
  std::vector<std::string> environment;
  std::vector<char*> envp;
  std::string pid_file_new;
};

LaunchPlan make_plan(const ProcessSpec& spec) {
  LaunchPlan plan;
  for (const auto& word : spec.argv) plan.argv.push_back(const_cast<char*>(word.c_str()));
  plan.argv.push_back(nullptr);
  for (const auto& [name, value] : spec.env) {
    plan.environment.emplace_back(name).append("=").append(value);
  }
  for (char** entry = environ; *entry != nullptr; ++entry) {
    const std::string_view text{*entry};
    const std::string_view name = text.substr(0, text.find('='));
    const bool replaced = std::any_of(spec.env.begin(), spec.env.end(),
                                      [&](const auto& own) { return own.first == name; });
    if (!replaced) plan.environment.emplace_back(text);
  }
  for (auto& entry : plan.environment) plan.envp.push_back(entry.data());
  plan.envp.push_back(nullptr);
  plan.pid_file_new = spec.pid_file + ".new";
  return plan;
}

[[noreturn]] void fail(int report, const char* step) {
  const Failure failure{step, errno};
  (void)!::write(report, &failure, sizeof failure);
  ::_exit(127);
}

/// Written aside and renamed, so that a reader never sees half a number.
bool write_pid(const LaunchPlan& plan, const char* pid_file) {
  std::array<char, 16> digits{};
  char* const end = std::to_chars(digits.begin(), digits.end() - 1, ::getpid()).ptr;
  *end = '\n';
  const auto length = static_cast<std::size_t>(end + 1 - digits.data());
  const int file =
      ::open(plan.pid_file_new.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0644);
  if (file < 0) return false;
  const bool written = ::write(file, digits.data(), length) == static_cast<ssize_t>(length);
  return ::close(file) == 0 && written && ::rename(plan.pid_file_new.c_str(), pid_file) == 0;
}

/// The grandchild: becomes the program. Async-signal-safe calls only.
[[noreturn]] void become(const LaunchPlan& plan, const ProcessSpec& spec, int report) {
  // Signals that our threads block or ignore must reach the program.
  for (const int signal : {SIGINT, SIGTERM, SIGHUP, SIGPIPE, SIGCHLD}) ::signal(signal, SIG_DFL);
  sigset_t none;
  ::sigemptyset(&none);
  ::sigprocmask(SIG_SETMASK, &none, nullptr);

  if (::chdir(spec.cwd.c_str()) != 0) fail(report, "cannot enter its working folder");
  const int input = ::open("/dev/null", O_RDONLY);
  const int output = ::open(spec.log_file.c_str(), O_WRONLY | O_CREAT | O_APPEND, 0644);
  // The report goes above the three, where neither of them can overwrite it.
  const int kept = ::fcntl(report, F_DUPFD_CLOEXEC, 3);
  if (kept < 0) fail(report, "cannot set up its output");
  if (input < 0 || output < 0 || ::dup2(input, 0) < 0 || ::dup2(output, 1) < 0 ||
      ::dup2(output, 2) < 0) {
    fail(kept, "cannot set up its output");
  }
  if (::syscall(SYS_close_range, 3U, ~0U, CLOSE_RANGE_CLOEXEC) != 0) {
    constexpr int kFilesMost = 65'536;  // Before Linux 5.11, and where the call is denied.
    for (int file = 3; file < kFilesMost; ++file) ::fcntl(file, F_SETFD, FD_CLOEXEC);
  }
  if (!write_pid(plan, spec.pid_file.c_str())) fail(kept, "cannot write its pid file");
  ::execvpe(plan.argv.front(), plan.argv.data(), plan.envp.data());
  fail(kept, "cannot execute its program");
}

}  // namespace

Status launch(const ProcessSpec& spec, Deadline deadline) {
  const LaunchPlan plan = make_plan(spec);
  std::array<int, 2> report{};
  if (::pipe2(report.data(), O_CLOEXEC) != 0) {
    return Error{ErrorCode::upstream, "cannot start " + spec.name + ": " + std::strerror(errno)};
  }
  const pid_t child = ::fork();
  if (child == 0) {
    ::close(report[0]);
    ::setsid();
    // Forked twice: init is the parent of the grandchild.
    const pid_t grandchild = ::fork();
    if (grandchild == 0) become(plan, spec, report[1]);
    if (grandchild < 0) fail(report[1], "cannot fork");
    ::_exit(0);
  }
  const int fork_error = errno;
  ::close(report[1]);
  if (child < 0) {
    ::close(report[0]);
    return Error{ErrorCode::upstream,
                 "cannot start " + spec.name + ": " + std::strerror(fork_error)};
  }
  while (::waitpid(child, nullptr, 0) < 0 && errno == EINTR) {
  }
  // The end of the pipe is the news that the program has been executed.
  pollfd wait{report[0], POLLIN, 0};
  const int ready = ::poll(&wait, 1, poll_ms(deadline));
  Failure failure{};
  const auto count = ready > 0 ? ::read(report[0], &failure, sizeof failure) : -1;
  ::close(report[0]);
  if (ready <= 0) {
    return Error{ErrorCode::timeout, "starting " + spec.name + " takes too long"};
  }
  if (count == 0) return kDone;
  return Error{ErrorCode::upstream, "cannot start " + spec.name + ": " + failure.step + " (" +
                                        std::strerror(failure.code) + ")"};
}

}  // namespace faultline::chaos
