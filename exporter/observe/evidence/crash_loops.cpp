#include "exporter/observe/evidence/crash_loops.hpp"

#include <algorithm>
#include <chrono>
#include <iterator>
#include <utility>

#include "common/base/text.hpp"
#include "common/cluster/node_history.hpp"
#include "common/cluster/node_status.hpp"
#include "common/cluster/problem_kinds.hpp"
#include "exporter/sql/dialect.hpp"

namespace faultline::observe {

namespace {

constexpr std::ptrdiff_t kStopsOfALoop = 3;
constexpr std::chrono::minutes kLoopTakesMax{5};
constexpr std::chrono::minutes kProvesItselfIn{2};
constexpr std::chrono::minutes kStopIsNamedFor{15};
constexpr std::chrono::minutes kNewVersionProvesItselfIn{10};
constexpr std::chrono::hours kVersionIsNewFor{1};

bool is_older(const std::string& version, const std::string& other) {
  if (version == other) return false;
  const auto release = sql::parse_build_tag(version);
  return release && release < sql::parse_build_tag(other);
}

bool has_fault_behind(const NodeView& node, Symptom symptom, ObserverTime well_at,
                      const Readings& readings) {
  const auto* chaos = last_good(readings.containers);
  const auto at = readings.machine.time_at(well_at);
  return chaos != nullptr && std::ranges::any_of(chaos->faults, [&](const FaultView& fault) {
           return explains(fault, role_in(fault, node), symptom, at) != Fit::no;
         });
}

/// A reservation explains only the stop of the process that ran when it was made.
bool was_reserved_since(NodeId id, WallTime start, const std::vector<Reservation>& reservations) {
  return std::ranges::any_of(reservations, [&](const Reservation& one) {
    return one.since >= start && std::ranges::count(one.nodes, id) > 0;
  });
}

}  // namespace

void CrashLoops::follow(const Nodes& nodes, const Readings& readings,
                        const std::vector<Reservation>& reservations, ObserverTime now) {
  // An exporter that has lost its own network sees every node go down.
  if (nodes.counts.cut_off) return;
  for (const auto& node : nodes.views) {
    auto& watch = watches_[node.id];
    const bool is_refused = nodes.kept.contacts.at(node.id).refused;
    const bool is_down = node.up == false && (is_lost(node.liveness) || is_refused);
    const bool has_started = has_restarted(watch.started_at, node.started_at);
    const bool has_ended = has_started || (is_down && is_refused);
    if ((is_down && watch.up_since) || (has_started && !watch.awaits_start)) {
      Stop stop{now, watch.well_at, has_ended ? Symptom::stopped : Symptom::not_live};
      const bool is_planned =
          watch.drain == Drain::seen ||
          was_reserved_since(node.id, readings.machine.time_at(watch.start_seen_at), reservations);
      stop.is_crash = !(is_planned && maintenance_explains(stop.symptom));
      const bool is_ahead = std::ranges::any_of(nodes.views, [&](const NodeView& other) {
        return other.id != node.id && is_member(other) && is_older(other.version, watch.version);
      });
      if (is_ahead || watch.upgraded_at > now - kVersionIsNewFor) stop.new_version = watch.version;
      watch.stops.push_back(std::move(stop));
      if (watch.drain == Drain::seen) watch.drain = Drain::over;
      watch.up_since.reset();
      watch.awaits_start = true;
    }
    if (!watch.up_since && !watch.stops.empty()) {
      // chaosd may report its fault a moment after the node has gone.
      auto& stop = watch.stops.back();
      if (has_fault_behind(node, stop.symptom, stop.well_at, readings)) stop.is_crash = false;
      stop.has_ended = stop.has_ended || has_ended;
    }
    if (has_started) {
      watch.awaits_start = false;
      watch.start_seen_at = now;
    }
    if (node.started_at >= watch.started_at) {
      if (is_older(watch.version, node.version)) watch.upgraded_at = now;
      if (is_older(node.version, watch.version)) watch.upgraded_at.reset();
      if (!node.version.empty()) watch.version = node.version;
    }
    watch.started_at = std::max(watch.started_at, node.started_at);
    if (is_up(node)) {
      watch.well_at = now;
      watch.up_since = watch.up_since.value_or(now);
      if (is_live(node)) watch.drain = Drain::none;
    }
    if (node.liveness.state == Liveness::draining && watch.drain == Drain::none)
      watch.drain = Drain::seen;
    std::erase_if(watch.stops, [&](const Stop& stop) { return now - stop.at > kStopIsNamedFor; });
  }
}

std::optional<Observation> CrashLoops::observation_of(NodeId id, ObserverTime now) const {
  const auto found = watches_.find(id);
  if (found == watches_.end() || found->second.stops.empty()) return std::nullopt;
  const auto& watch = found->second;
  const auto last = watch.stops.back().at;
  const auto crashes = std::ranges::count_if(watch.stops, [&](const Stop& stop) {
    return stop.is_crash && last - stop.at <= kLoopTakesMax;
  });
  const auto after_upgrade = std::ranges::find_if(watch.stops, [&](const Stop& stop) {
    return stop.is_crash && stop.has_ended && !stop.new_version.empty() &&
           stop.new_version == watch.version;
  });
  const bool is_on_trial = after_upgrade != watch.stops.end();
  const auto up_for = now - watch.up_since.value_or(now);
  const bool is_loop = crashes >= kStopsOfALoop;
  if ((is_loop || is_on_trial) &&
      up_for < (is_on_trial ? kNewVersionProvesItselfIn : kProvesItselfIn)) {
    const auto code = is_loop ? ProblemCode::crash_loop : ProblemCode::crashed_after_upgrade;
    const auto reason =
        std::string{kind_of(code).sentence} + (is_on_trial ? " on its new version" : "");
    const auto since = is_on_trial ? after_upgrade : std::prev(watch.stops.end(), kStopsOfALoop);
    return Observation{YesNo::no, now, reason, code, false, since->at};
  }
  if (std::ssize(watch.stops) < kStopsOfALoop) return std::nullopt;
  return Observation::assuming(now,
                               "This answer assumes that {nodes} will stay up, after going down "
                               "repeatedly in the last 15 minutes");
}

}  // namespace faultline::observe
