#include "chaosd/process/proc_entry.hpp"

#include <algorithm>
#include <csignal>
#include <cstdlib>
#include <string_view>

#include <unistd.h>

#include "chaosd/runtime/chaos_clock.hpp"
#include "common/base/files.hpp"
#include "common/base/process_id.hpp"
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
    add_item(text, " ", words[i]);
  }
  return text;
}

}  // namespace

Result<std::vector<std::string>> read_command(pid_t pid) {
  const auto text = read_file("/proc/" + std::to_string(pid) + "/cmdline");
  if (!text) return text.error();
  auto words = split(*text, '\0');
  if (words.back().empty()) words.pop_back();  // The last word ends with a zero byte too.
  return std::vector<std::string>(words.begin(), words.end());
}

bool has_pending_stop(pid_t pid) {
  constexpr std::string_view kKey = "\nShdPnd:";
  constexpr auto kStops = 1ULL << (SIGTERM - 1U) | 1ULL << (SIGINT - 1U) | 1ULL << (SIGQUIT - 1U);
  const auto text = read_file("/proc/" + std::to_string(pid) + "/status");
  const auto at = text ? text->find(kKey) : std::string::npos;
  return at != std::string::npos &&
         (std::strtoull(text->c_str() + at + kKey.size(), nullptr, 16) & kStops) != 0;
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

WallTime started_at(std::uint64_t start_ticks) {
  static const auto kTicksPerSecond = static_cast<std::uint64_t>(::sysconf(_SC_CLK_TCK));
  // Read once: otherwise the same start would differ by a millisecond from time to time.
  static const WallTime kBoot = SystemClock{}.wall() - since_boot();
  return kBoot + milliseconds{static_cast<std::int64_t>(start_ticks * 1000 / kTicksPerSecond)};
}

}  // namespace faultline::chaos
