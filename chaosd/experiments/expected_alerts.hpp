#pragma once

#include <string>
#include <vector>

#include "chaosd/experiments/steps.hpp"
#include "chaosd/planning/exporter_client.hpp"
#include "common/cluster/fault.hpp"

namespace faultline::chaos {

/// Checks that each entry of `expect.alerts` asks for something that the steps can show. Fails with
/// `invalid` and the field. Pure.
[[nodiscard]] Status validate_expected_alerts(const Expectations& expect,
                                              const std::vector<ExperimentStep>& written);

/// Refuses a run whose expectations of alerts could prove nothing. `exporter` may be null. The
/// error is `unsupported` if no alerts are read or no rule matches, and `conflict` if the obstacle
/// may pass: Prometheus does not answer, a rule is not healthy, or an alert is firing already.
[[nodiscard]] Status check_expected_alerts(const Expectations& expect, Exporter* exporter);

/// Combines what the exporter says of the entries that name a step. If it does not answer, the
/// step needs both its faults and time. If it knows no such entry, waiting would not help. Pure.
[[nodiscard]] AlertProgress progress_of_step(const std::string& run, std::int64_t step,
                                             const Result<ClusterState>& state);

}  // namespace faultline::chaos
