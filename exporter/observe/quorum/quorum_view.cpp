#include "exporter/observe/quorum/quorum_view.hpp"

#include <algorithm>
#include <ranges>

#include "common/cluster/membership.hpp"

namespace faultline::observe {
namespace {

/// Returns the nodes whose replicas count when ranges are called under-replicated. After the loss
/// of one node, others are often not live for some seconds, which must not make a new peak.
std::set<NodeId> serving_nodes(const Nodes& nodes, const NodeStates& members, ObserverTime now) {
  const bool any_down = std::ranges::any_of(members | std::views::values, is_down);
  return ids_where<std::set>(nodes.views, [&](const NodeView& node) {
    const auto& proof = nodes.kept.proofs.at(node.id);
    const bool may_lapse = any_down && now - proof.since < timings::kLivenessLapseMax;
    return !is_down(proof.state) && (is_up(node) || may_lapse || proof.state == NodeState::leaving);
  });
}

/// Returns the nodes that have just gone down, if only ranges with one or two replicas seem lost,
/// by descriptors from before. Such ranges may just have been created, and have more by now.
std::vector<NodeId> lost_too_early(const Quorum& better, const Nodes& nodes,
                                   const Readings& readings, ObserverTime now) {
  auto lost = ids_where(nodes.kept.proofs, [&](const NodeProof& proof) {
    return is_down(proof.state) && readings.placement->health.read_at < proof.since &&
           now - proof.since < kHold;
  });
  const bool are_most_left = 2 * std::ssize(lost) < nodes.counts.expected;
  if (better.lost_when_small < better.without_quorum || !are_most_left) lost.clear();
  return lost;
}

/// Has the descriptors read again when the nodes count another number of replicas. A large cluster
/// always splits and merges some ranges, so there the number must change by a fiftieth.
void follow_replicas(QuorumView& view, const Nodes& nodes, ObserverTime now) {
  constexpr std::int64_t kFewReplicas = 3'000;
  std::int64_t replicas = 0;
  for (const auto& node : nodes.views | std::views::filter(is_member)) {
    if (!node.replication.valid || !node.ranges) return;
    replicas += *node.ranges;
  }
  if (std::abs(replicas - view.kept.replicas) <= (replicas > kFewReplicas ? replicas / 50 : 0))
    return;
  const auto before = std::exchange(view.kept.replicas, replicas);
  view.descriptors_wanted = view.descriptors_wanted || before > 0;
  // The replicas on a store that has just gone missing are still in the descriptors.
  if (view.kept.lost_stores.size() > view.missing_stores.size()) return;
  if (auto& at = view.kept.descriptors.outdated_at; replicas < before) at = at.value_or(now);
}

/// Finds out whether the descriptors are of any use, and if so, counts the ranges by them.
void count_ranges(QuorumView& view, const NodeStates& states, const std::set<NodeId>& serving,
                  const Nodes& nodes, const Readings& readings, ObserverTime now) {
  constexpr milliseconds kReadTakes{2'000};
  auto& kept = view.kept;
  auto& [part, expired, outdated_at] = kept.descriptors;
  if (const auto last = readings.placement ? readings.placement->part : nullptr; last != part)
    kept.descriptors = {.part = last};
  view.why_no_ranges = {readings.placement ? FactCode::placement_unread : FactCode::placement_off};
  if (part == nullptr || states.empty()) return;
  const auto count = [&](const std::set<NodeId>& up) {
    return kept.counts->get(part, view.owners, up,
                            [&] { return count_quorum(*part, view.owners, up); });
  };
  const RangeQuorums ranges{.better = count(ids_where<std::set>(states, std::not_fn(is_down))),
                            .live = count(serving),
                            .worse = count(ids_where<std::set>(
                                states, [](NodeState state) { return state == NodeState::up; }))};
  const bool is_outage =
      !nodes.counts.confirmed || (ranges.live.stores_known && ranges.live.without_quorum > 0);
  const auto age_max = placement_age_max(readings);
  expired = expired || (!is_outage && (fresh(readings.placement, now, age_max) == nullptr ||
                                       now - outdated_at.value_or(now) >= kReadTakes));
  const auto why = outdated_at ? FactCode::replicas_removed : FactCode::placement_old;
  view.why_no_ranges = {.code = expired ? why : FactCode::stores_unknown, .time = age_max};
  if (expired || !ranges.better.stores_known) return;
  view.ranges = ranges;
  // No replica on a missing store is replaced without quorum, so somebody must end that outage.
  const auto is_own = [&](const Quorum& lost) {
    return lost.only_own_tables && view.missing_stores.empty();
  };
  view.only_own_tables = is_own(ranges.better);
  view.result = count_both_ways(states, [&](const std::set<NodeId>& up) {
    const auto quorum = count(up);
    return is_own(quorum) ? 0 : quorum.without_quorum;
  });
  if (!view.result.is_unavailable() || kept.was_lost) return;
  auto lost = lost_too_early(ranges.better, nodes, readings, now);
  view.is_early = !lost.empty();
  if (view.is_early) view.result = {0, view.result.worse, Checking::placement, std::move(lost)};
}

/// Returns the under-replicated ranges. A number may be too low, but a zero must be sure.
std::optional<std::int64_t> count_underreplicated(QuorumView& view, const Nodes& nodes,
                                                  const Readings& readings, ObserverTime now) {
  const auto& result = view.result;
  std::int64_t count = 0;
  bool is_complete = result.is_available() && view.kept.leaving.empty();
  if (view.ranges) {
    const auto& by = result.is_decided() ? view.ranges->live : view.ranges->better;
    auto& wanted = view.kept.wanted;
    wanted = follow_wanted_replicas(wanted, by.underreplicated, nodes.views, readings, now);
    // Two nodes may count the same range while its lease moves.
    count = std::clamp(wanted.underreplicated, by.underreplicated, by.ranges);
    is_complete = is_complete || (result.checking >= Checking::faults && nodes.counts.confirmed &&
                                  view.ranges->live.underreplicated == 0);
  } else {
    // The gauges count replicas on a store that is gone as well.
    is_complete = is_complete && (view.kept.descriptors.expired || !view.kept.descriptors.part);
    for (const auto& node : nodes.views | std::views::filter(is_member)) {
      const auto& gauges = node.replication;
      is_complete = is_complete && gauges.valid && gauges.ranges_underreplicated;
      count += gauges.valid ? gauges.ranges_underreplicated.value_or(0) : 0;
    }
  }
  return count > 0 || is_complete ? std::optional{count} : std::nullopt;
}

}  // namespace

QuorumView view_quorum(const Inventory& inventory, const Nodes& nodes, const Readings& readings,
                       const QuorumMemory& before, ObserverTime now) {
  QuorumView view{.result = {}, .kept = before};
  auto& kept = view.kept;
  NodeStates states;
  NodeStates members;
  for (const auto& node : nodes.views) {
    states[node.id] = nodes.state_of(node.id);
    if (is_member(node)) members[node.id] = states[node.id];
    view.changed_at = std::max(view.changed_at, nodes.kept.proofs.at(node.id).changed_at());
  }
  kept.leaving = ids_where(states, [](auto one) { return one == NodeState::leaving; });
  view.descriptors_wanted = !std::ranges::includes(before.leaving, kept.leaving);

  const auto& stores = inventory.directory.stores;
  kept.lost_stores = find_lost_stores(nodes.views, readings, stores, before.lost_stores, now);
  view.missing_stores = surely_lost(kept.lost_stores, now);
  view.owners.insert_range(stores);
  for (const auto& store : view.missing_stores) view.owners[store.id].reset();
  const auto serving = serving_nodes(nodes, members, now);
  count_ranges(view, states, serving, nodes, readings, now);
  follow_replicas(view, nodes, now);
  if (kept.descriptors.expired) {  // Only descriptors show whether replicas are on a store.
    kept.lost_stores.clear();
    view.missing_stores.clear();
  } else {
    view.stores_missing = count_lost_stores(nodes.views, readings, view.missing_stores, now);
  }

  // What we do not know is an input too.
  if (!view.ranges) view.result = count_without_descriptors(members, nodes.counts.dead);
  const auto unseen = ids_where(members, [](auto state) { return state == NodeState::unseen; });
  if (!unseen.empty() && !view.result.is_unavailable())
    view.result = {.worse = 1, .checking = Checking::nodes, .awaited = unseen};
  if (!inventory.named) view.result = {.worse = 1, .checking = Checking::members};

  for (const auto id : ids_where(states, std::not_fn(is_down))) {
    if (view.result.is_decided() && !serving.contains(id)) view.not_serving.insert(id);
  }
  kept.was_lost = view.result.is_unavailable();
  if (kept.was_lost || view.only_own_tables) kept.outage_at = now;
  view.underreplicated = count_underreplicated(view, nodes, readings, now);
  return view;
}

}  // namespace faultline::observe
