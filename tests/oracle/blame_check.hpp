#pragma once

#include <map>

#include "tests/oracle/findings.hpp"
#include "tests/oracle/stage.hpp"

namespace faultline::oracle {

inline constexpr auto kBlamedWithoutStep = "nodes that are blamed without a step";

/// Checks that each node which the headline blames has a step. The step for a fault counts only for
/// the nodes that the fault has truly stopped or cut off.
class BlameCheck {
 public:
  /// Looks at the latest snapshot. Call it after each step of the history.
  void look(const Stage& stage, Findings& findings);

 private:
  std::map<NodeId, milliseconds> without_step_since_;
};

}  // namespace faultline::oracle
