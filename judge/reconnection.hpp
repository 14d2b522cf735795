#pragma once

#include <optional>
#include <set>
#include <vector>

#include "common/cluster/node_history.hpp"
#include "judge/partition.hpp"

namespace faultline::judge {

/// The seconds after nodes have returned from a partition or a stop, in which liveness and the
/// nodes' gauges still show their absence. A return takes quorum from no range, so what was known
/// of the other nodes stays known. A node that was cut off stays so until it is seen to work. Any
/// new trouble ends this.
class Reconnection {
 public:
  /// Once for each snapshot, with the sides that it has. Corrects the status of the nodes.
  void follow(ClusterSnapshot& snapshot, const Sides& sides);
  /// Then, once the judgement has `writes`: puts back what is still known.
  void keep_known(ClusterSnapshot& snapshot, const Sample& sample, const NodeHistories& histories);

  /// The sides of the partition, until all of its nodes are back.
  [[nodiscard]] Sides sides() const { return cut_.awaited.empty() ? Sides{} : cut_.sides; }
  /// The nodes that were cut off. Empty: no partition has just ended.
  [[nodiscard]] const std::vector<NodeId>& nodes() const { return cut_.cut_off; }
  /// Those of them that are not back.
  [[nodiscard]] const std::vector<NodeId>& awaited() const { return cut_.awaited; }
  /// The nodes whose return explains what the last snapshot left in doubt; usually none.
  [[nodiscard]] const std::vector<NodeId>& returned() const {
    return resumed_.empty() ? nodes() : resumed_;
  }

 private:
  struct LastPartition {
    Sides sides;
    WallTime seen_at;  ///< When the snapshot last had these sides.
    std::optional<WallTime> ended_at;
    Count lost;  ///< Ranges without quorum in the majority. Empty: its writes were not sure.
    std::vector<NodeId> cut_off;
    std::vector<NodeId> awaited;
  };

  [[nodiscard]] bool goes_on(const ClusterSnapshot& snapshot) const;
  [[nodiscard]] bool is_back(const NodeView& node, WallTime now) const;
  [[nodiscard]] bool commits_after_cut(const ClusterSnapshot& snapshot, const Sample& sample,
                                       Count lost) const;
  [[nodiscard]] std::vector<NodeId> back_from_stop(const ClusterSnapshot& snapshot,
                                                   const Sample& sample,
                                                   const NodeHistories& histories) const;

  LastPartition cut_;
  Count certain_lost_;  ///< Ranges without quorum when the other tables were last available.
  std::set<NodeId> certain_gone_;  ///< The nodes that were gone then.
  std::vector<NodeId> resumed_;    ///< Of `back_from_stop`.
};

}  // namespace faultline::judge
