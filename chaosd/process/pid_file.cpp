#include "chaosd/process/pid_file.hpp"

#include <charconv>
#include <ctime>
#include <string_view>

#include <poll.h>
#include <sys/stat.h>

#include "chaosd/process/proc_entry.hpp"
#include "common/base/files.hpp"

namespace faultline::chaos {

namespace {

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

}  // namespace

Result<pid_t> read_pid_file(const std::string& path) {
  const auto text = read_file(path);
  if (!text) return text.error();
  return parse_pid(*text);
}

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

bool is_younger_than(const ProcStat& process, const std::string& pid_file) {
  struct stat file {};
  if (::stat(pid_file.c_str(), &file) != 0) return false;
  const auto written = WallTime{std::chrono::seconds{file.st_mtim.tv_sec}};
  return started_at(process.start_ticks) > written + std::chrono::seconds{2};
}

}  // namespace faultline::chaos
