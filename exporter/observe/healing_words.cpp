#include <algorithm>
#include <array>
#include <cstdio>
#include <string_view>

#include "common/base/text.hpp"
#include "exporter/observe/diff.hpp"
#include "exporter/observe/healing.hpp"

namespace faultline::observe {

namespace {

/// "3:10", "1:02:10".
std::string clock_text(milliseconds left) {
  const auto seconds = std::max<std::int64_t>(0, left.count() / 1000);
  std::array<char, 40> text{};
  if (seconds < 3600) {
    std::snprintf(text.data(), text.size(), "%d:%02d", static_cast<int>(seconds / 60),
                  static_cast<int>(seconds % 60));
  } else {
    std::snprintf(text.data(), text.size(), "%lld:%02d:%02d",
                  static_cast<long long>(seconds / 3600), static_cast<int>(seconds / 60 % 60),
                  static_cast<int>(seconds % 60));
  }
  return text.data();
}

std::set<std::string> tiers_of(const ClusterSnapshot& snapshot, NodeId id) {
  std::set<std::string> tiers;
  for (const auto& node : snapshot.nodes) {
    if (node.id != id) continue;
    std::string_view left = node.locality;
    while (!left.empty()) {
      const auto comma = std::min(left.find(','), left.size());
      tiers.emplace(left.substr(0, comma));
      left.remove_prefix(std::min(comma + 1, left.size()));
    }
  }
  return tiers;
}

/// What all replicas of the range have in common and no free node has, such as "zone b"; empty:
/// nothing.
std::string missing_tier(const HealingPlan& plan, const Remedied& waiting,
                         const ClusterSnapshot& snapshot) {
  std::set<std::string> shared;
  for (const auto id : waiting.replicas) {
    const auto tiers = tiers_of(snapshot, id);
    if (id == *waiting.replicas.begin()) shared = tiers;
    std::erase_if(shared, [&](const std::string& tier) { return !tiers.contains(tier); });
  }
  for (const auto id : plan.takers) {
    if (waiting.replicas.contains(id)) continue;
    for (const auto& tier : tiers_of(snapshot, id)) shared.erase(tier);
  }
  if (shared.empty()) return {};
  auto tier = *shared.begin();
  std::replace(tier.begin(), tier.end(), '=', ' ');
  return tier;
}

/// By a fault that is still open.
bool is_held_down(const Remedied& some, const ClusterSnapshot& snapshot) {
  return std::any_of(some.nodes.begin(), some.nodes.end(), [&](NodeId id) {
    const auto* fault = fault_behind(snapshot, id);
    return fault != nullptr && is_open(fault->state);
  });
}

std::string clause(Remedy remedy, const Remedied& some, const HealingPlan& plan,
                   const ClusterSnapshot& snapshot, const std::optional<WallTime>& done_at) {
  const auto now = snapshot.at;
  const bool one = some.ranges == 1;
  const bool one_node = some.nodes.size() == 1;
  const auto ranges =
      one && some.range ? "r" + std::to_string(*some.range) : counted(some.ranges, "range");
  const auto nodes = node_names({some.nodes.begin(), some.nodes.end()});
  const auto in = [&] { return *some.at > now ? " in " + clock_text(*some.at - now) : ""; };
  switch (remedy) {
    case Remedy::node_returns:
      if (!is_held_down(some, snapshot)) return nodes + (one_node ? " is" : " are") + " starting";
      return one_node ? nodes + " returns" + in() + ", when its fault ends"
                      : nodes + " return" + in() + ", when their faults end";
    case Remedy::copy:
      if (!has_begun(some, now)) {
        return nodes + (one_node ? " counts" : " count") + " as dead" + in() + ", then " + ranges +
               (one ? " is" : " are") + " copied";
      }
      return ranges + (one ? " is" : " are") + " being copied" +
             (done_at ? ", about " + clock_text(*done_at - now) + " left" : "");
    case Remedy::unknown:
      return "it is not known when " + ranges + (one ? " gets" : " get") + " new replicas";
    case Remedy::wants_more:
      return ranges + (one ? " has" : " have") +
             " fewer live replicas than the zone configuration asks for";
    case Remedy::no_room:
      return ranges + (one ? " waits" : " wait") + " for " + nodes + ": no other node is free";
    case Remedy::not_taken: {
      const auto tier = missing_tier(plan, some, snapshot);
      return ranges + (one ? " waits" : " wait") + ": no free node " +
             (tier.empty() ? "that its zone configuration allows" : "in " + tier);
    }
    case Remedy::no_quorum:
      return ranges + (one ? " has" : " have") + " no quorum until " +
             (one_node ? nodes : "one of " + nodes) + " returns";
  }
  return {};
}

}  // namespace

std::string words_of(const HealingPlan& plan, const ClusterSnapshot& snapshot,
                     const std::optional<WallTime>& done_at) {
  std::string text;
  for (const auto& [remedy, some] : plan.remedies) {
    text += (text.empty() ? "" : "; ") + clause(remedy, some, plan, snapshot, done_at);
  }
  return text;
}

}  // namespace faultline::observe
