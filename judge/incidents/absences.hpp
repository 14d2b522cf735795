#pragma once

#include <vector>

#include "judge/sample.hpp"

namespace faultline::judge {

/// Adds a sample to `all`, the times in which the nodes of an incident were out of service.
/// `codes` keeps the code behind the `state` of the last absence of each node.
void follow_absences(std::vector<report::Absence>& all, std::map<NodeId, NodeCode>& codes,
                     const Sample& sample);

}  // namespace faultline::judge
