#pragma once

#include <string_view>

namespace faultline::sql {

/// Returns whether an error says that the node throttles its clients: its licence is missing or has
/// expired, or needs telemetry that is not sent. The SQLSTATE, XXC02, does not tell, because a
/// feature that needs a licence fails with it too.
[[nodiscard]] inline bool is_throttled(std::string_view error) {
  return error.find("maximum number of concurrently open transactions") != std::string_view::npos;
}

}  // namespace faultline::sql
