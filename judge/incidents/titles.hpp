#pragma once

#include <string>

#include "judge/incidents/downtime.hpp"
#include "judge/incidents/effect.hpp"
#include "judge/incidents/incident.hpp"
#include "judge/incidents/other_causes.hpp"

namespace faultline::judge {

// These texts never say that a peak lasted the whole time.

/// Describes an effect, such as "20 % of the probe's writes failed for 4.9 s; 4 ranges without
/// quorum for 29 to 33 s". `partly` says that some of the time was not seen.
[[nodiscard]] std::string effect_text(const Effect& effect, const OutageTimes& outages,
                                      ClientSource source, bool partly);

/// Sets the report's `title` and `summary` from its other fields.
void write_title(report::Report& report, const Incident& incident, const OtherCauses& others,
                 const Effect& effect, const Outages& outages);

}  // namespace faultline::judge
