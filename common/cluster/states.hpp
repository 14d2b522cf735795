#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/base/clock.hpp"
#include "common/base/ids.hpp"
#include "common/cluster/names.hpp"

namespace faultline {

/// A node as the cluster sees it. DB Console's words, computed from the liveness
/// record: `suspect` is its "unavailable liveness".
FAULTLINE_ENUM(Liveness, live, suspect, draining, dead, decommissioning, decommissioned, unknown);

/// Says whether a node that gossip lists belongs to the cluster, and if not, why. `dead` and
/// `never_joined` hold no replicas. `decommissioning` is dead too, and its removal is unfinished.
FAULTLINE_ENUM(NodeMembership, member, dead, never_joined, decommissioning, decommissioned);

/// A container or local process as its runtime sees it.
FAULTLINE_ENUM(ContainerState, created, running, paused, restarting, exited, removed, unknown);
[[nodiscard]] constexpr bool has_exited(ContainerState state) {
  return state == ContainerState::exited || state == ContainerState::removed;
}

/// A node's process as the exporter itself reaches it. `unresponsive`: the kernel
/// accepts the connection and the process says nothing (paused or stalled).
FAULTLINE_ENUM(ProcessState, reachable, unresponsive, unreachable, unknown);

/// The headline. See schema/stream.schema.json for what each one promises.
FAULTLINE_ENUM(VerdictState, available, degraded, settling, unavailable, unreachable, unknown);

/// Says what must be found out before data can be called available, or an outage be counted in
/// full. The doubts up to `liveness` also arise while every node takes part, and pass by
/// themselves.
FAULTLINE_ENUM(Checking, nothing, gauges, stability, liveness, placement, nodes, faults, links,
               members);

/// Those with an underscore are spelled with a dot outside of C++: "net.partition".
enum class FaultKind : std::uint8_t {
  stop,
  kill,
  pause,
  restart,
  net_partition,
  net_isolate,
  net_loss,
  net_latency,
  net_bandwidth,
  cpu_throttle,
  memory_pressure,
  disk_fill,
  disk_slow,
  disk_stall,
  client_reset,
  client_silence,
  client_ambiguous,
};
constexpr std::string_view names_of(FaultKind) {
  return "stop, kill, pause, restart, net.partition, net.isolate, net.loss, net.latency, "
         "net.bandwidth, cpu.throttle, memory.pressure, disk.fill, disk.slow, disk.stall, "
         "client.reset, client.silence, client.ambiguous";
}
static_assert(static_cast<std::size_t>(FaultKind::client_ambiguous) + 1 ==
              kNames<FaultKind>.size());

/// queued -> injecting -> active -> reverting -> reverted; `failed` had no effect
/// or was undone at once; `revert_failed` is retried for ever and alarms.
FAULTLINE_ENUM(FaultState, queued, injecting, active, reverting, reverted, failed, revert_failed);

FAULTLINE_ENUM(RuntimeKind, docker, process, kubernetes, systemd);

FAULTLINE_ENUM(EventKind, container_state, process_state, liveness_state, leases_moved, verdict,
               fault, source, node_joined, node_removed, replica_change, range_change, node_log,
               disagreement, connectivity, delayed_stop);

/// How far the cluster is from having all replicas again. `blocked`: it does not get there unless
/// somebody starts or adds a node.
FAULTLINE_ENUM(HealingState, healed, waiting, copying, blocked, unknown);

/// Whether the followers on nodes that are up can acknowledge writes. `checking`: a node is back,
/// and the leaders' gauges do not show yet how far behind it is. `unknown`: they cannot be read.
FAULTLINE_ENUM(CatchUpState, caught_up, checking, behind, unknown);

/// Whether a node's connections to a peer work. `down`: the peer does not run.
FAULTLINE_ENUM(LinkState, connected, cut, down, unknown);

FAULTLINE_ENUM(Severity, info, warning, critical);

/// A fault that may still need undoing.
[[nodiscard]] constexpr bool is_open(FaultState state) {
  return state != FaultState::reverted && state != FaultState::failed;
}

/// Something that changed between two snapshots, for people.
struct ClusterEvent {
  std::int64_t id = 0;  ///< Counts within one boot of the exporter.
  WallTime at;
  EventKind kind = EventKind::source;
  Severity severity = Severity::info;
  std::optional<NodeId> node_id;
  std::optional<FaultId> fault_id;  ///< The fault that explains it, if one is open on that node.
  std::string sentence;
  std::string cause = {};  ///< What explains it, in words; empty when nothing known does.
  std::optional<std::int64_t> cause_id = {};  ///< The event that came before and explains it.
  /// What happened, within its kind: the state that was reached, or a word such as "quorum_lost".
  std::string code = {};
  std::optional<std::int64_t> count = {};  ///< The number of ranges or leases in the sentence.
  FAULTLINE_FIELDS(id, at, kind, severity, node_id, fault_id, sentence, cause, cause_id, kOnlyIfSet,
                   code, count);
};

/// A stretch of the timeline, for who reads it bit by bit: the answer of GET /api/v1/timeline.
struct TimelinePage {
  std::string boot;
  std::vector<ClusterEvent> events;    ///< In order of their ids.
  std::int64_t next = 0;               ///< What to ask for to go on.
  bool gap = false;                    ///< Events after what was asked for are gone.
  std::optional<std::int64_t> oldest;  ///< The first that is still kept; empty: none is.
  static constexpr int kVersion = 1;
  FAULTLINE_FIELDS(boot, events, next, gap, oldest);
};

}  // namespace faultline
