#pragma once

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

}  // namespace faultline::chaos
