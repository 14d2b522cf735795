#pragma once

#include <optional>
#include <string>
#include <vector>

#include "judge/incidents/coverage.hpp"
#include "judge/incidents/downtime.hpp"
#include "judge/incidents/effect.hpp"
#include "judge/incidents/rebuild_story.hpp"
#include "judge/incidents/window.hpp"

namespace faultline::judge {

/// Holds what was measured for one expectation, before its state is decided.
struct Finding {
  Expectation expectation;
  bool broken = false;
  std::optional<std::string> lacks = {};  ///< Why it cannot be called met, if it cannot.
  bool is_seen = false;    ///< What it waits for has happened, although the run may go on.
  bool has_figure = true;  ///< Something was measured at all.

  /// Notes a reason that `applies`, unless there is one already.
  void doubt(bool applies, const std::string& why) {
    if (applies && !lacks) lacks = why;
  }
};

/// Holds the facts that expectations need and that the report does not contain.
struct Evidence {
  const Window& window;
  std::optional<Dips::Longest> dip;
  std::optional<WallTime> last_end;  ///< When the last fault ended; empty if it has not.
  const Effect& effect;
  const Outages& outages;
  bool is_disturbed = false;  ///< There was trouble that the run did not cause.
  bool has_fault_in_doubt = false;
  RebuildResult rebuild = {};
  std::vector<Finding> alerts = {};
};

/// Sets the report's `expectations` and `result` from its other fields. An expectation
/// is broken as soon as that is seen. It is met only when the run is over and was seen in full.
void check_expectations(report::Report& report, const Expectations& expect,
                        const Evidence& evidence);

}  // namespace faultline::judge
