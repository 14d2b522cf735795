#pragma once

#include <string>

#include "judge/effect.hpp"
#include "judge/incident.hpp"
#include "judge/other_causes.hpp"

namespace faultline::judge {

// A peak is never said to have lasted for the whole time. `partly`: something was not seen.

/// "20 % of the probe's writes failed for 4.9 s; 4 ranges without quorum for 31 s".
[[nodiscard]] std::string effect_text(const Effect& effect, ClientSource source, bool partly);

/// What a report's effect is put down to.
struct Causes {
  const Incident& incident;
  const ExperimentView* run;  ///< Of the report; null: none.
  const OtherCauses& others;
  const std::string& place;  ///< "region us", if the faults are on all of its nodes and no others.
};
/// Sets `title` and `summary` from the rest of the report.
void write_title(report::Report& report, const Causes& causes, const Effect& effect);

}  // namespace faultline::judge
