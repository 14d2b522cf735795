#pragma once

#include <string_view>

namespace faultline::sql {

/// Whether an error says that the node throttles its clients: its licence is missing or has
/// expired, or needs telemetry that is not sent. The SQLSTATE, XXC02, does not tell: it is also
/// that of a feature that needs a licence.
[[nodiscard]] inline bool is_throttled(std::string_view error) {
  return error.find("maximum number of concurrently open transactions") != std::string_view::npos;
}

}  // namespace faultline::sql
