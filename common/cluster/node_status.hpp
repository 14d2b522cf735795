#pragma once

#include <set>
#include <vector>

#include "common/cluster/fault_kinds.hpp"
#include "common/cluster/snapshot.hpp"

namespace faultline {

/// Returns a node's status, which sums up its container, process, liveness and faults. Pure.
[[nodiscard]] NodeStatus status_of(const NodeView& node, const ClusterSnapshot& snapshot);

/// Gives each node its status. The nodes on a side without a majority are `cut_off`.
void set_statuses(ClusterSnapshot& snapshot);

/// Lists the nodes on each side of a partition.
using Sides = std::vector<std::vector<NodeId>>;

/// Returns whether `side` has more than half of the cluster's nodes.
[[nodiscard]] bool is_majority(const std::vector<NodeId>& side, const ClusterSnapshot& snapshot);

/// Returns the sides into which the running nodes are split, largest first. It is empty if they are
/// not split, or if nodes within a side cannot reach each other. Needs node statuses. Pure.
[[nodiscard]] Sides sides_of(const ClusterSnapshot& snapshot);

/// Returns the nodes whose status says that they are gone or cut off.
[[nodiscard]] std::set<NodeId> nodes_out_of_reach(const ClusterSnapshot& snapshot);

/// Returns the nodes that somebody has reserved for maintenance.
[[nodiscard]] std::set<NodeId> reserved_nodes(const ClusterSnapshot& snapshot);

/// Returns whether the cluster counts on the node. Since v23.1, a node that is back serves although
/// it is suspect for a while.
[[nodiscard]] bool is_live(const NodeView& node);

/// Returns whether the node is down, or is in doubt and not live. When one node dies, the others
/// may be called not live for some seconds, which `is_settling` says.
[[nodiscard]] bool is_gone(const NodeView& node, bool is_settling);

/// Returns whether `node` is the target of `fault`.
[[nodiscard]] bool is_on(const FaultView& fault, const NodeView& node);

[[nodiscard]] inline bool stops_node(FaultKind kind) {
  return row_of(kind).effect == NodeEffect::stops && !row_of(kind).ends_at_once;
}

[[nodiscard]] inline bool cuts_connections(const FaultView& fault) {
  return row_of(fault.kind).effect == NodeEffect::cuts;
}

/// Returns whether the fault may keep the node from its ranges while it is still live. A stall may.
/// A fault that only slows the node may unless test writes through it succeed. Without the probe,
/// it may if it drops packets, or ends before an expired liveness record would show.
[[nodiscard]] bool may_hinder(const FaultView& fault, const NodeView& node,
                              std::optional<bool> writes_succeed);

/// Returns whether the fault should end at its deadline. If chaosd does not answer, it may not.
[[nodiscard]] bool ends_as_planned(const FaultView& fault, const ClusterSnapshot& snapshot);

}  // namespace faultline
