#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "common/cluster/snapshot.hpp"
#include "common/cluster/timings.hpp"
#include "exporter/observe/facts/fact.hpp"
#include "exporter/observe/quorum/quorum.hpp"
#include "exporter/observe/readings/readings.hpp"

namespace faultline::observe {

// Finds lost stores: stores that hold replicas, but that their node runs without. CockroachDB's
// gauges only ask whether the node is live, so they count such replicas (cockroach#123561). Pure.

/// A node that has just started may report its gauges before all of its stores are there.
inline constexpr milliseconds kStoreHold = timings::kGaugesCountedEvery * 3 / 2;

struct LostStore {
  ObserverTime since;
  std::optional<NodeId> node;  ///< Empty if the store's node is not known.
  bool is_seen_once = false;   ///< The node has made no report after `since`.
};
using LostStores = std::map<StoreId, LostStore>;

/// Returns the stores that their nodes run without. A store that was lost before our first look is
/// not among `owners`: only the descriptors name it.
[[nodiscard]] LostStores find_lost_stores(const std::vector<NodeView>& nodes,
                                          const Readings& readings,
                                          const std::map<StoreId, NodeId>& owners,
                                          const LostStores& before, ObserverTime now);
/// Returns the stores that have been lost for at least `kStoreHold`, by more than one report.
[[nodiscard]] std::vector<MissingStore> surely_lost(const LostStores& lost, ObserverTime now);
/// Returns how many stores each node has lost. Nodes for which that is not known are left out.
[[nodiscard]] std::map<NodeId, std::int64_t> count_lost_stores(
    const std::vector<NodeView>& nodes, const Readings& readings,
    const std::vector<MissingStore>& missing, ObserverTime now);
/// Returns whether the node's status, which is read with the descriptors, lists any store.
[[nodiscard]] bool lists_stores(NodeId node, const sources::PlacementPart* placement);
/// Returns whether that status lacks a store that has voters. The node's metrics page may be older
/// than its last start, or out of reach.
[[nodiscard]] bool lacks_store(NodeId node, const sources::PlacementPart* placement,
                               const StoreOwners& owners);
/// Names the missing stores, of which there is at least one.
[[nodiscard]] Fact fact_of_lost(const std::vector<MissingStore>& missing);

}  // namespace faultline::observe
