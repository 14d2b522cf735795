#pragma once

#include <nlohmann/json_fwd.hpp>

#include "common/input/yaml.hpp"

namespace faultline::cli {

/// Converts a scenario from YAML to JSON. The schema says what each text means, so a file accepts
/// what the command line does: 30s for seconds, n3 for a node id, n1,n2 for a list, 2025 for a
/// title. Any other text stays a string, for the schema check to report. The function is pure.
[[nodiscard]] nlohmann::json scenario_values(const input::Yaml& root, const nlohmann::json& schema);

}  // namespace faultline::cli
