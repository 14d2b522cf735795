#pragma once

#include <string>
#include <vector>

#include "common/cluster/snapshot.hpp"

namespace faultline {

/// Returns whether the node counts in figures, verdicts and answers. The exporter decides that in
/// observe/nodes/membership.cpp. A recording of an older release has only the node's liveness.
[[nodiscard]] inline bool is_member(const NodeView& node) {
  return node.membership == NodeMembership::member &&
         node.liveness.state != Liveness::decommissioned;
}

/// Returns whether the node is no member, but stays listed until somebody decommissions it.
[[nodiscard]] inline bool awaits_removal(const NodeView& node) {
  return node.membership != NodeMembership::member &&
         node.membership != NodeMembership::decommissioned;
}

/// Returns whether the node is up, although it does not respond to us.
[[nodiscard]] inline bool is_out_of_reach(const NodeView& node) {
  return node.up == true && is_silent(node.process);
}

/// Returns why these nodes are no members, such as "n4 is dead and holds no replicas".
[[nodiscard]] std::string why_no_members(const std::vector<NodeView>& nodes);

/// Returns the question to ask before these nodes are decommissioned. It does not advise that step,
/// because even the removal of an empty node can make ranges shrink.
[[nodiscard]] std::string how_to_remove(const std::vector<NodeView>& nodes);

}  // namespace faultline
