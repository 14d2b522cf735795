#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "chaosd/experiments/experiment_service.hpp"
#include "chaosd/store/audit.hpp"

namespace faultline::chaos::metrics {

/// The parts of chaosd that the page reads, and what the HTTP server knows.
struct Sources {
  const ChaosService& service;
  const ExperimentService& experiments;
  const Guard& guard;
  const Audit& audit;
  std::int64_t journal_corrupt_lines = 0;
  std::map<int, std::int64_t> requests;  ///< By status.
  std::int64_t refused_connections = 0;
};

/// The text of GET /metrics (format 0.0.4). Any thread.
[[nodiscard]] std::string render_page(const Sources& sources);

}  // namespace faultline::chaos::metrics
