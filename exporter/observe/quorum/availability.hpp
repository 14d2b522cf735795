#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <vector>

#include "common/cluster/states.hpp"
#include "exporter/observe/nodes/node_state.hpp"

namespace faultline::observe {

/// Says whether data is available. Everything else that Faultline sees can only make it worse.
struct QuorumResult {
  std::int64_t better = 0;  ///< The ranges without quorum if all unknown nodes are up.
  std::int64_t worse = 0;   ///< The same if they are all down.
  Checking checking = Checking::nothing;  ///< Why the two counts differ.
  std::vector<NodeId> awaited = {};       ///< The unknown nodes of which that is said.

  [[nodiscard]] bool is_available() const { return worse == 0; }
  [[nodiscard]] bool is_unavailable() const { return better > 0; }
  [[nodiscard]] bool is_decided() const { return is_available() || is_unavailable(); }
};

using NodeStates = std::map<NodeId, NodeState>;

/// Counts quorum both ways. `ranges_lost` counts the ranges without quorum if only the given nodes
/// are up. Pure.
[[nodiscard]] QuorumResult count_both_ways(
    const NodeStates& states,
    const std::function<std::int64_t(const std::set<NodeId>&)>& ranges_lost);

/// Does the same without range descriptors. Any node may then hold a range's only replica, and only
/// the loss of half of the nodes proves an outage. Each count is 1 for "some", or 0. `dead` members
/// are left out of that half, because they may hold no replica. Pure.
[[nodiscard]] QuorumResult count_without_descriptors(const NodeStates& members, std::int64_t dead);

}  // namespace faultline::observe
