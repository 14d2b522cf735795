#pragma once

#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "exporter/observe/basis/impact_basis.hpp"

namespace faultline::questions {

// Says what turns a no into a yes. The advice waits only for what can happen, and only for nodes
// that the ranges need. Its one step is from the next action. All functions are pure.

/// Returns whether the ranges of a group stand in the way of a yes.
using GroupTest = std::function<bool(const sources::VoterGroup&)>;

/// Describes a no that is due to ranges which would lose their quorum.
struct QuorumRefusal {
  std::vector<NodeId> stopping;  ///< The nodes that were asked about; empty for a restart plan.
  std::set<NodeId> present;      ///< The nodes that the answer has counted on.
  std::map<ReasonCode, std::vector<NodeId>> gone;  ///< The other nodes, by why they count as gone.
  /// Returns the test for the case that exactly these nodes can be counted on.
  std::function<GroupTest(const std::set<NodeId>&)> test_with;
};

/// Says what to do or to wait for.
struct Remedy {
  std::string advice;
  bool waiting_is_useless = false;
};

/// Returns the remedy for a no. `basis` must have range descriptors.
[[nodiscard]] Remedy remedy_for(const QuorumRefusal& refusal, const observe::ImpactBasis& basis,
                                WallTime now);

/// Returns the advice for an answer that moving replicas prevent. A range may lack all of `nodes`.
[[nodiscard]] std::string advice_on_moves(const std::map<ReasonCode, std::vector<NodeId>>& gone,
                                          const std::vector<NodeId>& nodes,
                                          const observe::ImpactBasis& basis, WallTime now);

/// Returns the advice for an answer that one observation of these sorted nodes prevents.
[[nodiscard]] std::string advice_on_records(const observe::ImpactBasis& basis,
                                            const std::vector<NodeId>& nodes,
                                            observe::Observation observe::NodeRecord::*observation);

/// Returns `advice`, followed by the first step that the next action has for the `needed` nodes, or
/// for any if none is given. A refusal to stop the `asked` nodes never says to restart one of them.
[[nodiscard]] std::string with_step(std::string advice, const observe::ImpactBasis& basis,
                                    const std::vector<NodeId>& asked,
                                    const std::set<NodeId>& needed = {});

}  // namespace faultline::questions
