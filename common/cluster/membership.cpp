#include "common/cluster/membership.hpp"

#include "common/base/text.hpp"

namespace faultline {

std::string why_no_members(const std::vector<NodeView>& nodes) {
  std::string text;
  const auto add = [&](NodeMembership membership, const char* of_one, const char* of_many) {
    const auto ids = ids_where(nodes, [&](auto& node) { return node.membership == membership; });
    if (!ids.empty()) add_item(text, "; ", nodes_with_verb(ids, of_one, of_many));
  };
  add(NodeMembership::dead, "is dead and holds no replicas", "are dead and hold no replicas");
  add(NodeMembership::never_joined, "has never joined the cluster",
      "have never joined the cluster");
  add(NodeMembership::decommissioning, "is down, and its decommissioning was not finished",
      "are down, and their decommissioning was not finished");
  return text;
}

std::string how_to_remove(const std::vector<NodeView>& nodes) {
  std::string command = "`faultline can-i decommission";
  for (const auto& node : nodes) command += " " + node_name(node.id);
  return command + "` says whether " + (nodes.size() == 1 ? "it" : "they") + " can be removed";
}

}  // namespace faultline
