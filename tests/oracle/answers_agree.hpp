#pragma once

#include "tests/oracle/findings.hpp"
#include "tests/oracle/stage.hpp"

namespace faultline::oracle {

inline constexpr auto kContradictions = "answers that contradict status";

/// Asks `can-i stop` for each node by the evidence at hand, whenever `status` has something to do.
/// No yes may go against a step, or lead to a state that `status` warns of. No refusal may say to
/// restart its node, and outside of an outage neither may `status`.
void check_answers_agree(const Stage& stage, Findings& findings);

}  // namespace faultline::oracle
