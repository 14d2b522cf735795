#pragma once

#include <optional>
#include <string>
#include <vector>

#include "common/base/process_id.hpp"
#include "common/base/result.hpp"

namespace faultline::cli::launch {

inline constexpr int kDefaultPagePort = 8088;

/// Lists the processes of one `faultline demo` or `faultline up`. It is saved as run.json in the
/// state folder, for whoever must end them. A temporary copy tells other commands the run's port.
struct RunRecord {
  struct Process {
    std::string name;
    ProcessId id;
    milliseconds grace{0};  ///< See Child::grace.
  };

  std::string command;  ///< "demo" or "up".
  int port = 0;         ///< The port of the web UI.
  std::string folder = {};
  ProcessId supervisor = {};
  std::vector<Process> processes = {};

  /// Returns the URL for programs, which needs no name lookup.
  [[nodiscard]] std::string url() const { return "http://127.0.0.1:" + std::to_string(port); }
  /// Returns the URL to show to people.
  [[nodiscard]] std::string page_url() const { return "http://localhost:" + std::to_string(port); }
};

[[nodiscard]] Status write_run_record(const std::string& path, const RunRecord& record);
/// Returns nothing if the file is missing, damaged, another user's, or from before the last reboot.
[[nodiscard]] std::optional<RunRecord> read_run_record(const std::string& path);

/// Returns the path of the copy that other commands read.
[[nodiscard]] std::string announcement_path(int port);
/// Returns the announced runs whose supervisor is still running, sorted by port.
[[nodiscard]] std::vector<RunRecord> announced_runs();

/// Chooses the run that a command without flags uses: the run on the default port, or else the only
/// run. Among several others it fails rather than guess, as one may be a real cluster. Returns
/// nothing if `runs` is empty. Pure.
[[nodiscard]] Result<std::optional<RunRecord>> meant_run(const std::vector<RunRecord>& runs);

/// Makes this program resolve the names of containers as a running `faultline up` does.
[[nodiscard]] Status use_names_of_running_faultline();

}  // namespace faultline::cli::launch
