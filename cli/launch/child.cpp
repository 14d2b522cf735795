#include "cli/launch/child.hpp"

#include <fcntl.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <cstring>

#include "common/base/descriptor.hpp"

namespace faultline::cli::launch {

std::vector<char*> pointers_to(std::vector<std::string>& texts) {
  std::vector<char*> pointers(texts.size() + 1, nullptr);
  std::ranges::transform(texts, pointers.begin(), [](std::string& text) { return text.data(); });
  return pointers;
}

std::vector<std::string> environment_of(const Child& child, const std::vector<std::string>& ours) {
  std::vector<std::string> all;
  for (const auto& entry : ours) {
    const auto name = entry.substr(0, entry.find('='));
    const auto begins = [&](const std::string& prefix) { return name.starts_with(prefix); };
    if (!child.variables.contains(name) && std::ranges::none_of(child.not_inherited, begins)) {
      all.push_back(entry);
    }
  }
  for (const auto& [name, value] : child.variables)
    all.emplace_back(name).append("=").append(value);
  return all;
}

Result<pid_t> spawn(const Child& child, const std::string& log_file) {
  const auto cannot = [&](const std::string& file, int code) {
    return Error{ErrorCode::unavailable,
                 "cannot start " + child.name + ": " + file + ": " + std::strerror(code)};
  };
  std::vector<std::string> ours;
  for (char** entry = environ; *entry != nullptr; ++entry) ours.emplace_back(*entry);
  auto words = child.argv;
  auto entries = environment_of(child, ours);
  const auto argv = pointers_to(words);
  const auto envp = pointers_to(entries);
  const Descriptor input{open("/dev/null", O_RDONLY | O_CLOEXEC)};
  if (!input) return cannot("/dev/null", errno);
  const Descriptor output{open(log_file.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600)};
  if (!output) return cannot(log_file, errno);
  std::array<int, 2> ends{};
  if (pipe2(ends.data(), O_CLOEXEC) != 0) return cannot(words.front(), errno);
  const Descriptor report{ends[0]};
  Descriptor reporter{ends[1]};

  const pid_t parent = getpid();
  const pid_t pid = fork();
  if (pid < 0) return cannot(words.front(), errno);
  if (pid == 0) {  // The parent has threads, so the forked child must not allocate.
    setsid();
    std::signal(SIGTERM, SIG_DFL);
    prctl(PR_SET_PDEATHSIG, child.grace.count() > 0 ? SIGTERM : SIGKILL);
    const bool is_set_up = getppid() == parent && dup2(input.get(), STDIN_FILENO) >= 0 &&
                           dup2(output.get(), STDOUT_FILENO) >= 0 &&
                           dup2(output.get(), STDERR_FILENO) >= 0;
    if (is_set_up) execve(argv.front(), argv.data(), envp.data());
    const int code = errno;
    [[maybe_unused]] const auto written = write(reporter.get(), &code, sizeof code);
    _exit(127);
  }
  reporter.reset();
  int failure = 0;
  if (read(report.get(), &failure, sizeof failure) <= 0) return pid;
  waitpid(pid, nullptr, 0);
  return cannot(words.front(), failure);
}

std::string end_in_words(int status) {
  return WIFSIGNALED(status) ? "was killed by signal " + std::to_string(WTERMSIG(status))
                             : "ended with exit code " + std::to_string(WEXITSTATUS(status));
}

}  // namespace faultline::cli::launch
