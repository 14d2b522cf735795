#pragma once

#include <string>

#include "common/api/faults.hpp"
#include "common/base/clock.hpp"

namespace faultline::cli {

/// "kill of n3 (crdb-3) is active until 12:30:05, for 60 s more", or how and why it ended. Pure but
/// for the time zone.
[[nodiscard]] std::string fault_sentence(const api::Fault& fault, WallTime now);

}  // namespace faultline::cli
