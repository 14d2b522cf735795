#pragma once

#include <optional>
#include <string>

#include "common/base/clock.hpp"

namespace faultline {

/// RFC 3339 as Go writes it: "2026-11-23T10:54:27.123456789Z" or "+02:00" at the end. Docker's
/// "0001-01-01T00:00:00Z" means never.
[[nodiscard]] std::optional<WallTime> read_time(const std::string& text);

}  // namespace faultline
