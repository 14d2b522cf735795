#pragma once

#include <optional>
#include <set>
#include <vector>

#include "common/cluster/node_history.hpp"
#include "judge/nodes/partition.hpp"

namespace faultline::judge {

/// Covers the seconds after nodes return from a partition or a stop, while liveness and the gauges
/// still show them as away. A return takes quorum from no range, so what was known of the other
/// nodes stays known. A node stays cut off until it is seen to work. Any new trouble ends this.
class Reconnection {
 public:
  /// Corrects the status of the nodes. Call it once for each snapshot, with that snapshot's sides.
  void follow(ClusterSnapshot& snapshot, const Sides& sides);
  /// Restores in the judgement what is still known. Call it after `follow`, once `writes` is set.
  void keep_known(ClusterSnapshot& snapshot, const Sample& sample, const NodeHistories& histories);

  /// Returns the sides of the partition that just ended, until all of its nodes are back.
  [[nodiscard]] Sides sides() const { return cut_.awaited.empty() ? Sides{} : cut_.sides; }
  /// Returns the nodes that were cut off, or none if no partition has just ended.
  [[nodiscard]] const std::vector<NodeId>& nodes() const { return cut_.cut_off; }
  /// Returns those of `nodes()` that are not back yet.
  [[nodiscard]] const std::vector<NodeId>& awaited() const { return cut_.awaited; }
  /// Returns the nodes whose return explains the doubts of the last snapshot; usually none.
  [[nodiscard]] const std::vector<NodeId>& returned() const {
    return resumed_.empty() ? nodes() : resumed_;
  }

 private:
  struct LastPartition {
    Sides sides;
    WallTime seen_at;  ///< When the snapshot last had these sides.
    std::optional<WallTime> ended_at;
    Count lost;  ///< Ranges without quorum in the majority; empty if its writes were in doubt.
    std::vector<NodeId> cut_off;
    std::vector<NodeId> awaited;
  };

  [[nodiscard]] bool goes_on(const ClusterSnapshot& snapshot) const;
  [[nodiscard]] bool is_back(const NodeView& node, const ClusterSnapshot& snapshot) const;
  [[nodiscard]] bool commits_after_cut(const ClusterSnapshot& snapshot, const Sample& sample,
                                       Count lost) const;
  [[nodiscard]] std::vector<NodeId> back_from_stop(const ClusterSnapshot& snapshot,
                                                   const Sample& sample,
                                                   const NodeHistories& histories) const;

  LastPartition cut_;
  Count certain_lost_;  ///< Ranges without quorum when the other tables were last available.
  std::set<NodeId> certain_gone_;  ///< The nodes that were gone then.
  std::vector<NodeId> resumed_;    ///< The last result of `back_from_stop`.
};

}  // namespace faultline::judge
