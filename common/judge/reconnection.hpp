#pragma once

#include <optional>
#include <vector>

#include "common/judge/partition.hpp"

namespace faultline::judge {

/// The seconds after a partition, in which liveness and the nodes' gauges still show it. The end of
/// a cut takes nothing from the majority, so what was known of that side stays known. A node of
/// another side stays cut off until it is seen to work. Any new trouble ends this.
class Reconnection {
 public:
  /// Once for each snapshot, with the sides that it has. Corrects the status of the nodes.
  void follow(ClusterSnapshot& snapshot, const Sides& sides);
  /// Then, once the judgement has `writes`: puts back what is still known.
  void keep_known(ClusterSnapshot& snapshot, const Sample& sample);

  /// The sides of the partition, until all of its nodes are back.
  [[nodiscard]] Sides sides() const { return awaited_.empty() ? Sides{} : sides_; }
  /// The nodes that were cut off. Empty: no partition has just ended.
  [[nodiscard]] const std::vector<NodeId>& nodes() const { return cut_off_; }
  /// Those of them that are not back.
  [[nodiscard]] const std::vector<NodeId>& awaited() const { return awaited_; }

 private:
  [[nodiscard]] bool goes_on(const ClusterSnapshot& snapshot) const;
  [[nodiscard]] bool is_back(const NodeView& node, WallTime now) const;

  Sides sides_;
  WallTime seen_at_;  ///< When the snapshot last had these sides.
  std::optional<WallTime> ended_at_;
  Count lost_;  ///< Ranges without quorum in the majority. Empty: its writes were not sure.
  std::vector<NodeId> cut_off_;
  std::vector<NodeId> awaited_;
};

}  // namespace faultline::judge
