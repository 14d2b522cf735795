#pragma once

#include <map>
#include <set>
#include <vector>

#include "exporter/safety/impact.hpp"

namespace faultline::questions {

// Sorts the nodes by their signs of life, for the conditions of a yes. All functions are pure.

/// Groups the nodes by how sure it is that they are alive. `proven` is a subset of `awaited`, which
/// is a subset of `possible`. None of the three has a node that counts as gone.
struct NodesByEvidence {
  std::set<NodeId> proven;          ///< Nodes that are up, and have shown life since the question.
  std::set<NodeId> awaited;         ///< Also the nodes that may still show life.
  std::set<NodeId> possible;        ///< Also the nodes that hang, unnoticed by the cluster so far.
  std::map<ReasonCode, Fact> gone;  ///< All other nodes, except those asked about.
  std::vector<NodeId> unheard;      ///< Possible but not proven, except those to stop.
  std::vector<NodeId> hanging;      ///< All nodes that hang, whether gone or not.
};
/// Sorts the nodes by the evidence that they are alive.
[[nodiscard]] NodesByEvidence witness_nodes(const ImpactBasis& basis,
                                            const ImpactQuestion& question);

}  // namespace faultline::questions
