#pragma once

#include <map>

#include "common/cluster/snapshot.hpp"
#include "exporter/observe/nodes/inventory.hpp"
#include "exporter/observe/nodes/liveness.hpp"

namespace faultline::observe {

// The fields of one node, each from its own source. All pure. `before` is the node in the previous
// snapshot, of which nothing is known if it is new.

/// The youngest page of the node, if young enough.
[[nodiscard]] const sources::NodeMetrics* page_of(NodeId id, const Readings& readings,
                                                  ObserverTime now);

/// Address, locality, version: from gossip, or as they were.
[[nodiscard]] NodeView describe(NodeId id, const Inventory& inventory, const Readings& readings,
                                const NodeView& before);

/// What its process answered lately; null: it was not asked.
[[nodiscard]] const sources::ProcessProbe* process_probe_of(NodeId id, const Readings& readings,
                                                            const Directory& directory,
                                                            ObserverTime now);

[[nodiscard]] NodeProcess process_of(NodeId id, const Readings& readings,
                                     const Directory& directory, const NodeView& before,
                                     ObserverTime now);

/// Of the nodes that are targets of chaosd. Needs their addresses.
[[nodiscard]] std::map<NodeId, NodeContainer> containers_of(const std::vector<NodeView>& nodes,
                                                            const Readings& readings,
                                                            ObserverTime now);

/// The node's own gauges.
[[nodiscard]] NodeReplication replication_of(const NodeView& node, const SelfReport& report,
                                             const Readings& readings, const NodeView& before,
                                             ObserverTime now);

/// Its stores as it last reported them; empty: unknown.
[[nodiscard]] std::optional<std::vector<StoreView>> stores_of(NodeId id, const Readings& readings,
                                                              ObserverTime now);

/// Sets `ranges` and `leader_ranges`. Needs every other field of `node`.
void fill_counts(NodeView& node, const Readings& readings, const std::vector<Witness>& witnesses,
                 const Directory& directory, ObserverTime now);

/// What clients experience through the node, if it was probed lately.
[[nodiscard]] NodeProbe probe_of(NodeId id, const Readings& readings, ObserverTime now);

}  // namespace faultline::observe
