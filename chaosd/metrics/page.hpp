#pragma once

#include <string>

#include "chaosd/experiments/experiment_service.hpp"
#include "chaosd/store/audit.hpp"

namespace faultline::chaos {

/// The text of GET /metrics (format 0.0.4). Any thread.
[[nodiscard]] std::string render_metrics(const ChaosService& service,
                                         const ExperimentService& experiments, const Audit& audit);

}  // namespace faultline::chaos
