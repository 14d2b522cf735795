#pragma once

#include <string_view>

namespace faultline::cli {

/// schema/scenario.schema.json, as it was built in.
[[nodiscard]] std::string_view scenario_schema();

}  // namespace faultline::cli
