#include "cli/maintenance/joining_nodes.hpp"

#include <algorithm>
#include <chrono>
#include <optional>

#include "cli/client/node_choice.hpp"

namespace faultline::cli {

namespace {

/// Returns whether a new node could satisfy the choice. An ambiguous or empty choice stays wrong.
bool names_missing_node(const ClusterSnapshot& state, const std::vector<std::string>& names,
                        const std::vector<std::string>& locality) {
  if (!check_no_urls(names)) return false;
  const auto named = named_nodes(state);
  for (const auto& name : names) {
    if (const auto found = find_named(named, name); !found)
      return found.error().code == ErrorCode::not_found;
  }
  return !locality.empty();
}

/// Returns whether nodes are evidently missing: there are too few for three replicas, gossip has
/// not described a node yet, or chaosd has a target without a node.
bool lacks_nodes(const ClusterSnapshot& state) {
  constexpr std::size_t kUsualReplicas = 3;
  return state.nodes.size() < kUsualReplicas ||
         std::ranges::any_of(
             state.nodes,
             [](const NodeView& node) { return node.up != false && node.address.empty(); }) ||
         std::ranges::any_of(state.targets,
                             [](const TargetView& target) { return !target.node_id; });
}

}  // namespace

bool may_still_join(const ClusterSnapshot& state, const std::vector<std::string>& names,
                    const std::vector<std::string>& locality, milliseconds wait) {
  constexpr milliseconds kSlowStart{300'000};
  constexpr milliseconds kUsualStart{20'000};
  if (!names_missing_node(state, names, locality)) return false;
  if (state.nodes.empty()) return true;
  const bool is_incomplete = lacks_nodes(state);
  if (!is_incomplete && state.targets.size() >= state.nodes.size()) return false;
  // Where nothing seems to be missing, a mistyped name is refused before the wait is over.
  const auto patience = is_incomplete ? kSlowStart : std::min(kUsualStart, wait / 2);
  // The nodes' clocks may be ahead of the exporter's.
  const auto is_recent = [&](std::optional<WallTime> start) {
    return start > state.at - patience && start < state.at + patience;
  };
  return std::ranges::any_of(state.nodes, is_recent, &NodeView::started_at) ||
         std::ranges::any_of(state.targets, [&](const TargetView& target) {
           return !target.node_id && is_recent(target.state_since);
         });
}

}  // namespace faultline::cli
