#pragma once

#include "common/cluster/explanations.hpp"

namespace faultline::observe {

/// The fault on that node that is open, or ended so recently that its effects last; the newest
/// of them. For trouble, it must fit the node's symptom. Null when there is none.
[[nodiscard]] const FaultView* fault_behind(const ClusterSnapshot& snapshot, NodeId id,
                                            bool is_trouble);
/// For what happens to the cluster: the fault that explains an event of this severity, if there is
/// just one. A fault that has ended lately explains good news only.
[[nodiscard]] const FaultView* only_fault(const ClusterSnapshot& snapshot, Severity severity);

}  // namespace faultline::observe
