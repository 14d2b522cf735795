#pragma once

#include <set>
#include <vector>

#include "common/cluster/snapshot.hpp"
#include "exporter/sources/process.hpp"

namespace faultline::observe {

/// Returns why processes that run take no new connections: their certificates are refused, they
/// have no cluster yet, or they turn logins away. Such a process often cannot say which node it is,
/// so a problem may name only an address, in its detail. `starting` may still be loading their
/// stores. `processes` may be null. Pure.
[[nodiscard]] std::vector<Problem> find_closed_ports(const sources::ProcessPart* processes,
                                                     const std::vector<NodeView>& nodes,
                                                     const std::vector<SourceHealth>& sources,
                                                     const std::set<NodeId>& starting);

}  // namespace faultline::observe
