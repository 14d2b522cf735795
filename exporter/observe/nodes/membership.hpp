#pragma once

#include "common/cluster/membership.hpp"
#include "exporter/observe/nodes/inventory.hpp"

namespace faultline::observe {

/// Counts the replicas that the descriptors place on the node; nothing if it has no known store.
[[nodiscard]] std::optional<std::int64_t> replicas_placed(NodeId id, const Directory& directory,
                                                          const sources::PlacementPart& placement);

/// Returns whether the descriptors place a replica on the node. Returns nothing if they were not
/// read, or if the node's stores are not known and some replica is on a store of an unknown node.
[[nodiscard]] std::optional<bool> holds_replicas(NodeId id, const Directory& directory,
                                                 const Readings& readings);

/// Returns whether descriptors that were read after the node's liveness record expired do not name
/// it.
[[nodiscard]] bool has_ended_empty(NodeId id, const NodeLiveness& liveness,
                                   const Directory& directory, const Readings& readings);

/// Decides whether a node is a member. All other code reads the result through `is_member`.
///
/// CockroachDB lists a node until somebody decommissions it, which may be never. No range needs a
/// node that holds no replica and is dead, or has stopped while it was being decommissioned, or has
/// never written a liveness record. Such a node is no member until it renews its record. While
/// nobody can be trusted about the node, the last decision stands. `node` has its liveness. Pure.
[[nodiscard]] NodeMembership decide_membership(const NodeView& node, const NodeView& before,
                                               const Directory& directory,
                                               const Readings& readings);

/// Returns whether descriptors name a node that was marked as decommissioned before they were read,
/// as after `cockroach debug recover`. `before` is the node in the previous snapshot.
[[nodiscard]] bool is_named_despite_its_mark(const NodeView& before, const Directory& directory,
                                             const Readings& readings);

}  // namespace faultline::observe
