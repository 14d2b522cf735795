#pragma once

#include <set>
#include <string>
#include <vector>

#include "exporter/safety/evidence.hpp"

namespace faultline::questions {

// Says what turns a no into a yes. The advice waits only for what can happen, and only for nodes
// that the ranges need. Its one step is from the next action. All functions are pure.

/// Returns the remedy for a fault that would cost a quorum. `basis` must have range descriptors.
[[nodiscard]] Finding remedy_for(const ImpactBasis& basis, const ImpactQuestion& question,
                                 const NodesByEvidence& nodes);

/// Says what the cluster needs to bear the loss of a place at `level`, and of `lost` nodes at once.
[[nodiscard]] Finding what_it_takes(const ImpactBasis& basis, SurvivalLevel level,
                                    std::int64_t lost);

/// Says to wait for those of the `needed` nodes that are gone. If none is, it returns `otherwise`.
[[nodiscard]] Finding when_back(const NodesByEvidence& nodes, const std::set<NodeId>& needed,
                                FindingCode otherwise);

/// Returns the advice for an answer that one observation of these sorted nodes prevents.
[[nodiscard]] std::string advice_on_records(const ImpactBasis& basis,
                                            const std::vector<NodeId>& nodes,
                                            observe::Observation observe::NodeRecord::*observation);

/// Returns the first step that the next action has for the `needed` nodes, or for any if none is
/// given. A refusal to stop the `asked` nodes never says to restart one of them.
[[nodiscard]] std::string next_step(const ImpactBasis& basis, const std::vector<NodeId>& asked,
                                    const std::set<NodeId>& needed = {});

}  // namespace faultline::questions
