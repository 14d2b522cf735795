#pragma once

#include "tests/oracle/findings.hpp"
#include "tests/oracle/history.hpp"

namespace faultline::oracle {

/// Plays a history to its end, and compares all that the exporter says with the truth.
[[nodiscard]] Findings play(const History& history);

}  // namespace faultline::oracle
