#pragma once

#include <set>
#include <vector>

#include "common/cluster/advice.hpp"
#include "exporter/safety/evidence.hpp"

namespace faultline::questions {

// Says what turns a no into a yes. The advice waits only for what can happen, and only for nodes
// that the ranges need. Its one step is from the next action. All functions are pure.

/// Makes the fact the answer, with its reason and its advice.
void conclude(Advice& answer, const Fact& found);

/// Says in an answer what to do or to wait for.
void advise(auto& answer, const Fact& remedy) {
  answer.wait_for = words_of(remedy);
  for (const auto& step : remedy.steps) add_words(answer.wait_for, ". ", step);
  answer.waiting_is_useless = is_lasting(remedy);
}

/// Returns the step that `status` gives for the problem.
[[nodiscard]] Fact step_against(const Problem& problem);

/// Returns the remedy for a fault that would cost a quorum. `basis` must have range descriptors.
[[nodiscard]] Fact remedy_for(const ImpactBasis& basis, const ImpactQuestion& question,
                              const NodesByEvidence& nodes);

/// Says what the cluster needs to bear the loss of a place at `level`, and of `lost` nodes at once.
[[nodiscard]] Fact what_it_takes(const ImpactBasis& basis, SurvivalLevel level, std::int64_t lost);

/// Says to wait for those of the `needed` nodes that are gone. If none is, it returns `otherwise`.
[[nodiscard]] Fact when_back(const NodesByEvidence& nodes, const std::set<NodeId>& needed,
                             FactCode otherwise);

/// Returns the advice for an answer that one observation of these sorted nodes prevents.
[[nodiscard]] std::vector<Fact> advice_on_records(
    const ImpactBasis& basis, const std::vector<NodeId>& nodes,
    observe::Observation observe::NodeRecord::*observation);

/// Returns the first step that the next action has for the `needed` nodes, or for any if none is
/// given. A refusal to stop the `asked` nodes never says to restart one of them.
[[nodiscard]] std::vector<Fact> next_step(const ImpactBasis& basis,
                                          const std::vector<NodeId>& asked,
                                          const std::set<NodeId>& needed = {});

}  // namespace faultline::questions
