#include "exporter/observe/healing/healing.hpp"

#include <algorithm>
#include <chrono>
#include <cmath>
#include <ranges>
#include <utility>

#include "common/cluster/node_status.hpp"
#include "common/cluster/timings.hpp"
#include "exporter/observe/healing/places.hpp"
#include "exporter/observe/nodes/explaining_faults.hpp"

namespace faultline::observe {

namespace {

/// From the end of a fault until the node serves again.
constexpr milliseconds kReturnTakes{5'000};
/// CockroachDB counts from the last news of a store, and the node as dead from the end of its
/// liveness record. Recorded: the first range was tried 74 s after a kill, with a limit of 75 s.
constexpr milliseconds kBeginsBefore = timings::kRecordHoldsMax;
/// Recorded: one range every 1 to 3 s on each node.
constexpr milliseconds kPerRangeAndNode{2'000};
/// Without progress for so long, the ranges that the scanner has visited have no place to go.
constexpr milliseconds kStalledAfter{90'000};
/// A rate counts as measured when the copying has been followed for this long.
constexpr milliseconds kMeasuredAfter{4'000};

/// Stands for a time that does not come by itself, or is not known.
constexpr WallTime kNotForeseen = WallTime::max();

/// Says when a node that is not up returns, and when it counts as dead.
struct Vacancy {
  WallTime back_at = kNotForeseen;
  WallTime dead_at = kNotForeseen;
};

WallTime return_of(const ClusterSnapshot& snapshot, NodeId id) {
  const auto* fault = fault_behind(snapshot, id, true);
  if (fault == nullptr) return kNotForeseen;
  if (is_open(fault->state) && !ends_as_planned(*fault, snapshot)) return kNotForeseen;
  const auto ends = fault->ended_at.value_or(fault->expires_at);
  return snapshot.at - ends > timings::kReturnTakesMax ? kNotForeseen : ends + kReturnTakes;
}

/// Returns the remedy for a range whose last vacancy ends at these times, and when it comes.
std::pair<FactCode, std::optional<WallTime>> remedy_of(Vacancy last, bool has_majority,
                                                       bool is_room) {
  if (last.back_at != kNotForeseen && (!has_majority || !is_room || last.back_at <= last.dead_at))
    return {FactCode::node_returns, last.back_at};
  if (!has_majority) return {FactCode::no_quorum, {}};
  if (!is_room) return {FactCode::no_room, {}};
  if (last.dead_at == kNotForeseen) return {FactCode::copy_unforeseen, {}};
  return {FactCode::copy_awaited, last.dead_at};
}

/// At the default of kv.snapshot_rebalance.max_rate. A store's files are compressed, so this is
/// rather too short.
milliseconds time_of_snapshot(const sources::PlacementPart& placement) {
  constexpr double kBytesPerMs = 32.0 * 1024 * 1024 / 1000;
  constexpr double kLongestMs = 600'000;
  double bytes = 0;
  std::int64_t replicas = 0;
  for (const auto& [store, space] : placement.space) {
    bytes += static_cast<double>(space.used);
    replicas += placement.groups.replicas_on(store).all();
  }
  if (replicas == 0) return milliseconds{0};
  return milliseconds{
      std::llround(std::min(bytes / static_cast<double>(replicas) / kBytesPerMs, kLongestMs))};
}

void add_remedies(HealingPlan& plan, const ImpactBasis& basis, std::map<NodeId, Vacancy>& absent) {
  const auto& groups = basis.placement->groups;
  const ReplicaPlaces places{basis};
  const auto& seating = places.seating();
  const auto up = seating.attendance(places.roles().up);
  plan.per_range = std::max(kPerRangeAndNode, time_of_snapshot(*basis.placement)) /
                   std::max<std::int64_t>(1, std::ssize(places.roles().takers));
  const auto add = [&](const ZonedRanges& some, const RangePlaces& range) {
    const auto group = groups[some.group];
    Vacancy last{WallTime::min(), WallTime::min()};
    for (const auto slot : group.voters) {
      if (up[slot] != 0) continue;
      const auto one = seating.node(slot) ? absent[*seating.node(slot)] : Vacancy{};
      last = {std::max(last.back_at, one.back_at), std::max(last.dead_at, one.dead_at)};
    }
    const auto [remedy, at] =
        remedy_of(last, has_quorum(group, up), range.voters_without_place == 0);
    auto& remedied = plan.remedies[remedy];
    remedied.ranges += some.ranges;
    if (remedy == FactCode::copy_awaited && range.in_doubt) remedied.in_doubt += some.ranges;
    remedied.at = std::max(remedied.at, at);
    for (const auto node : seating.nodes_at(group.voters)) {
      if (!places.roles().up.contains(node)) remedied.nodes.insert(node);
    }
  };
  places.visit([&](const auto& group) { return voters_up(group, up) < std::ssize(group.voters); },
               add);
}

/// Whether new replicas are being made for `copied`, whose remedy is `copy_awaited`.
bool has_begun(const Remedied& copied, WallTime now) { return *copied.at - kBeginsBefore <= now; }

const Remedied* copied_now(const HealingPlan& plan, WallTime now) {
  const auto copied = plan.remedies.find(FactCode::copy_awaited);
  const bool any = copied != plan.remedies.end() && has_begun(copied->second, now);
  return any ? &copied->second : nullptr;
}

/// Returns when the ranges of `copied` will have their new replicas.
WallTime copies_done_at(const Remedied& copied, const HealingPlan& plan, const CopyPace& pace,
                        WallTime now) {
  const auto per_range = pace.per_range.value_or(plan.per_range);
  const auto begins_at = *copied.at - kBeginsBefore;
  const auto from = begins_at <= now ? plan.machine.time_at(pace.moved_at) : begins_at;
  // A rate that was measured includes the wait for the scanner.
  const auto found_at = pace.is_measured && begins_at <= now ? now : begins_at + pace.scanner_pass;
  return std::max({from + copied.ranges * per_range, now + per_range, found_at});
}

/// Notes that only `left` ranges were still to be copied at `at`.
void note_move(CopyPace& pace, std::int64_t left, ObserverTime at) {
  pace.left = left;
  pace.moved_at = at;
  if (!pace.first_move) pace.first_move = {at, left};
  pace.is_measured = at - pace.first_move->first >= kMeasuredAfter;
  const auto [since, before] =
      pace.is_measured ? *pace.first_move : std::pair{pace.began_at, pace.began_with};
  pace.per_range =
      std::max((at - since) / std::max<std::int64_t>(1, before - left), milliseconds{1});
}

/// By a fault that is still open.
bool is_held_down(const Remedied& some, const ClusterSnapshot& snapshot) {
  return std::ranges::any_of(some.nodes, [&](NodeId id) {
    const auto* fault = fault_behind(snapshot, id, true);
    return fault != nullptr && is_open(fault->state);
  });
}

/// Says how some ranges get their replicas, and when.
Fact fact_of(FactCode remedy, const Remedied& some, const ClusterSnapshot& snapshot,
             const std::optional<WallTime>& done_at) {
  using enum FactCode;
  const auto until = [&](FactCode code, const std::optional<WallTime>& at) {
    return at > snapshot.at ? Fact{.code = code, .time = *at - snapshot.at} : Fact{};
  };
  const Fact doubt{.code = place_in_doubt, .count = some.in_doubt};
  Fact fact{
      remedy, {std::from_range, some.nodes}, some.ranges, 0, {until(in_time, some.at), doubt}};
  if (remedy == node_returns && !is_held_down(some, snapshot)) fact.code = node_starts;
  if (remedy == copy_awaited && some.in_doubt > 0) fact.code = copy_awaited_in_doubt;
  if (remedy == copy_awaited && has_begun(some, snapshot.at)) {
    fact.code = some.in_doubt > 0 ? copy_in_doubt : copy_under_way;
    fact.parts.front() = until(time_left, done_at);
  }
  return fact;
}

}  // namespace

milliseconds scanner_pass(const ImpactBasis& basis) {
  std::int64_t most = 0;
  for (const auto& store : basis.placement->groups.stores()) most = std::max(most, store.all());
  return std::clamp(timings::kScannerPass, most * timings::kScannerPauseMin,
                    most * timings::kScannerPauseMax);
}

HealingPlan plan_healing(const ClusterSnapshot& snapshot, const ImpactBasis& basis,
                         milliseconds time_until_store_dead, std::int64_t copies_made) {
  HealingPlan plan;
  plan.machine = basis.machine;
  if (basis.placement == nullptr || snapshot.ranges_underreplicated == 0) return plan;
  const auto up = up_nodes(basis);
  std::map<NodeId, Vacancy> absent;
  for (const auto& node : snapshot.nodes) {
    if (up.contains(node.id)) continue;
    const auto expires_at = as_wall(node.liveness.expires_at);
    absent[node.id] = {return_of(snapshot, node.id),
                       expires_at ? *expires_at + time_until_store_dead : kNotForeseen};
  }
  add_remedies(plan, basis, absent);
  const auto copied = plan.remedies.find(FactCode::copy_awaited);
  if (copied == plan.remedies.end()) return plan;
  plan.copied_by_gauges = std::min(copies_made, copied->second.ranges - 1);
  copied->second.ranges -= plan.copied_by_gauges;
  copied->second.in_doubt = std::min(copied->second.in_doubt, copied->second.ranges);
  return plan;
}

CopyPace follow_pace(CopyPace pace, const HealingPlan& plan, const ImpactBasis& basis,
                     WallTime wall) {
  const auto now = plan.machine.to_observer(wall);
  const auto* copied = copied_now(plan, wall);
  const auto left = copied == nullptr ? 0 : copied->ranges;
  const auto read_at = basis.placement_read_at.value_or(now);
  if (left < pace.left && (plan.copied_by_gauges > 0 || read_at != pace.read_at)) {
    note_move(pace, left, plan.copied_by_gauges > 0 ? now : read_at);
  } else if (left != pace.left) {  // A node has died, or has returned.
    pace = {left, left, now, now, pace.per_range};
  }
  pace.read_at = read_at;
  if (!plan.remedies.empty()) pace.scanner_pass = scanner_pass(basis);
  return pace;
}

bool is_copying(const CopyPace& pace) {
  const bool may_be_unvisited = pace.read_at - pace.began_at <
                                kBeginsBefore + (timings::kScannerPassesMax * pace.scanner_pass);
  return pace.left > 0 && (pace.read_at - pace.moved_at < kStalledAfter || may_be_unvisited);
}

std::set<NodeId> nodes_not_replaced(const HealingPlan& plan, const CopyPace& pace, WallTime now) {
  const auto* copied = copied_now(plan, now);
  return copied == nullptr || is_copying(pace) ? std::set<NodeId>{} : copied->nodes;
}

Healing forecast_healing(const ClusterSnapshot& snapshot, HealingPlan plan, const CopyPace& pace) {
  const auto now = snapshot.at;
  const auto missing = snapshot.ranges_underreplicated;
  Healing healing = snapshot.healing;
  healing.ranges = missing;
  const auto* copied = copied_now(plan, now);
  if (auto& counts = healing.replacement; counts && copied != nullptr && counts->to_come() != 0) {
    if (!is_copying(pace)) {
      counts->not_taken = counts->to_come();
    } else if (pace.is_measured && copied->in_doubt == 0) {
      counts->done_at =
          std::chrono::ceil<std::chrono::seconds>(copies_done_at(*copied, plan, pace, now));
    }
  }
  const auto planned = sum_of(plan.remedies | std::views::values, &Remedied::ranges);
  if (missing > planned && snapshot.verdict.computed.valid) {
    plan.remedies[FactCode::more_wanted].ranges = *missing - planned;
  } else if (!missing || *missing != planned) {
    healing.sentence =
        words_of({.code = FactCode::healing_unknown, .quote = snapshot.verdict.computed.reason});
    return healing;
  }
  if (*missing == 0) {
    healing.state = healing.catch_up.is_awaited() ? HealingState::waiting : HealingState::healed;
    healing.sentence = healing.catch_up.sentence;
    return healing;
  }
  const bool copies = copied != nullptr;
  if (copies && !is_copying(pace)) {
    auto stalled = plan.remedies.extract(FactCode::copy_awaited);
    stalled.key() = FactCode::not_taken;
    plan.remedies.insert(std::move(stalled));
  }
  const auto worst = plan.remedies.rbegin()->first;
  if (worst >= FactCode::no_room) {
    healing.state = HealingState::blocked;
  } else if (worst <= FactCode::copy_awaited) {
    healing.state = copies ? HealingState::copying : HealingState::waiting;
    auto done_at = now;
    for (const auto& [remedy, some] : plan.remedies) {
      done_at =
          std::max(done_at, remedy == FactCode::copy_awaited ? copies_done_at(some, plan, pace, now)
                                                             : *some.at);
    }
    if (plan.remedies.at(worst).in_doubt == 0)
      healing.done_at = std::chrono::ceil<std::chrono::seconds>(done_at);
  }
  for (const auto& [remedy, some] : plan.remedies)
    add_words(healing.sentence, "; ", fact_of(remedy, some, snapshot, healing.done_at));
  return healing;
}

}  // namespace faultline::observe
