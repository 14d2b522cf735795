#pragma once

#include <nlohmann/json_fwd.hpp>

#include "common/input/yaml.hpp"

namespace faultline::cli {

/// A scenario as JSON. The schema says what each text means, so that a file takes what the command
/// line takes: 30s for seconds, n3 for a node's id, n1,n2 for a list, 2025 for a title. What has no
/// such meaning stays a text, for the check of the schema to name. Pure.
[[nodiscard]] nlohmann::json scenario_values(const input::Yaml& root, const nlohmann::json& schema);

}  // namespace faultline::cli
