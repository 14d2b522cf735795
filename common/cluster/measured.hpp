#pragma once

#include <string_view>

#include "common/cluster/fault.hpp"

namespace faultline {

struct ClusterSnapshot;

/// What an exporter measures of clients, or has measured during a run.
struct Measured {
  bool ledger = false;         ///< Which of the probe's writes are lost, and which reads are stale.
  bool probe_writes = false;   ///< How long the probe's writes take, and how many fail.
  bool clients = false;        ///< How many statements succeed, of the probe or of the application.
  bool probe_enabled = false;  ///< Also before the probe has begun to write.
};

[[nodiscard]] Measured measured_in(const ClusterSnapshot& snapshot);

/// An expectation that cannot be judged without a measurement of clients.
struct ExpectationNeed {
  const char* name;  ///< As in a scenario.
  bool (*is_asked)(const Expectations&);
  bool Measured::*needs;
  const char* lack;       ///< For a refusal: "there is no ledger of writes".
  const char* in_report;  ///< The same of a run that has taken place, and what to do.
};

/// The first of the expectations whose measurement is missing; null: all can be judged.
[[nodiscard]] const ExpectationNeed* unmet_need(const Expectations& expect,
                                                const Measured& measured);
/// The same of one expectation.
[[nodiscard]] const ExpectationNeed* unmet_need(std::string_view name, const Measured& measured);

}  // namespace faultline
