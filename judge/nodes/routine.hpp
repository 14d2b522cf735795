#pragma once

#include <set>

#include "judge/sample.hpp"

namespace faultline::judge {

/// Tells routine work from a failure. Missing replicas alone are no failure, because they also
/// follow a new node or a higher replication factor. The judge owns it.
class RoutineWork {
 public:
  /// Notes which nodes are away on purpose. The nodes must have their status.
  void follow(const ClusterSnapshot& snapshot);

  /// Returns the nodes that were reserved, drained or being decommissioned, and that since then
  /// have not been back in service, been declared dead, or had trouble of another kind.
  [[nodiscard]] const std::set<NodeId>& nodes() const { return nodes_; }

  /// Returns whether something has failed that routine work does not explain.
  [[nodiscard]] bool sees_failure(const Sample& sample, const ClusterSnapshot& snapshot,
                                  bool probe_fails) const;

 private:
  std::set<NodeId> nodes_;
};

}  // namespace faultline::judge
