#pragma once

#include "exporter/observe/catch_up.hpp"

namespace faultline::observe {

/// Adds the sentences that say what an answer waits for, or what a yes rests on.
void describe_catch_up(DoubtedFollowers& followers, const CatchUpFindings& found,
                       const CatchUpWait& wait, const StuckWrites& stuck);

}  // namespace faultline::observe
