#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/api/exporter.hpp"

namespace faultline::metrics {

/// The exporter as the kernel sees it, from /proc/self.
struct ProcessStats {
  double cpu_seconds = 0;
  double resident_bytes = 0;
  double virtual_bytes = 0;
  double open_fds = 0;
  double max_fds = 0;
  double start_time_seconds = 0;
};

[[nodiscard]] ProcessStats read_process_stats();

/// Empty while the gate is off.
struct GateStats {
  /// By operation and result, whose names are constants.
  std::map<std::pair<std::string_view, std::string_view>, std::uint64_t> reviews;
  std::map<std::string, double> waiting_seconds;  ///< By NAMESPACE/POD.
  std::vector<api::GateProblem> problems;
};

/// What the exporter reports about itself.
struct SelfStats {
  std::string version;
  std::string compiler;
  std::uint64_t stream_clients = 0;
  std::uint64_t stream_dropped_total = 0;
  std::uint64_t stream_messages_total = 0;
  std::uint64_t stream_bytes_total = 0;
  bool has_reload_failed = false;
  WallTime loaded_at = {};  ///< The start, or the last reload that worked.
  ProcessStats process = {};
  std::uint64_t recorder_memory_bytes = 0;
  std::optional<std::uint64_t> recorder_disk_bytes = {};  ///< Empty: it writes no files.
  std::uint64_t recorder_disk_errors_total = 0;
  std::uint64_t recorder_damaged_segments_total = 0;
  GateStats gate = {};
  std::int64_t log_lines_dropped_total = 0;
};

}  // namespace faultline::metrics
