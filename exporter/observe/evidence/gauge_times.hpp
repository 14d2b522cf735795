#pragma once

#include "exporter/observe/evidence/disturbances.hpp"
#include "exporter/observe/evidence/raft_backlog.hpp"
#include "exporter/observe/impact_basis.hpp"

namespace faultline::observe {

/// Returns when the nodes' gauges are worth reading again. `is_doubted` says that some node may
/// lack writes, and `is_first_look` that the gauges cannot be believed yet. Pure.
[[nodiscard]] GaugeTimes gauge_times(const Disturbances& seen, const RaftBacklog& backlog,
                                     bool is_doubted, bool is_first_look, const Nodes& nodes,
                                     const Readings& readings);

}  // namespace faultline::observe
