#include "exporter/observe/quorum/availability.hpp"

#include <algorithm>
#include <ranges>

namespace faultline::observe {

std::set<NodeId> nodes_that(const NodeStates& states, const std::function<bool(NodeState)>& fits) {
  return states | std::views::filter([&](const auto& node) { return fits(node.second); }) |
         std::views::keys | std::ranges::to<std::set>();
}

QuorumResult count_both_ways(
    const NodeStates& states,
    const std::function<std::int64_t(const std::set<NodeId>&)>& ranges_lost) {
  const auto lost_if_settled = [&](Checking doubts) {
    return ranges_lost(nodes_that(
        states, [&](NodeState state) { return !is_down(state) && checking_for(state) <= doubts; }));
  };
  QuorumResult result{.better = lost_if_settled(Checking::members),
                      .worse = lost_if_settled(Checking::nothing)};
  // We are checking for the mildest doubts whose end would make the counts agree.
  while (lost_if_settled(result.checking) > result.better)
    result.checking = static_cast<Checking>(std::to_underlying(result.checking) + 1);
  if (result.checking == Checking::nothing) return result;
  result.awaited.assign_range(
      nodes_that(states, [&](NodeState state) { return checking_for(state) == result.checking; }));
  return result;
}

QuorumResult count_without_descriptors(const NodeStates& members, std::int64_t dead) {
  const auto away = nodes_that(members, [](NodeState state) { return state != NodeState::up; });
  const auto may_be_up = std::ssize(nodes_that(members, std::not_fn(is_down)));
  if (away.empty()) return {};
  return {.better = 2 * may_be_up <= std::ssize(members) - dead ? 1 : 0,
          .worse = 1,
          .checking = Checking::placement,
          .awaited = {away.begin(), away.end()}};
}

}  // namespace faultline::observe
