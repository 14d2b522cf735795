#pragma once

#include <chrono>
#include <map>
#include <string>
#include <string_view>

#include "chaosd/experiments/experiment.hpp"
#include "chaosd/http/lesson_store.hpp"
#include "common/api/chaos_status.hpp"

namespace faultline::chaos {

// These functions read the bodies of requests. Each checks its body against schema/chaos-api.yaml,
// and then only what a schema cannot say. An error has the JSON pointer of the field at fault.
// Whether a fault suits its kind and its target is decided when it is planned.

/// Reads the body of POST /plans and POST /faults: one fault, or a list under "faults".
[[nodiscard]] Result<InjectOrder> read_inject_order(std::string_view body);
/// Reads the body of POST /experiments. Outside of its faults, an unknown field is refused: with a
/// misspelt "schedule" it would begin at once, and with a misspelt "abort" nothing would be
/// watched.
[[nodiscard]] Result<ExperimentSpec> read_experiment(std::string_view body);
[[nodiscard]] Result<api::Heartbeat> read_heartbeat(std::string_view body);
[[nodiscard]] Result<api::LeverOrder> read_lever_order(std::string_view body);
[[nodiscard]] Result<LessonOrder> read_lesson_order(std::string_view body);

/// Reads `name` of the original calls POST /api/chaos/node/{stop,start}.
[[nodiscard]] Result<std::string> read_original_name(
    const std::map<std::string, std::string>& query);
/// Reads the percent-decoded parameters of the original call POST /api/chaos/node/stop.
[[nodiscard]] Result<InjectOrder> read_original_stop(
    const std::map<std::string, std::string>& query, std::chrono::seconds default_duration);

}  // namespace faultline::chaos
