#pragma once

#include <string_view>

#include "common/cluster/fault.hpp"

namespace faultline {

struct ClusterSnapshot;

/// Says which measurements of clients an exporter takes, or has taken during a run.
struct Measured {
  bool ledger = false;         ///< Which of the probe's writes are lost, and which reads are stale.
  bool probe_writes = false;   ///< How long the probe's writes take, and how many fail.
  bool clients = false;        ///< How many statements succeed, of the probe or of the application.
  bool probe_enabled = false;  ///< The probe is on, even if it has not begun to write.
};

[[nodiscard]] Measured measured_in(const ClusterSnapshot& snapshot);

/// Describes an expectation that cannot be judged without a measurement of clients.
struct ExpectationNeed {
  const char* name;  ///< The expectation's key in a scenario file.
  bool (*is_asked)(const Expectations&);
  bool Measured::*needs;
  const char* lack;       ///< The reason for refusing a run: "there is no ledger of writes".
  const char* in_report;  ///< The same reason for the report of a past run, with what to do.
};

/// Returns the first expectation whose measurement is missing, or null if all can be judged.
[[nodiscard]] const ExpectationNeed* unmet_need(const Expectations& expect,
                                                const Measured& measured);
/// Returns what the expectation called `name` lacks, or null if it can be judged.
[[nodiscard]] const ExpectationNeed* unmet_need(std::string_view name, const Measured& measured);

}  // namespace faultline
