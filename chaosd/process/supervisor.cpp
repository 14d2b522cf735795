#include "chaosd/process/supervisor.hpp"

#include <algorithm>
#include <array>
#include <format>
#include <string_view>

#include "common/base/files.hpp"
#include "common/base/text.hpp"

namespace faultline::chaos {

namespace {

/// Programs whose only children are the services that they restart, as the kernel names them.
constexpr std::array<std::string_view, 5> kSupervisors{"runsv", "s6-supervise", "supervise",
                                                       "supervise-daemo", "supervisord"};

/// Returns the rest of the first item in /proc/PID/FILE that begins with `key`, or an empty text.
std::string proc_value(pid_t pid, std::string_view file, char separator, std::string_view key) {
  const auto text = read_file(std::format("/proc/{}/{}", pid, file));
  if (!text) return "";
  for (const auto item : split(*text, separator)) {
    if (item.starts_with(key)) return std::string{trimmed(item.substr(key.size()))};
  }
  return "";
}

}  // namespace

std::string supervision_of(pid_t pid) {
  // systemd gives this to the process that it starts. Descendants inherit it, with that one's pid.
  if (proc_value(pid, "environ", '\0', "SYSTEMD_EXEC_PID=") == std::to_string(pid)) {
    return "it is a service of systemd, so chaosd could neither keep it down nor start it as that "
           "service; use the runtime systemd, as in `faultline up --url URL --ssh USER@{host} "
           "--unit UNIT`";
  }
  const auto parent = parse_integer<pid_t>(proc_value(pid, "status", '\n', "PPid:")).value_or(0);
  // Process 1 is also the parent of every orphan.
  const auto name = parent > 1 ? proc_value(parent, "status", '\n', "Name:") : "";
  if (!std::ranges::contains(kSupervisors, name)) return "";
  return std::format(
      "its supervisor {} would start it again; run it without one, or under systemd with the "
      "runtime systemd",
      name);
}

}  // namespace faultline::chaos
