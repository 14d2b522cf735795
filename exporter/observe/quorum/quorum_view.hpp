#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "exporter/observe/nodes/nodes.hpp"
#include "exporter/observe/nodes/store_gauges.hpp"
#include "exporter/observe/quorum/availability.hpp"
#include "exporter/observe/quorum/descriptors.hpp"
#include "exporter/observe/quorum/lost_stores.hpp"
#include "exporter/observe/quorum/quorum.hpp"

namespace faultline::observe {

/// Holds what is kept of the ranges from one run of the observer to the next.
struct QuorumMemory {
  Descriptors descriptors;
  LostStores lost_stores;
  QuorumCounts counts;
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
  std::string why_no_ranges = {};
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
