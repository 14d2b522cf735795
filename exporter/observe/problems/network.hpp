#pragma once

#include <vector>

#include "common/cluster/snapshot.hpp"
#include "exporter/observe/evidence/node_record.hpp"

namespace faultline::observe {

/// Returns the problems of the links that no injected fault is sure to explain, and notes in the
/// records which nodes have a cut. The snapshot must have its faults and the nodes' statuses.
///
/// A link is named only if the counts show that very pair, and a side only if the links form sides.
/// Otherwise the problem names the nodes that count failed connections, and claims no more.
[[nodiscard]] std::vector<Problem> find_network_problems(std::vector<NodeRecord>& records,
                                                         const ClusterSnapshot& snapshot);

}  // namespace faultline::observe
