#pragma once

#include "tests/oracle/findings.hpp"
#include "tests/oracle/stage.hpp"

namespace faultline::oracle {

inline constexpr auto kHarmfulSteps = "harmful steps";
inline constexpr auto kNeverWhole = "clusters that the advice did not make whole";

/// Plays the person on call at the end of a history. From then on, only chaosd's faults end by
/// themselves. The person carries out the next action until there is none, and reads nothing but
/// its codes and nodes. docs/development/oracle.md says what must hold.
void follow_advice(Stage& stage, Findings& findings);

}  // namespace faultline::oracle
