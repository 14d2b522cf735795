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

/// Holds the causes that a report names for its effect.
struct Causes {
  const Incident& incident;
  const OtherCauses& others;
  const std::string& place;  ///< "region us", if the faults are on all of its nodes and no others.
};
/// Sets the report's `title` and `summary` from its other fields.
void write_title(report::Report& report, const Causes& causes, const Effect& effect,
                 const Outages& outages);

}  // namespace faultline::judge
