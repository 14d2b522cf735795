#pragma once

#include <optional>
#include <string>
#include <vector>

#include "common/cluster/snapshot.hpp"
#include "exporter/observe/nodes/node_state.hpp"
#include "exporter/observe/readings/readings.hpp"

namespace faultline::observe {

struct Nodes;

/// Holds what gossip has said of a node's process. The values only rise, because another gateway
/// may still gossip the earlier process.
struct NodeStarts {
  std::optional<ClusterTime> started_at = {};
  std::optional<std::int64_t> epoch = {};
  /// When the last read began that showed a higher start time or epoch. A start raises the epoch,
  /// which may be gossiped first. But so does an expired record, so the epoch proves no start.
  std::optional<SteadyTime> suspected_at = {};
  std::string version = {};
  std::optional<ObserverTime> upgraded_at = {};
};

/// Returns what the latest readings show of the node, and notes its starts in `starts`. `nodes` has
/// all but its proofs of this run.
[[nodiscard]] NodeSigns read_signs(const NodeView& node, NodeStarts& starts, const Nodes& nodes,
                                   const Readings& readings,
                                   const std::vector<Reservation>& reservations, ObserverTime now);

}  // namespace faultline::observe
