#pragma once

#include <set>
#include <vector>

#include "common/cluster/snapshot.hpp"
#include "judge/nodes/reconnection.hpp"

namespace faultline::judge {

/// Tracks the seconds in which nodes rejoin after a stop or a partition. Liveness, leases, clients
/// and gauges recover one after another then, and each would otherwise get a headline of its own.
class Recovery {
 public:
  /// Returns the nodes that are rejoining, or none. `shown` is the headline by the other rules.
  ///
  /// A recovery begins when a node returns, and either no other member is away or the return ends
  /// an outage. It ends when the headline reports no more trouble of the nodes that have returned,
  /// when there is a new fault or loss, or when it takes unusually long.
  [[nodiscard]] std::vector<NodeId> next(const ClusterSnapshot& snapshot, const Headline& shown,
                                         const Reconnection& reconnection, bool is_quorum_lost);

 private:
  [[nodiscard]] bool is_over(const ClusterSnapshot& snapshot, const Headline& shown) const;

  std::set<NodeId> away_;
  std::set<NodeId> rejoining_;
  WallTime since_;  ///< When the last of `rejoining_` returned.
  bool follows_outage_ = false;
  bool has_ended_outage_ = false;  ///< It stays set while liveness wavers in the next seconds.
};

}  // namespace faultline::judge
