#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "chaosd/experiments/experiment_book.hpp"
#include "chaosd/lifecycle/ledger.hpp"

namespace faultline::chaos::metrics {

/// The state of chaosd at one moment.
struct ChaosdStats {
  LedgerStats ledger;
  ExperimentStats experiments = {};
  bool runtime_ok = false;
  std::map<std::string, bool> hosts_ok = {};  ///< Of several Docker hosts, by name.
  bool lever_engaged = false;
  std::int64_t plans_to_accept = 0;
  std::int64_t audit_seq = 0;
  std::int64_t audit_failures = 0;
  bool audit_whole = false;
  std::int64_t journal_corrupt_lines = 0;
  std::map<int, std::int64_t> requests;  ///< By status.
  std::int64_t refused_connections = 0;
};

/// The text of GET /metrics (format 0.0.4). Pure; any thread.
[[nodiscard]] std::string render_page(const ChaosdStats& stats);

}  // namespace faultline::chaos::metrics
