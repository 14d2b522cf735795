#include "common/cluster/localities.hpp"

#include <algorithm>
#include <map>

#include "common/base/text.hpp"
#include "common/cluster/membership.hpp"
#include "common/cluster/node_names.hpp"

namespace faultline {

namespace {

/// Gossip has a node's locality together with its start time, and forgets both when it is dead.
bool is_described_member(const NodeView& node) {
  return is_member(node) && (node.started_at || !node.locality.empty());
}

std::string_view value_of_tier(std::string_view locality, std::string_view key) {
  for (const auto tier : split(locality, ',')) {
    if (tier_keys(tier) == key) return trimmed(tier.substr(tier.find('=') + 1));
  }
  return {};
}

}  // namespace

std::string tier_keys(std::string_view locality) {
  std::string keys;
  for (const auto tier : split(locality, ',')) {
    if (tier.contains("=")) add_item(keys, ",", trimmed(tier.substr(0, tier.find('='))));
  }
  return keys;
}

std::optional<Problem> problem_of_localities(const std::vector<NodeView>& nodes) {
  std::map<std::string, std::vector<NodeId>> by_keys;
  for (const auto& node : nodes) {
    if (is_described_member(node)) by_keys[tier_keys(node.locality)].push_back(node.id);
  }
  if (by_keys.size() < 2) return std::nullopt;
  const auto usual = std::ranges::max_element(by_keys, {}, [](const auto& group) {
    return std::pair{group.second.size(), group.first.size()};
  });
  const auto words = [](const std::string& keys) {
    return keys.empty() ? " no locality" : " the tiers " + keys;
  };
  Problem problem{ProblemCode::localities_differ};
  for (const auto& [keys, those] : by_keys) {
    if (keys == usual->first) continue;
    problem.nodes.append_range(those);
    add_item(problem.detail, ", ", nodes_with_verb(those, "has", "have") + words(keys));
  }
  problem.detail += ", but the other nodes have" + words(usual->first);
  return problem;
}

std::vector<NodeId> nodes_perhaps_in(const std::vector<NodeView>& nodes,
                                     const std::vector<std::string>& tiers) {
  return ids_where(nodes, [&](const NodeView& node) {
    const auto may_be_beside = [&](const NodeView& chosen) {
      const auto tells_apart = [&](const std::string& tier) {
        const auto own = value_of_tier(node.locality, tier_keys(tier));
        const auto theirs = value_of_tier(chosen.locality, tier_keys(tier));
        return !own.empty() && !theirs.empty() && own != theirs;
      };
      return has_tiers(chosen.locality, tiers) &&
             tier_keys(chosen.locality) != tier_keys(node.locality) &&
             std::ranges::none_of(tiers, tells_apart);
    };
    return is_described_member(node) && !has_tiers(node.locality, tiers) &&
           std::ranges::any_of(nodes, may_be_beside);
  });
}

}  // namespace faultline
