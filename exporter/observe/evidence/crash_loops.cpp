#include "exporter/observe/evidence/crash_loops.hpp"

#include <algorithm>
#include <chrono>
#include <iterator>

#include "common/cluster/node_history.hpp"
#include "common/cluster/timings.hpp"
#include "judge/nodes/node_status.hpp"

namespace faultline::observe {

namespace {

constexpr std::ptrdiff_t kStopsOfALoop = 3;
constexpr std::chrono::minutes kLoopTakesMax{5};
constexpr std::chrono::minutes kProvesItselfIn{2};
constexpr std::chrono::minutes kStopIsNamedFor{15};

bool has_fault_lately(const NodeView& node, const Readings& readings, ObserverTime now) {
  const auto* chaos = last_good(readings.containers);
  const auto wall = readings.machine.time_at(now);
  return chaos != nullptr && std::ranges::any_of(chaos->faults, [&](const FaultView& fault) {
           return (judge::is_on(fault, node) || judge::cuts_connections(fault)) &&
                  wall - fault.ended_at.value_or(wall) < timings::kReturnTakesMax;
         });
}

}  // namespace

void CrashLoops::follow(const Nodes& nodes, const Readings& readings, ObserverTime now) {
  // An exporter that has lost its own network sees every node go down.
  if (nodes.counts.cut_off) return;
  for (const auto& node : nodes.views) {
    auto& watch = watches_[node.id];
    const bool is_down =
        node.up == false && (is_lost(node.liveness) || nodes.kept.contacts.at(node.id).refused);
    const bool has_started = has_restarted(watch.started_at, node.started_at);
    if ((is_down && watch.up_since) || (has_started && !watch.awaits_start)) {
      const bool has_drained = watch.drained_at > now - timings::kReturnTakesMax;
      watch.stops.push_back({now, !has_drained});
      watch.up_since.reset();
      watch.awaits_start = true;
    }
    if (has_started) watch.awaits_start = false;
    watch.started_at = std::max(watch.started_at, node.started_at);
    // chaosd may report its fault a moment after the node has gone.
    if (!watch.up_since && !watch.stops.empty() && has_fault_lately(node, readings, now))
      watch.stops.back().is_crash = false;
    if (is_up(node) && !watch.up_since) watch.up_since = now;
    if (node.liveness.state == Liveness::draining) watch.drained_at = now;
    std::erase_if(watch.stops, [&](const Stop& stop) { return now - stop.at > kStopIsNamedFor; });
  }
}

std::optional<Observation> CrashLoops::observation_of(NodeId id, ObserverTime now) const {
  const auto found = watches_.find(id);
  if (found == watches_.end() || std::ssize(found->second.stops) < kStopsOfALoop)
    return std::nullopt;
  const auto& watch = found->second;
  const auto last = watch.stops.back().at;
  const auto crashes = std::ranges::count_if(watch.stops, [&](const Stop& stop) {
    return stop.is_crash && last - stop.at <= kLoopTakesMax;
  });
  if (crashes < kStopsOfALoop || now - watch.up_since.value_or(now) >= kProvesItselfIn) {
    return Observation::assuming(
        now,
        "This answer assumes that {nodes} will stay up, after going down repeatedly "
        "in the last quarter of an hour");
  }
  return Observation{
      ConditionState::fails,   now,   "{nodes} went down repeatedly in the last minutes",
      ProblemCode::crash_loop, false, std::prev(watch.stops.end(), kStopsOfALoop)->at};
}

}  // namespace faultline::observe
