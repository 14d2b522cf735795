#include "common/cluster/explanations.hpp"

#include <algorithm>
#include <chrono>
#include <set>

#include "common/cluster/links.hpp"
#include "common/cluster/membership.hpp"
#include "common/cluster/node_status.hpp"
#include "common/cluster/timings.hpp"

namespace faultline {

namespace {

/// Lists what a cause does to its own node, what it may do to it, and what it does to its peers.
struct Effects {
  std::set<Symptom> causes = {};
  std::set<Symptom> may_cause = {};
  std::set<Symptom> on_peers = {};
};

Effects effects_of(const FaultView& fault) {
  using enum Symptom;
  // A heartbeat takes several round trips, and fails only after seconds.
  constexpr milliseconds kDelayThatHinders{500};
  static const Effects kOfBadLink{{}, {silent, not_live, cut, stuck_writes}, {stuck_writes}};
  switch (fault.kind) {
    case FaultKind::stop:
    case FaultKind::restart: return {{drained, stopped, silent, not_live, cut}};
    case FaultKind::kill: return {{stopped, silent, not_live, cut}};
    case FaultKind::pause: return {{paused, silent, not_live, cut}};
    case FaultKind::net_partition:
      return {{cut, not_live, stuck_writes}, {silent}, {cut, not_live, stuck_writes}};
    case FaultKind::net_isolate: return {{cut, not_live, stuck_writes}, {silent}, {stuck_writes}};
    case FaultKind::net_latency:
      return fault.delay.value_or(kDelayThatHinders) < kDelayThatHinders ? Effects{} : kOfBadLink;
    case FaultKind::net_loss:
    case FaultKind::net_bandwidth: return kOfBadLink;
    case FaultKind::cpu_throttle: return {{}, {silent, not_live, cut, stuck_writes, strained}};
    case FaultKind::memory_pressure:
      return {{}, {stopped, silent, not_live, cut, stuck_writes, strained}};
    case FaultKind::disk_fill: return {{disk_full}, {stopped, silent, not_live, stuck_writes}};
    case FaultKind::disk_slow:
      return {{strained}, {stopped, silent, not_live, cut, stuck_writes}, {stuck_writes}};
    case FaultKind::disk_stall:
      return {{strained, stopped, silent, not_live, cut, stuck_writes}, {}, {stuck_writes}};
    case FaultKind::client_reset:
    case FaultKind::client_silence:
    case FaultKind::client_ambiguous: break;
  }
  return {};
}

/// Returns for how long a symptom can still show after the end of the fault that caused it.
milliseconds lingers_for(Symptom symptom) {
  switch (symptom) {
    case Symptom::drained:
    case Symptom::stopped:
    case Symptom::paused: break;
    case Symptom::silent:
    case Symptom::not_live: return timings::kRecordExpiredAfter;
    case Symptom::cut:
    case Symptom::stuck_writes:
    case Symptom::disk_full: return timings::kReturnTakesMax;
    case Symptom::strained: return std::chrono::minutes{1} + timings::kReturnTakesMax;
  }
  return std::chrono::seconds{1};
}

}  // namespace

FaultRole role_in(const FaultView& fault, const NodeView& node) {
  if (is_on(fault, node)) return FaultRole::target;
  const bool names_peers = fault.peers && !fault.peers->empty();
  return !names_peers || names_as_peer(fault, node) ? FaultRole::peer : FaultRole::other;
}

Fit explains(const FaultView& fault, FaultRole role, Symptom symptom, WallTime at) {
  if (at - fault.ended_at.value_or(at) > lingers_for(symptom)) return Fit::no;
  const auto effects = effects_of(fault);
  const auto sure = is_open(fault.state) ? Fit::yes : Fit::ended;
  if (role == FaultRole::target) {
    if (effects.causes.contains(symptom)) return sure;
    return effects.may_cause.contains(symptom) ? Fit::maybe : Fit::no;
  }
  if (!effects.on_peers.contains(symptom)) return Fit::no;
  return role == FaultRole::peer && effects.causes.contains(symptom) ? sure : Fit::maybe;
}

Fit faults_explain(const ClusterSnapshot& snapshot, const NodeView& node, Symptom symptom) {
  auto best = Fit::no;
  for (const auto& fault : snapshot.faults)
    best = std::max(best, explains(fault, role_in(fault, node), symptom, snapshot.at));
  return best;
}

bool maintenance_explains(Symptom symptom) {
  using enum Symptom;
  return symptom == drained || symptom == stopped || symptom == silent || symptom == not_live;
}

std::optional<Symptom> symptom_of(const NodeView& node, const ClusterSnapshot& snapshot) {
  const auto code = node.status.code;
  const auto container = node.container.state;
  if (code == NodeCode::paused) return Symptom::paused;
  if (code == NodeCode::restarting ||
      ((code == NodeCode::down || code == NodeCode::dead) && has_exited(container)))
    return Symptom::stopped;
  // Where nodes that are up do not respond to us either, our own connections prove nothing.
  if (node.up != true && code != NodeCode::starting && is_silent(node.process) &&
      std::ranges::none_of(snapshot.nodes, is_out_of_reach)) {
    const bool has_ended = node.process.state == ProcessState::unreachable &&
                           container != ContainerState::running && code != NodeCode::cut_off;
    return has_ended ? Symptom::stopped : Symptom::silent;
  }
  if (code == NodeCode::cut_off) return Symptom::cut;
  if (code == NodeCode::draining) return Symptom::drained;
  return node.status.gone ? std::optional{Symptom::not_live} : std::nullopt;
}

bool accounts_for(const FaultView& fault, const NodeView& node, const ClusterSnapshot& snapshot) {
  if (!is_open(fault.state) || !is_on(fault, node)) return false;
  const auto symptom = symptom_of(node, snapshot);
  return !symptom || explains(fault, FaultRole::target, *symptom, snapshot.at) != Fit::no;
}

}  // namespace faultline
