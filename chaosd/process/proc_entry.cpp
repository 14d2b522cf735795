#include "chaosd/process/proc_entry.hpp"

#include "common/base/files.hpp"

#include <algorithm>
#include <charconv>
#include <ctime>

#include <unistd.h>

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

}  // namespace

Result<std::vector<std::string>> read_command(pid_t pid) {
  const auto text = read_file("/proc/" + std::to_string(pid) + "/cmdline");
  if (!text) return text.error();
  std::vector<std::string> words;
  for (std::size_t at = 0; at < text->size();) {
    const auto end = std::min(text->find('\0', at), text->size());
    words.push_back(text->substr(at, end - at));
    at = end + 1;
  }
  return words;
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

Result<pid_t> parse_pid(std::string_view text) {
  pid_t pid = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), pid);
  if (error == std::errc{} && pid > 1) return pid;  // 1 and below name no single node.
  return Error{ErrorCode::not_found, "there is no process id in the pid file"};
}

WallTime started_at(std::uint64_t start_ticks) {
  static const auto kTicksPerSecond = static_cast<std::uint64_t>(::sysconf(_SC_CLK_TCK));
  // Read once: otherwise the same start would differ by a millisecond from time to time.
  static const WallTime kBoot = [] {
    timespec up{};
    ::clock_gettime(CLOCK_BOOTTIME, &up);
    return std::chrono::time_point_cast<milliseconds>(std::chrono::system_clock::now() -
                                                      std::chrono::seconds{up.tv_sec} -
                                                      std::chrono::nanoseconds{up.tv_nsec});
  }();
  return kBoot + milliseconds{static_cast<std::int64_t>(start_ticks * 1000 / kTicksPerSecond)};
}

}  // namespace faultline::chaos
