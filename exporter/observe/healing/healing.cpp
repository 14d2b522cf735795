#include "exporter/observe/healing/healing.hpp"

#include <algorithm>
#include <chrono>
#include <cmath>
#include <utility>

#include "common/base/duration_text.hpp"
#include "common/base/text.hpp"
#include "common/cluster/node_status.hpp"
#include "common/cluster/timings.hpp"
#include "exporter/observe/healing/places.hpp"
#include "exporter/observe/nodes/explaining_faults.hpp"
#include "exporter/observe/nodes/standing.hpp"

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

/// A node that is not up, and when that changes; empty: not by itself, or unknown.
struct Vacancy {
  std::optional<WallTime> back_at;
  std::optional<WallTime> dead_at;
};

/// Returns the fault that keeps the node down, or that did a moment ago. Null if there is none.
const FaultView* fault_that_holds(const ClusterSnapshot& snapshot, NodeId id) {
  const auto* node = find_node(snapshot.nodes, id);
  return node == nullptr ? nullptr : fault_behind(snapshot, id, symptom_of(*node, snapshot));
}

std::optional<WallTime> return_of(const ClusterSnapshot& snapshot, NodeId id) {
  const auto* fault = fault_that_holds(snapshot, id);
  if (fault == nullptr) return {};
  if (is_open(fault->state) && !ends_as_planned(*fault, snapshot)) return {};
  const auto ends = fault->ended_at.value_or(fault->expires_at);
  if (snapshot.at - ends > timings::kReturnTakesMax) return std::nullopt;
  return ends + kReturnTakes;
}

/// The latest of that time; empty if any is.
std::optional<WallTime> latest(const std::vector<Vacancy>& absences,
                               std::optional<WallTime> Vacancy::*time) {
  std::optional<WallTime> last;
  for (const auto& absence : absences) {
    if (!(absence.*time)) return std::nullopt;
    last = std::max(last, absence.*time);
  }
  return last;
}

/// Also when it is, if that is known.
std::pair<Remedy, std::optional<WallTime>> remedy_of(const std::vector<Vacancy>& absences,
                                                     bool has_majority, bool is_room) {
  const auto back_at = latest(absences, &Vacancy::back_at);
  const auto dead_at = latest(absences, &Vacancy::dead_at);
  const bool can_copy = has_majority && is_room;
  if (back_at && (!can_copy || !dead_at || *back_at <= *dead_at)) {
    return {Remedy::node_returns, back_at};
  }
  if (!has_majority) return {Remedy::no_quorum, {}};
  if (!is_room) return {Remedy::no_room, {}};
  return {dead_at ? Remedy::copy : Remedy::unknown, dead_at};
}

std::optional<std::int64_t> first_range_of(const sources::VoterGroups& groups,
                                           const ZonedRanges& some) {
  const auto found = std::ranges::find_if(groups.named(), [&](const sources::KnownRange& range) {
    return range.group == some.group && range.table == some.table;
  });
  return found == groups.named().end() ? std::nullopt : std::optional{found->id};
}

void add_remedies(HealingPlan& plan, const ImpactBasis& basis, std::map<NodeId, Vacancy>& absent) {
  const auto& groups = basis.placement->groups;
  const ReplicaPlaces places{basis};
  const auto& seating = places.seating();
  const auto up = seating.attendance(places.roles().up);
  plan.takers = std::ssize(places.roles().takers);
  std::vector<Vacancy> absences;
  const auto add = [&](const ZonedRanges& some, const RangePlaces& range) {
    const auto group = groups[some.group];
    absences.clear();
    for (const auto slot : group.voters) {
      const auto& node = seating.node(slot);
      if (up[slot] == 0) absences.push_back(node ? absent[*node] : Vacancy{});
    }
    const auto [remedy, at] =
        remedy_of(absences, has_quorum(group, up), range.voters_without_place == 0);
    auto& remedied = plan.remedies[remedy];
    if (remedied.ranges == 0) remedied.range = first_range_of(groups, some);
    remedied.ranges += some.ranges;
    if (remedy == Remedy::copy && range.in_doubt) remedied.in_doubt += some.ranges;
    remedied.at = std::max(remedied.at, at);
    for (const auto slot : group.voters) {
      if (const auto& node = seating.node(slot); node && up[slot] == 0)
        remedied.nodes.insert(*node);
    }
  };
  places.visit([&](const auto& group) { return voters_up(group, up) < std::ssize(group.voters); },
               add);
}

/// At the default of kv.snapshot_rebalance.max_rate. A store's files are compressed, so this is
/// rather too short.
milliseconds time_of_snapshot(const sources::PlacementPart& placement) {
  constexpr double kBytesPerMs = 32.0 * 1024 * 1024 / 1000;
  constexpr double kLongestMs = 600'000;
  double bytes = 0;
  std::int64_t replicas = 0;
  for (const auto& [store, space] : placement.space) {
    const auto here = placement.groups.replicas_on(store);
    bytes += static_cast<double>(space.used);
    replicas += here.voters + here.others;
  }
  if (replicas == 0) return milliseconds{0};
  return milliseconds{
      std::llround(std::min(bytes / static_cast<double>(replicas) / kBytesPerMs, kLongestMs))};
}

