#pragma once

#include <set>

#include "common/cluster/snapshot.hpp"

namespace faultline::judge {

/// One word for what container, process, liveness and faults say of a node. Pure.
[[nodiscard]] NodeStatus status_of(const NodeView& node, const ClusterSnapshot& snapshot);

/// Those that are gone or cut off, by their status.
[[nodiscard]] std::set<NodeId> nodes_out_of_reach(const ClusterSnapshot& snapshot);

/// The cluster counts on it. Since v23.1 a node that is back is suspect for a while, and serves.
[[nodiscard]] bool is_live(const NodeView& node);

[[nodiscard]] bool is_on(const FaultView& fault, const NodeView& node);

[[nodiscard]] inline bool stops_node(FaultKind kind) {
  return kind == FaultKind::stop || kind == FaultKind::kill || kind == FaultKind::pause;
}

[[nodiscard]] inline bool cuts_connections(const FaultView& fault) {
  return fault.kind == FaultKind::net_partition || fault.kind == FaultKind::net_isolate;
}

/// If chaosd does not answer, nobody may be there to end a fault at its deadline.
[[nodiscard]] bool ends_as_planned(const FaultView& fault, const ClusterSnapshot& snapshot);

}  // namespace faultline::judge
