#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <vector>

#include "common/cluster/snapshot.hpp"

namespace faultline::judge {

/// Turns the problems of each snapshot into what an operator should do now. It remembers when
/// replicas were last copied, so that no wait for them goes on for ever. The judge owns it.
class NextActions {
 public:
  /// Returns nothing while there is nothing to do. The rest of the snapshot's judgement must be
  /// there. `routine` are the nodes that are away on purpose.
  [[nodiscard]] std::optional<NextAction> next(const ClusterSnapshot& snapshot,
                                               const std::set<NodeId>& routine);

 private:
  [[nodiscard]] bool has_copying_stalled(const std::vector<Problem>& problems,
                                         const ClusterSnapshot& snapshot);

  std::int64_t replicas_awaited_ = 0;
  WallTime copied_at_;  ///< When `replicas_awaited_` last changed.
};

}  // namespace faultline::judge
