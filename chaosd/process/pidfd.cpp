#include "chaosd/process/pidfd.hpp"

#include <algorithm>
#include <cerrno>
#include <charconv>
#include <csignal>
#include <cstring>
#include <ctime>
#include <string_view>
#include <utility>

#include <poll.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "chaosd/runtime/chaos_clock.hpp"
#include "common/base/files.hpp"
#include "common/base/text.hpp"

namespace faultline::chaos {

namespace {

std::string_view file_name(std::string_view path) {
  return path.substr(path.rfind('/') + 1);  // npos + 1 is 0.
}

/// Those of `words` that are not in `others`, the program left out.
std::string missing_in(const std::vector<std::string>& others,
                       const std::vector<std::string>& words) {
  std::string text;
  for (std::size_t i = 1; i < words.size(); ++i) {
    if (std::find(others.begin(), others.end(), words[i]) != others.end()) continue;
    text += (text.empty() ? "" : " ") + words[i];
  }
  return text;
}

Result<pid_t> parse_pid(std::string_view text) {
  pid_t pid = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), pid);
  if (error == std::errc{} && pid > 1) return pid;  // 1 and below name no single node.
  return Error{ErrorCode::not_found, "there is no process id in the pid file"};
}

bool was_written_just_now(const std::string& path) {
  struct stat file {};
  timespec now{};
  return ::stat(path.c_str(), &file) == 0 && ::clock_gettime(CLOCK_REALTIME, &now) == 0 &&
         now.tv_sec - file.st_mtim.tv_sec <= 5;
}

/// A program empties its pid file before it writes its own number: that is waited for.
Result<pid_t> settled_pid(const std::string& path) {
  constexpr int kMostLooks = 2500;  // Five seconds, for a clock that stands still.
  for (int look = 0; look < kMostLooks; ++look) {
    const auto text = read_file(path);
    if (!text) return text.error();
    if (!text->empty() || !was_written_just_now(path)) return parse_pid(*text);
    (void)::poll(nullptr, 0, 2);
  }
  return read_pid_file(path);
}

/// Whether the pid was used again: its process is younger than the file that names it.
bool is_younger_than(const ProcStat& process, const std::string& pid_file) {
  struct stat file {};
  if (::stat(pid_file.c_str(), &file) != 0) return false;
  const auto written = WallTime{std::chrono::seconds{file.st_mtim.tv_sec}};
  return started_at(process.start_ticks) > written + std::chrono::seconds{2};
}

}  // namespace

Result<std::optional<Pidfd>> Pidfd::of(const ProcessSpec& spec) {
  const auto pid = settled_pid(spec.pid_file);
  if (!pid && pid.error().code == ErrorCode::not_found) return std::optional<Pidfd>{};
  if (!pid) return pid.error();
  // Debian 12's libc has no wrappers for these two.
  const auto number = static_cast<int>(::syscall(SYS_pidfd_open, *pid, 0));
  if (number < 0 && errno == ESRCH) return std::optional<Pidfd>{};
  if (number < 0 && errno != ENOSYS && errno != EPERM && errno != EACCES) {
    return Error{ErrorCode::unavailable,
                 "cannot open process " + std::to_string(*pid) + ": " + std::strerror(errno)};
  }
  Pidfd held{number, *pid};
  // Only now, with the process held, is what /proc says about this pid about it.
  const auto stat = read_stat(*pid);
  const auto command = read_command(*pid);
  if (stat) held.stat_ = *stat;
  const bool has_ended = held.file_ || stat ? held.wait_end(std::chrono::steady_clock::now())
                                            : ::kill(*pid, 0) != 0 && errno == ESRCH;
  if (has_ended) return std::optional<Pidfd>{};
  if (!stat) return stat.error();  // Also `not_found`: it runs, and /proc hides it from us.
  if (!command) return command.error();
  if (is_command_of(*command, spec.argv)) return std::optional<Pidfd>{std::move(held)};
  // A program that we are starting is a copy of ours for a moment.
  const auto ours = read_command(::getpid());
  if (!ours) return ours.error();
  if (is_command_of(*command, *ours) || command->empty() || is_younger_than(*stat, spec.pid_file)) {
    return std::optional<Pidfd>{};
  }
  return Error{ErrorCode::conflict, "process " + std::to_string(*pid) + " of " + spec.pid_file +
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

Result<std::vector<std::string>> read_command(pid_t pid) {
  const auto text = read_file("/proc/" + std::to_string(pid) + "/cmdline");
  if (!text) return text.error();
  auto words = split(*text, '\0');
  if (words.back().empty()) words.pop_back();  // The last word ends with a zero byte too.
  return std::vector<std::string>(words.begin(), words.end());
}

bool is_command_of(const std::vector<std::string>& command, const std::vector<std::string>& argv) {
  if (argv.empty() || command.size() < argv.size()) return false;
  const auto tail = command.end() - static_cast<std::ptrdiff_t>(argv.size());
  return file_name(*tail) == file_name(argv.front()) &&
         std::equal(tail + 1, command.end(), argv.begin() + 1, argv.end());
}

std::string difference(const std::vector<std::string>& command,
                       const std::vector<std::string>& argv) {
  const auto program = std::find_if(command.begin(), command.end(), [&](const std::string& word) {
    return file_name(word) == file_name(argv.front());
  });
  if (program == command.end()) {
    return "it is " + (command.empty() ? "another program" : command.front()) + ", and not " +
           argv.front();
  }
  const std::vector<std::string> running{program, command.end()};
  const std::string more = missing_in(argv, running);
  const std::string less = missing_in(running, argv);
  if (more.empty() && less.empty()) return "it has the same flags in another order";
  if (less.empty()) return "it also has " + more;
  return "it has " + (more.empty() ? "no " + less : more + ", and not " + less);
}

Result<pid_t> read_pid_file(const std::string& path) {
  const auto text = read_file(path);
  if (!text) return text.error();
  return parse_pid(*text);
}

WallTime started_at(std::uint64_t start_ticks) {
  static const auto kTicksPerSecond = static_cast<std::uint64_t>(::sysconf(_SC_CLK_TCK));
  // Read once: otherwise the same start would differ by a millisecond from time to time.
  static const WallTime kBoot = SystemClock{}.wall() - since_boot();
  return kBoot + milliseconds{static_cast<std::int64_t>(start_ticks * 1000 / kTicksPerSecond)};
}

}  // namespace faultline::chaos
