#pragma once

#include <string>
#include <vector>

#include "chaosd/faults/fault.hpp"
#include "common/api/plan.hpp"

namespace faultline::chaos {

/// What a plan must say of a fault that is possible.
struct Rehearsal {
  Manifests manifests = {};                  ///< What another engine would be asked to create.
  std::vector<api::PlannedRisk> risks = {};  ///< Beside those for ranges.
  std::vector<std::string> caveats = {};     ///< Where it does less, or more, than its name says.
};

/// Asks the runtime whether the running target can have this fault, and whether it can be undone.
/// Changes nothing. Every plan and every injection calls it. An error names `/kind` if it lies in
/// the target, and so does not pass with time.
[[nodiscard]] Result<Rehearsal> rehearse(FaultKind kind, const FaultOrder& order,
                                         const std::string& target_name, Deadline deadline);

}  // namespace faultline::chaos
