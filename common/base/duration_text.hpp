#pragma once

#include <cstdint>
#include <string>

#include "common/base/clock.hpp"

namespace faultline {

/// Names the ways in which Faultline writes a duration. Released output depends on each.
enum class DurationForm : std::uint8_t {
  rounded,   ///< "43 s", "3 min 10 s", "2 h 5 min".
  measured,  ///< "0.4 s", "95 s", "2 min 5 s", for a report.
  age,       ///< "95 s", "2 min", rounded down so that it changes rarely.
  seconds,   ///< "300 s", rounded down.
  clock,     ///< "3:10", "1:02:10", for a countdown.
  flag,      ///< "90s", "5m", as a flag takes it.
};

/// Returns the duration in words.
[[nodiscard]] std::string duration_text(milliseconds time,
                                        DurationForm form = DurationForm::rounded);

}  // namespace faultline
