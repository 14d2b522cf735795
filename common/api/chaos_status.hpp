#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/api/experiments.hpp"
#include "common/api/faults.hpp"

namespace faultline::api {

// chaosd's documents about itself and its targets. schema/chaos-api.yaml documents each field.

using Target = BasicTarget<wire::OpenEnum<RuntimeKind>, wire::OpenEnum<ContainerState>>;

struct TargetList {
  std::vector<Target> targets;
  FAULTLINE_FIELDS(targets);
};

/// The answer of POST /api/chaos/node/start.
struct StartedTarget {
  Target target;
  std::optional<Fault> fault;
  FAULTLINE_FIELDS(target, fault);
};

/// Says whether a kind of fault works. `degraded`: it works with the restriction in `reason`.
FAULTLINE_ENUM(Support, supported, degraded, unsupported);

struct FaultSupport {
  wire::OpenEnum<FaultKind> kind;
  wire::OpenEnum<Support> support;
  std::string reason;
  std::optional<bool> simulated = {};
  std::vector<std::string> paths_unsupported = {};
  static constexpr bool kLeavesOutEmptyLists = true;
  FAULTLINE_FIELDS(kind, support, reason, kOnlyIfSet, simulated, paths_unsupported);
};

struct HostHealth {
  std::string name;
  bool ok = false;
  std::string detail;
  FAULTLINE_FIELDS(name, ok, detail);
};

/// Describes what this chaosd can do: its runtime, its limits and the faults that it supports.
struct Capabilities {
  wire::OpenEnum<RuntimeKind> runtime;
  bool runtime_ok = false;
  std::string runtime_detail;
  std::chrono::seconds max_duration{0};
  std::string mode;  ///< "normal", "heal-only" or "read-only".
  wire::OpenEnum<GuardMode> guard;
  bool lever_engaged = false;
  std::vector<HostHealth> hosts = {};
  std::vector<FaultSupport> faults = {};
  std::string role = {};  ///< The caller's: "viewer", "operator" or "admin".
  std::optional<bool> has_exporter = {};
  std::optional<std::string> cluster_id = {};
  std::string disk_problem = {};  ///< Why the journal may take no further line.
  FAULTLINE_FIELDS(runtime, runtime_ok, runtime_detail, max_duration, mode, guard, lever_engaged,
                   hosts, faults, role, kOnlyIfSet, has_exporter, cluster_id, disk_problem);
};

/// The request to engage or release the emergency stop.
struct LeverOrder {
  bool engaged = false;
  std::string reason;
  FAULTLINE_FIELDS(engaged, reason);
};

/// The emergency stop. While it is engaged, chaosd refuses new faults.
struct Lever {
  bool engaged = false;
  std::string reason;  ///< Why the lever was last engaged or released.
  WallTime since;
  FAULTLINE_FIELDS(engaged, reason, since);
};

FAULTLINE_ENUM(ChaosEventKind, target_state, fault_state, experiment_state);

/// One change in the state of a target, a fault or an experiment.
struct Event {
  using Kind = ChaosEventKind;
  std::int64_t seq = 0;  ///< The sequence number, which the event feed assigns.
  WallTime at;
  wire::OpenEnum<Kind> kind;
  std::string target;
  std::optional<NodeId> node_id;
  std::optional<FaultId> fault_id;
  std::string state;  ///< The new state of the target, the fault or the experiment.
  std::string sentence;
  std::optional<std::string> experiment_id = {};  ///< Also set for the faults of an experiment.
  FAULTLINE_FIELDS(seq, at, kind, target, node_id, fault_id, state, sentence, experiment_id);
};

/// Holds the fields that every release of chaosd sends with its events.
template <class Target, class Fault>
struct FeedState {
  std::string boot;
  std::int64_t seq = 0;
  std::vector<Target> targets;
  std::vector<Fault> faults;
  FAULTLINE_FIELDS(boot, seq, targets, faults);
};

/// The response of chaosd's event feed: the current state, and the events since the last request.
struct Events : FeedState<Target, Fault> {
  using Extends = FeedState;
  bool gap = false;
  std::vector<Event> events;
  std::vector<Experiment> experiments;
  std::vector<NodeId> next_node_ids;
  FAULTLINE_FIELDS(gap, events, experiments, next_node_ids);
};

}  // namespace faultline::api
