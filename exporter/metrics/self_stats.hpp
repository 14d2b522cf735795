#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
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

struct GateStats {
  std::map<std::string, double> waiting_seconds = {};  ///< By NAMESPACE/POD.
  std::vector<api::GateProblem> problems = {};
};

/// What the exporter reads about itself for a scrape. What it counts is in the registry.
struct SelfStats {
  std::string version;
  std::string compiler;
  ProcessStats process = {};
  std::uint64_t recorder_memory_bytes = 0;
  std::optional<std::uint64_t> recorder_disk_bytes = {};  ///< Empty: it writes no files.
  std::optional<GateStats> gate = {};                     ///< Empty: the gate is off.
};

}  // namespace faultline::metrics
