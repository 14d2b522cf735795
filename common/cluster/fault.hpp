#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/base/clock.hpp"
#include "common/base/ids.hpp"
#include "common/base/raw_json.hpp"
#include "common/cluster/alerts.hpp"
#include "common/cluster/client_hits.hpp"
#include "common/cluster/run_check.hpp"
#include "common/cluster/states.hpp"

namespace faultline {

/// Something that chaosd may touch: a container with the opt-in label, or a local
/// process of the demo. Written by chaosd only. Clients read it as api::Target.
template <class Runtime, class State>
struct BasicTarget {
  std::string name;          ///< Unique within one chaosd.
  std::string container_id;  ///< Full container id; "process:<name>" for a local process.
  Runtime runtime = {};
  State state = ContainerState::unknown;
  std::optional<WallTime> state_since;
  std::vector<std::string> addresses;  ///< "host" or "host:port" it may advertise itself as.
  std::optional<NodeId>
      node_id;              ///< Resolved by the advertised address; empty when nothing matches.
  std::string reason = {};  ///< Why its state is unknown; empty otherwise.
  FAULTLINE_FIELDS(name, container_id, runtime, state, state_since, addresses, node_id, kOnlyIfSet,
                   reason);
};
using TargetView = BasicTarget<RuntimeKind, ContainerState>;

/// Which experiment began a fault. Runs and steps count from 1.
struct ExperimentMark {
  std::string id;
  std::int64_t run = 1;
  std::int64_t step = 1;
  FAULTLINE_FIELDS(id, run, step);
};

/// What the plan of a fault expects to happen to the ranges. An empty optional is unknown.
struct FaultForecast {
  std::int64_t quorum_lost = 0;
  std::optional<std::int64_t> lease_lost;
  std::optional<std::int64_t> under_replicated;
  FAULTLINE_FIELDS(quorum_lost, lease_lost, under_replicated);
};

/// A fault, from the request to the undoing. Written by chaosd only. Clients read it as
/// api::Fault, which can hold the kinds and states of a newer chaosd.
template <class Kind, class State>
struct BasicFault {
  FaultId id;
  Kind kind = {};
  State state = {};
  std::string target;  ///< Name of the target.
  std::string detail;  ///< Its parameters, for people: "from n2, n3; received"; may be empty.
  std::optional<NodeId> node_id;
  std::string reason;  ///< Why it is in this state; one sentence, may be empty.
  WallTime created_at;
  std::optional<WallTime> active_at;
  WallTime expires_at;
  std::optional<WallTime> ended_at;
  bool overdue = false;                           ///< Past expires_at and not undone.
  std::optional<ExperimentMark> experiment = {};  ///< Empty: not part of an experiment.
  std::optional<FaultForecast> forecast = {};     ///< Empty: there was no plan.
  std::string degraded = {};  ///< What this machine cannot do of it; empty: it is done in full.
  std::optional<std::vector<std::string>> peers = {};  ///< The targets that a network fault names.
  std::optional<bool> simulated = {};  ///< True: the simulator acts as if it had this fault.
  std::optional<bool> killed = {};     ///< True: the node should have drained, and was killed.
  /// What the database has not confirmed of its end, and why; empty: nothing is in doubt.
  std::string unconfirmed = {};
  std::optional<ClientHits> hits = {};     ///< Empty: not counted.
  std::optional<milliseconds> delay = {};  ///< What a `net.latency` adds; empty for other kinds.
  std::optional<RawJson> parameters = {};  ///< As a request for the same fault has them.
  FAULTLINE_FIELDS(id, kind, state, target, node_id, reason, created_at, active_at, expires_at,
                   ended_at, overdue, kOnlyIfSet, detail, experiment, forecast, degraded, peers,
                   simulated, killed, unconfirmed, hits, delay, parameters);

  /// Whether it was removed, and its node has failed to come back.
  [[nodiscard]] bool has_lost_node() const {
    return !unconfirmed.empty() &&
           (state == FaultState::revert_failed || state == FaultState::failed);
  }
};
using FaultView = BasicFault<FaultKind, FaultState>;

/// What a run must keep for its experiment to pass. Empty: not asked for.
struct Expectations {
  std::optional<std::int64_t> ranges_without_quorum;          ///< At most.
  std::optional<std::int64_t> writes_lost;                    ///< At most.
  std::optional<std::chrono::seconds> clients_back_within{};  ///< After the first fault.
  std::optional<std::chrono::seconds> healed_within{};        ///< After the last fault has ended.
  std::optional<std::int64_t> stale_reads = {};               ///< At most.
  std::optional<milliseconds> p99 = {};                       ///< At most, in every second.
  std::optional<double> writes_failed_percent = {};           ///< At most, of the whole run.
  std::optional<std::chrono::seconds> rebuilt_within = {};    ///< After the first fault.
  std::optional<std::vector<AlertExpectation>> alerts = {};
  std::optional<std::chrono::seconds> tables_back_within = {};  ///< After each has stopped.
  FAULTLINE_FIELDS(ranges_without_quorum, writes_lost, clients_back_within, healed_within,
                   kOnlyIfSet, stale_reads, p99, writes_failed_percent, rebuilt_within, alerts,
                   tables_back_within);
};

/// An experiment and its last run, as far as a recording needs them. Written by chaosd only.
struct ExperimentView {
  std::string id;
  std::string name;
  std::string state;  ///< As in chaos-api.yaml, of the run.
  std::string reason;
  std::int64_t run = 0;  ///< From 1; 0: none yet.
  std::int64_t step = 0;
  std::int64_t steps_total = 0;
  std::optional<WallTime> started_at;
  std::optional<WallTime> ended_at;
  Expectations expect;
  RunChecks checks = {};
  std::optional<RawJson> scenario = {};  ///< The request with which it can be run again.
  FAULTLINE_FIELDS(id, name, state, reason, run, step, steps_total, started_at, ended_at, expect,
                   kOnlyIfSet, checks, scenario);
};

/// What chaosd's event feed answers: everything it knows, as of `seq`.
struct ChaosView {
  std::string boot;  ///< One run of chaosd; a change means that seq starts again.
  std::int64_t seq = 0;
  std::vector<TargetView> targets;
  std::vector<FaultView> faults;
  std::vector<ExperimentView> experiments = {};
  std::vector<NodeId> next_nodes = {};  ///< The targets of the next steps of running experiments.
};

}  // namespace faultline
