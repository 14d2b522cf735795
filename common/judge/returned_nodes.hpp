#pragma once

#include <map>
#include <set>
#include <vector>

#include "common/judge/sample.hpp"

namespace faultline::judge {

/// The seconds after a stopped node has returned, in which the nodes' gauges still count ranges and
/// connections as lost. A return takes quorum from no range, so the range descriptors decide
/// meanwhile. Any new trouble ends this.
class ReturnedNodes {
 public:
  /// Once for each snapshot, when the judgement has `writes`: puts back what is still known.
  void keep_known(ClusterSnapshot& snapshot, const Sample& sample);

  /// The nodes whose return explains what the last snapshot left in doubt; usually none.
  [[nodiscard]] const std::vector<NodeId>& nodes() const { return returned_; }

 private:
  void follow(const ClusterSnapshot& snapshot);
  [[nodiscard]] bool has_no_new_trouble(const ClusterSnapshot& snapshot) const;

  std::map<NodeId, WallTime> stopped_at_;  ///< When each was last seen stopped, if that was lately.
  Count lost_;                             ///< Ranges without quorum when that was last certain.
  std::set<NodeId> gone_;                  ///< The nodes that were gone then.
  std::vector<NodeId> returned_;
};

}  // namespace faultline::judge
