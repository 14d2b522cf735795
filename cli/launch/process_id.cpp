#include "cli/launch/process_id.hpp"

#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <string_view>

#include "common/base/number.hpp"
#include "common/base/read_file.hpp"
#include "common/base/text.hpp"

namespace faultline::cli::launch {

std::vector<ProcessId> processes_with_argument(const std::string& prefix) {
  std::vector<ProcessId> found;
  std::error_code error;
  for (std::filesystem::directory_iterator entry{"/proc", error}, end; !error && entry != end;
       entry.increment(error)) {
    const auto pid = parse_integer<pid_t>(entry->path().filename().string());
    if (!pid || *pid == getpid()) continue;
    const auto process = ProcessId::of(*pid);
    const auto command = read_file(entry->path() / "cmdline");
    const auto matches = [&](std::string_view word) { return word.starts_with(prefix); };
    if (process && command && std::ranges::any_of(split(*command, '\0'), matches)) {
      found.push_back(*process);
    }
  }
  return found;
}

std::string boot_of_machine() {
  const auto id = read_file("/proc/sys/kernel/random/boot_id");
  return id ? id->substr(0, id->find('\n')) : "";
}

}  // namespace faultline::cli::launch