/// Whether new replicas are being made for `copied`, whose remedy is `copy`.
bool has_begun(const Remedied& copied, WallTime now) { return *copied.at - kBeginsBefore <= now; }

const Remedied* copied_now(const HealingPlan& plan, WallTime now) {
  const auto copied = plan.remedies.find(Remedy::copy);
  const bool any = copied != plan.remedies.end() && has_begun(copied->second, now);
  return any ? &copied->second : nullptr;
}

/// Returns when the ranges of `copied` will have their new replicas.
WallTime copies_done_at(const Remedied& copied, const HealingPlan& plan, const CopyPace& pace,
                        WallTime now) {
  const auto nodes = std::max<std::int64_t>(1, plan.takers);
  const auto per_range =
      pace.per_range.value_or(std::max(kPerRangeAndNode, plan.snapshot_takes) / nodes);
  const auto from =
      has_begun(copied, now) ? plan.machine.time_at(pace.moved_at) : *copied.at - kBeginsBefore;
  // A rate that was measured includes the wait for the scanner.
  const auto found_at = pace.is_measured && has_begun(copied, now)
                            ? now
                            : *copied.at - kBeginsBefore + plan.scanner_pass;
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
  return std::any_of(some.nodes.begin(), some.nodes.end(), [&](NodeId id) {
    const auto* fault = fault_that_holds(snapshot, id);
    return fault != nullptr && is_open(fault->state);
  });
}

/// Returns one remedy in words, such as "n2 counts as dead in 3:10, then 53 ranges are copied".
std::string clause(Remedy remedy, const Remedied& some, const ClusterSnapshot& snapshot,
                   const std::optional<WallTime>& done_at) {
  const auto now = snapshot.at;
  const bool one = some.ranges == 1;
  const bool one_node = some.nodes.size() == 1;
  const auto ranges =
      one && some.range ? "r" + std::to_string(*some.range) : counted(some.ranges, "range");
  const auto nodes = node_names({some.nodes.begin(), some.nodes.end()});
  const auto in = [&] {
    return *some.at > now ? " in " + duration_text(*some.at - now, DurationForm::clock) : "";
  };
  switch (remedy) {
    case Remedy::node_returns:
      if (!is_held_down(some, snapshot)) return nodes + (one_node ? " is" : " are") + " starting";
      return one_node ? nodes + " returns" + in() + ", when its fault ends"
                      : nodes + " return" + in() + ", when their faults end";
    case Remedy::copy:
      if (some.in_doubt > 0) {
        return (has_begun(some, now)
                    ? ranges + (one ? " needs" : " need") + " new replicas"
                    : nodes + (one_node ? " is declared" : " are declared") + " dead" + in()) +
               "; whether another node may take " + counted(some.in_doubt, "range") +
               " depends on zone configurations that Faultline cannot see";
      }
      if (!has_begun(some, now)) {
        return nodes + (one_node ? " is declared" : " are declared") + " dead" + in() + ", then " +
               ranges + (one ? " is" : " are") + " re-replicated";
      }
      return ranges + (one ? " is" : " are") + " being re-replicated" +
             (done_at ? ", about " + duration_text(*done_at - now, DurationForm::clock) + " left"
                      : "");
    case Remedy::unknown:
      return "it is not known when " + ranges + (one ? " gets" : " get") + " new replicas";
    case Remedy::wants_more:
      return ranges + (one ? " has" : " have") +
             " fewer live replicas than the zone configuration asks for";
    case Remedy::no_room:
      return ranges + (one ? " waits" : " wait") + " for " + nodes +
             ": no other node can take the replicas";
    case Remedy::not_taken:
      return ranges + (one ? " waits" : " wait") + ": the cluster does not use the free nodes";
    case Remedy::no_quorum:
      return ranges + (one ? " has" : " have") + " no quorum until " +
             (one_node ? nodes : "one of " + nodes) + " returns";
  }
  return {};
}

}  // namespace

milliseconds scanner_pass(const ImpactBasis& basis) {
  std::int64_t most = 0;
  for (const auto& store : basis.placement->groups.stores())
    most = std::max(most, store.voters + store.others);
  return std::clamp(timings::kScannerPass, most * timings::kScannerPauseMin,
                    most * timings::kScannerPauseMax);
}

HealingPlan plan_healing(const ClusterSnapshot& snapshot, const ImpactBasis& basis,
                         milliseconds time_until_store_dead) {
  HealingPlan plan;
  plan.machine = basis.machine;
  if (basis.placement == nullptr || snapshot.ranges_underreplicated == 0) return plan;
  const auto up = up_nodes(basis);
  std::map<NodeId, Vacancy> absent;
  for (const auto& node : snapshot.nodes) {
    if (up.contains(node.id)) continue;
    auto& absence = absent[node.id];
    absence.back_at = return_of(snapshot, node.id);
    if (node.liveness.expires_at) {
      absence.dead_at = as_wall(*node.liveness.expires_at) + time_until_store_dead;
    }
  }
  add_remedies(plan, basis, absent);
  plan.snapshot_takes = time_of_snapshot(*basis.placement);
  plan.scanner_pass = scanner_pass(basis);
  return plan;
}

