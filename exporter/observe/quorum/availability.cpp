#include "exporter/observe/quorum/availability.hpp"

#include "common/cluster/snapshot.hpp"

namespace faultline::observe {

QuorumResult count_both_ways(
    const NodeStates& states,
    const std::function<std::int64_t(const std::set<NodeId>&)>& ranges_lost) {
  const auto lost_if_settled = [&](Checking doubts) {
    return ranges_lost(ids_where<std::set>(
        states, [&](NodeState state) { return !is_down(state) && checking_for(state) <= doubts; }));
  };
  QuorumResult result{.better = lost_if_settled(Checking::members),
                      .worse = lost_if_settled(Checking::nothing)};
  // We are checking for the mildest doubts whose end would make the counts agree.
  while (lost_if_settled(result.checking) > result.better)
    result.checking = static_cast<Checking>(std::to_underlying(result.checking) + 1);
  if (result.checking == Checking::nothing) return result;
  result.awaited =
      ids_where(states, [&](auto state) { return checking_for(state) == result.checking; });
  return result;
}

QuorumResult count_without_descriptors(const NodeStates& members, std::int64_t dead) {
  const auto away = ids_where(members, [](NodeState state) { return state != NodeState::up; });
  const auto may_be_up = std::ssize(ids_where(members, std::not_fn(is_down)));
  if (away.empty()) return {};
  return {.better = 2 * may_be_up <= std::ssize(members) - dead ? 1 : 0,
          .worse = 1,
          .checking = Checking::placement,
          .awaited = away};
}

}  // namespace faultline::observe
