#pragma once

#include "exporter/observe/catch_up.hpp"

namespace faultline::observe {

/// Returns "n1 and n2", or "12 nodes" if they are too many to name.
[[nodiscard]] std::string few_node_names(const std::vector<NodeId>& nodes);

/// Adds the sentences that say what an answer waits for, or what a yes rests on.
void describe_catch_up(DoubtedFollowers& followers, const CatchUpFindings& found,
                       const CatchUpWait& wait, const StuckWrites& stuck);

}  // namespace faultline::observe
