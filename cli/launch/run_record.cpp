#include "cli/launch/run_record.hpp"

#include <algorithm>
#include <filesystem>

#include "cli/launch/folders.hpp"
#include "common/base/files.hpp"
#include "common/base/text.hpp"
#include "common/net/names_file.hpp"
#include "common/wire/json_lenient.hpp"
#include "common/wire/json_read.hpp"
#include "common/wire/json_write.hpp"

namespace faultline::cli::launch {

namespace {

struct StoredId {
  std::int64_t pid = 0;
  std::int64_t started = 0;
  FAULTLINE_FIELDS(pid, started);

  [[nodiscard]] ProcessId id() const { return {static_cast<pid_t>(pid), started}; }
};

struct StoredProcess : StoredId {
  using Extends = StoredId;
  std::string name;
  milliseconds grace{0};
  FAULTLINE_FIELDS(name, grace);
};

/// The layout of run.json. The supervisor is stored under the name of its command, `demo` or `up`.
struct StoredRun {
  std::int64_t port = 0;
  std::string folder;
  std::string boot;
  std::optional<StoredId> demo = {};
  std::optional<StoredId> up = {};
  std::vector<StoredProcess> processes = {};
  FAULTLINE_FIELDS(port, folder, boot, processes, kOnlyIfSet, demo, up);
};

/// Returns the kernel's boot id, which changes with each reboot, or "" if it is not known.
std::string boot_of_machine() {
  const auto id = read_file("/proc/sys/kernel/random/boot_id");
  return id ? id->substr(0, id->find('\n')) : "";
}

}  // namespace

Status write_run_record(const std::string& path, const RunRecord& record) {
  StoredRun stored{record.port, record.folder, boot_of_machine()};
  auto& supervisor = record.command == "up" ? stored.up : stored.demo;
  supervisor = StoredId{record.supervisor.pid, record.supervisor.started};
  for (const auto& one : record.processes) {
    stored.processes.push_back({{one.id.pid, one.id.started}, one.name, one.grace});
  }
  return write_private_file(path, wire::dump(wire::to_json(stored)) + "\n");
}

std::optional<RunRecord> read_run_record(const std::string& path) {
  const auto document = wire::parse_json(read_own_file(path).value_or(""));
  if (!document || !document->is_object()) return std::nullopt;
  const auto stored = wire::read_leniently<StoredRun>(*document, wire::Texts::verbatim);
  if (!stored.boot.empty() && stored.boot != boot_of_machine()) return std::nullopt;
  RunRecord record{stored.up ? "up" : "demo", static_cast<int>(stored.port), stored.folder};
  if (const auto& supervisor = stored.up ? stored.up : stored.demo) {
    record.supervisor = supervisor->id();
  }
  for (const auto& one : stored.processes) {
    record.processes.push_back({one.name, one.id(), one.grace});
  }
  return record;
}

std::string announcement_path(int port) {
  return temporary_prefix(own_variable) + std::to_string(port) + ".json";
}

std::vector<RunRecord> announced_runs() {
  const auto prefix = temporary_prefix(own_variable);
  std::vector<RunRecord> runs;
  std::error_code error;
  const auto folder = std::filesystem::path{prefix}.parent_path();
  for (std::filesystem::directory_iterator entry{folder, error}, end; !error && entry != end;
       entry.increment(error)) {
    const std::string path = entry->path();
    if (!path.starts_with(prefix) || !path.ends_with(".json")) continue;
    const auto record = read_run_record(path);
    if (record && record->supervisor.is_running()) runs.push_back(*record);
  }
  std::ranges::sort(runs, {}, &RunRecord::port);
  return runs;
}

Result<std::optional<RunRecord>> meant_run(const std::vector<RunRecord>& runs) {
  std::vector<std::string> names;
  for (const auto& run : runs) {
    if (run.port == kDefaultPagePort || runs.size() == 1) return std::optional{run};
    names.push_back("`faultline " + run.command + "` at " + run.page_url());
  }
  if (runs.empty()) return std::optional<RunRecord>{};
  return Error{ErrorCode::invalid,
               listed(names) + " are running; say which one with --exporter and --chaosd"};
}

Status use_names_of_running_faultline() {
  const auto meant = meant_run(announced_runs());
  const auto file = meant && *meant ? (*meant)->folder + "/container-names" : "";
  std::error_code ignored;
  return std::filesystem::exists(file, ignored) ? net::use_names_file(file) : Status{kDone};
}

}  // namespace faultline::cli::launch
