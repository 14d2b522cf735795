#pragma once

#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "exporter/observe/nodes/nodes.hpp"
#include "exporter/observe/nodes/store_gauges.hpp"
#include "exporter/observe/quorum/availability.hpp"
#include "exporter/observe/quorum/lost_stores.hpp"
#include "exporter/observe/quorum/placement_cache.hpp"
#include "exporter/observe/quorum/quorum.hpp"

namespace faultline::observe {

/// Holds the last range descriptors. Through an outage they are kept on purpose: nothing can be
/// read then, and no replica moves. In a cluster that goes on while they cannot be read, they soon
/// name nodes that hold none of those replicas any more.
struct Descriptors {
  std::shared_ptr<const sources::PlacementPart> part;
  /// Too old while there was no outage: no use until they are read again, whatever happens later.
  bool expired = false;
  std::optional<ObserverTime> outdated_at = {};  ///< When the nodes first counted fewer replicas.
};

/// Holds what is kept of the ranges from one run of the observer to the next.
struct QuorumMemory {
  Descriptors descriptors;
  LostStores lost_stores;
  using Counts = PlacementCache<std::set<NodeId>, Quorum, 16>;  ///< By the nodes that are up.
  std::shared_ptr<Counts> counts = std::make_shared<Counts>();
  WantedReplicas wanted;
  std::vector<NodeId> leaving;  ///< The nodes in that state.
  std::int64_t replicas = 0;    ///< As the nodes counted them at their last change.
  bool was_lost = false;        ///< Data was unavailable.
  ObserverTime outage_at;       ///< When a range was last proven to have no quorum.
};

/// Holds what the descriptors say, with three sets of nodes counted as up.
struct RangeQuorums {
  Quorum better;  ///< All that are not proven down.
  Quorum live;    ///< Those that are live, which is how CockroachDB counts.
  Quorum worse;   ///< Those that are proven up.
};

/// Stage 3: the result of the rule, and the ranges behind it.
struct QuorumView {
  QuorumResult result;  ///< It leaves out ranges that hold only Faultline's own tables.
  std::optional<RangeQuorums> ranges = {};  ///< Empty without usable descriptors.
  Fact why_no_ranges = {};
  bool only_own_tables = false;  ///< Ranges have no quorum, and all of them are Faultline's own.
  bool is_early = false;  ///< Ranges seem lost by descriptors from when they had few replicas.
  std::optional<std::int64_t> underreplicated = {};
  std::set<NodeId> not_serving = {};  ///< Unknown nodes whose replicas that count leaves out.
  std::map<NodeId, std::int64_t> stores_missing = {};  ///< By node, where it is known.
  std::vector<MissingStore> missing_stores = {};
  StoreOwners owners = {};
  bool descriptors_wanted = false;  ///< They are worth reading at once.
  ObserverTime changed_at = {};     ///< When a disturbance last began or ended.
  QuorumMemory kept = {};
};

/// Applies the rule of availability.hpp to what is known of the nodes and their replicas. Pure.
[[nodiscard]] QuorumView view_quorum(const Inventory& inventory, const Nodes& nodes,
                                     const Readings& readings, const QuorumMemory& before,
                                     ObserverTime now);

}  // namespace faultline::observe
