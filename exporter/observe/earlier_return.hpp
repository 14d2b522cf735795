#pragma once

#include "exporter/observe/catch_up.hpp"

namespace faultline::observe {

/// Returns what the gauges say about a node that returned just before we began to watch.
/// Updates `memory.lacked_replicas`.
[[nodiscard]] EarlierReturn follow_earlier_return(CatchUpMemory& memory,
                                                  const CatchUpFindings& found,
                                                  const Readings& readings, WallTime now);

}  // namespace faultline::observe
