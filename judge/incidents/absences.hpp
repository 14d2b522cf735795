#pragma once

#include <vector>

#include "judge/sample.hpp"

namespace faultline::judge {

/// Adds a sample to `all`, the times in which the nodes of an incident were out of service.
void follow_absences(std::vector<report::Absence>& all, const Sample& sample);

}  // namespace faultline::judge