HealingPlan with_copies_made(HealingPlan plan, std::int64_t copies) {
  const auto copied = plan.remedies.find(Remedy::copy);
  if (copied == plan.remedies.end()) return plan;
  plan.copied_by_gauges = std::min(copies, copied->second.ranges - 1);
  copied->second.ranges -= plan.copied_by_gauges;
  copied->second.in_doubt = std::min(copied->second.in_doubt, copied->second.ranges);
  return plan;
}

CopyPace follow_pace(CopyPace pace, const HealingPlan& plan, const ImpactBasis& basis,
                     WallTime wall) {
  const auto now = plan.machine.to_observer(wall);
  const auto* copied = copied_now(plan, wall);
  const auto left = copied == nullptr ? 0 : copied->ranges;
  if (left > pace.left) {
    pace = {basis.placement, left, left, now, now, pace.per_range};
  } else if (left < pace.left && plan.copied_by_gauges > 0) {
    note_move(pace, left, now);
  } else if (left < pace.left && basis.placement != pace.placement.lock()) {
    note_move(pace, left, basis.placement_read_at.value_or(now));
    pace.placement = basis.placement;
  } else if (left < pace.left) {
    pace = {pace.placement, left, left, now, now, pace.per_range};  // A node has returned.
  }
  pace.read_at = basis.placement_read_at.value_or(now);
  pace.scanner_pass = plan.scanner_pass;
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

Replacement with_pace(Replacement counts, const HealingPlan& plan, const CopyPace& pace,
                      WallTime now) {
  const auto* copied = copied_now(plan, now);
  if (copied == nullptr || counts.to_come() == 0) return counts;
  if (!is_copying(pace)) {
    counts.not_taken = counts.to_come();
  } else if (pace.is_measured && copied->in_doubt == 0) {
    counts.done_at =
        std::chrono::ceil<std::chrono::seconds>(copies_done_at(*copied, plan, pace, now));
  }
  return counts;
}

Healing with_catch_up(Healing healing, const CatchUp& catch_up) {
  healing.catch_up = catch_up;
  if (catch_up.is_awaited() && healing.state == HealingState::healed) {
    healing.state = HealingState::waiting;
    healing.sentence = catch_up.sentence;
  }
  return healing;
}

Healing forecast_healing(const ClusterSnapshot& snapshot, HealingPlan plan, const CopyPace& pace) {
  const auto now = snapshot.at;
  const auto missing = snapshot.ranges_underreplicated;
  Healing healing;
  healing.ranges = missing;
  std::int64_t planned = 0;
  for (const auto& each : plan.remedies) planned += each.second.ranges;
  if (missing > planned && snapshot.verdict.computed.valid) {
    plan.remedies[Remedy::wants_more].ranges = *missing - planned;
  } else if (!missing || *missing != planned) {
    const auto& reason = snapshot.verdict.computed.reason;
    healing.sentence = "It is not known which ranges are under-replicated";
    if (!reason.empty()) healing.sentence += ": " + reason;
    return healing;
  }
  if (*missing == 0) {
    healing.state = HealingState::healed;
    return healing;
  }
  const bool copies = copied_now(plan, now) != nullptr;
  if (copies && !is_copying(pace)) {
    auto stalled = plan.remedies.extract(Remedy::copy);
    stalled.key() = Remedy::not_taken;
    plan.remedies.insert(std::move(stalled));
  }
  const auto has = [&](Remedy remedy) { return plan.remedies.contains(remedy); };
  std::optional<WallTime> done_at;
  for (const auto& [remedy, remedied] : plan.remedies) {
    auto at = remedied.at;
    if (remedy == Remedy::copy) at = copies_done_at(remedied, plan, pace, now);
    done_at = std::max(done_at, at);
  }
  if (has(Remedy::no_room) || has(Remedy::not_taken) || has(Remedy::no_quorum)) {
    healing.state = HealingState::blocked;
    done_at.reset();
  } else if (has(Remedy::unknown) || has(Remedy::wants_more)) {
    done_at.reset();
  } else {
    healing.state = copies ? HealingState::copying : HealingState::waiting;
    done_at = std::chrono::ceil<std::chrono::seconds>(std::max(*done_at, now));
    if (has(Remedy::copy) && plan.remedies.at(Remedy::copy).in_doubt > 0) done_at.reset();
  }
  healing.done_at = done_at;
  for (const auto& [remedy, some] : plan.remedies) {
    add_item(healing.sentence, "; ", clause(remedy, some, snapshot, done_at));
  }
  return healing;
}

}  // namespace faultline::observe
