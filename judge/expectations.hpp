#pragma once

#include <optional>

#include "judge/coverage.hpp"
#include "judge/effect.hpp"
#include "judge/window.hpp"

namespace faultline::judge {

/// What a report does not say itself.
struct Evidence {
  const Coverage& coverage;
  const Window& window;
  std::optional<Dips::Longest> dip;
  std::optional<WallTime> last_end;  ///< Of the last fault; empty: it is still to come.
  bool waited = false;               ///< The run went on after that.
  const Effect& effect;
  bool overlapped = false;  ///< A fault that is not the run's ended later.
};

/// Sets `expectations`, `result` and `outcome` from the rest of the report. An expectation is
/// broken as soon as that is seen. It is met only when the run is over, and all of it was seen.
void check_expectations(report::Report& report, const Expectations& expect,
                        const Evidence& evidence);

}  // namespace faultline::judge
