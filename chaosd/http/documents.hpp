#pragma once

#include <nlohmann/json_fwd.hpp>

#include "chaosd/experiments/experiment_service.hpp"
#include "chaosd/http/request.hpp"
#include "chaosd/service/guard.hpp"

namespace faultline::chaos {

// As in schema/chaos-api.yaml.

/// "Plan".
[[nodiscard]] nlohmann::json to_json(const Plan& plan, GuardMode mode);
/// The plan that is kept with a fault, "PlanNote"; null when it was injected without one.
[[nodiscard]] nlohmann::json to_json(const std::optional<PlanNote>& plan);
/// "FaultRecord": the fault with its forecast and outcome.
[[nodiscard]] nlohmann::json to_json(const FaultRecord& record, WallTime now);
/// "Experiment": without what was asked for and without records.
[[nodiscard]] nlohmann::json to_json(const Experiment& experiment);
/// "ExperimentRecord": all of it.
[[nodiscard]] nlohmann::json to_detailed_json(const Experiment& experiment);
/// "ExperimentPlan". `body`: the request.
[[nodiscard]] nlohmann::json to_json(const ExperimentAdmission& planned, std::string_view body,
                                     GuardMode mode);

// 409 with the plan, or that of each step, and what would do. `given` is the hash that did not fit.
[[nodiscard]] Reply not_accepted_reply(const Plan& plan, GuardMode mode,
                                       const std::optional<std::string>& given);
[[nodiscard]] Reply not_accepted_reply(const ExperimentAdmission& admission, GuardMode mode,
                                       const std::optional<std::string>& given);

}  // namespace faultline::chaos
