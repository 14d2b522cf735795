#pragma once

#include <string>
#include <vector>

#include "common/cluster/judgement.hpp"
#include "common/cluster/problems.hpp"

namespace faultline::judge {

// This is the one table of what to do about each problem. `status`, `doctor`, the web UI and the
// answers of `can-i` all quote it. All functions are pure.

/// Returns the problems in the order of their steps: what a node had before it went down, failures
/// that nothing explains, the other things to do, what to wait for, and what a fault may explain.
[[nodiscard]] std::vector<Problem> in_order(std::vector<Problem> problems);

/// Returns the step that mends the problem. It is a harmless one, unless the problem has a proof.
[[nodiscard]] ActionStep step_for(const Problem& problem);

/// Returns that step as running text, without a full stop at its end.
[[nodiscard]] std::string step_text(const Problem& problem);
[[nodiscard]] std::string running_text(const Remark& step);

/// Returns whether the problem means that something has failed, and is not just work in progress.
[[nodiscard]] bool is_failure(const Problem& problem);

}  // namespace faultline::judge
