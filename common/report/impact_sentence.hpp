#pragma once

#include <set>
#include <string>

#include "common/cluster/impact.hpp"

namespace faultline::report {

/// Returns the prediction as a sentence, built from the other fields of `impact`. It does not speak
/// of killing a node that is down already, unless none of the impact's nodes is `up`.
[[nodiscard]] std::string impact_sentence(const Impact& impact, const std::set<NodeId>& up);

}  // namespace faultline::report
