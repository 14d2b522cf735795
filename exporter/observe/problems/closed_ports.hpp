#pragma once

#include <vector>

#include "common/cluster/snapshot.hpp"
#include "exporter/observe/nodes/nodes.hpp"

namespace faultline::observe {

/// Returns why processes that run take no new connections: their certificates are refused, they
/// have no cluster yet, or they turn logins away. Such a process often cannot say which node it is,
/// so a problem may name only an address, in its detail. `processes` may be null. Pure.
[[nodiscard]] std::vector<Problem> find_closed_ports(const sources::ProcessPart* processes,
                                                     const Nodes& nodes,
                                                     const std::vector<SourceHealth>& sources,
                                                     bool is_outage, ObserverTime now);

}  // namespace faultline::observe
