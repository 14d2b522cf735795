#include "common/base/process_id.hpp"

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstring>
#include <string>

#include <poll.h>

#include "common/base/files.hpp"
#include "common/base/text.hpp"

namespace faultline {

namespace {

/// Returns whether the process is running, or an error if that cannot be checked.
Result<bool> process_runs(const ProcessId& process) {
  const auto stat = read_stat(process.pid);
  if (!stat && stat.error().code != ErrorCode::not_found) return stat.error();
  return stat && !is_over(*stat) && static_cast<std::int64_t>(stat->start_ticks) == process.started;
}

}  // namespace

std::optional<ProcStat> parse_stat(std::string_view text) {
  constexpr std::size_t kThreadsField = 17;  // Counted from the state, which follows the name.
  constexpr std::size_t kStartedField = 19;
  const auto name_end = text.rfind(") ");
  if (name_end == std::string_view::npos) return std::nullopt;
  const auto fields = split(text.substr(name_end + 2), ' ');
  if (fields.size() <= kStartedField || fields[0].empty()) return std::nullopt;
  const auto ticks = parse_integer<std::uint64_t>(fields[kStartedField]);
  const auto threads = parse_integer(fields[kThreadsField]);
  if (!ticks || !threads) return std::nullopt;
  return ProcStat{fields[0].front(), *ticks, *threads};
}

Result<ProcStat> read_stat(pid_t pid) {
  const std::string path = "/proc/" + std::to_string(pid) + "/stat";
  const auto text = read_file(path);
  if (!text) return text.error();
  if (const auto stat = parse_stat(*text)) return *stat;
  return Error{ErrorCode::upstream, "cannot understand " + path};
}

std::optional<ProcessId> ProcessId::of(pid_t pid) {
  const auto stat = read_stat(pid);
  if (!stat || is_over(*stat)) return std::nullopt;
  return ProcessId{pid, static_cast<std::int64_t>(stat->start_ticks)};
}

bool ProcessId::is_running() const {
  const auto runs = process_runs(*this);
  return runs && *runs;
}

Status ProcessId::send(int signal) const {
  const auto runs = process_runs(*this);
  if (!runs) return runs.error();
  if (!*runs || ::kill(pid, signal) == 0 || errno == ESRCH) return kDone;
  const int reason = errno;
  return Error{reason == EPERM ? ErrorCode::forbidden : ErrorCode::upstream,
               "cannot signal process " + std::to_string(pid) + ": " + std::strerror(reason)};
}

bool ProcessId::ends_within(milliseconds patience) const {
  constexpr int kPauseMsMax = 50;
  const auto deadline = std::chrono::steady_clock::now() + patience;
  for (int pause_ms = 1;; pause_ms = std::min(pause_ms + 1, kPauseMsMax)) {
    if (const auto runs = process_runs(*this); runs && !*runs) return true;
    if (std::chrono::steady_clock::now() >= deadline) return false;
    ::poll(nullptr, 0, std::min(pause_ms, poll_ms(deadline)));
  }
}

void ProcessId::kill() const {
  if (send(SIGKILL)) (void)ends_within(std::chrono::seconds{10});
}

}  // namespace faultline
