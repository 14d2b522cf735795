#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "chaosd/planning/exporter_client.hpp"
#include "chaosd/planning/rehearsal.hpp"
#include "common/cluster/maintenance.hpp"
#include "common/cluster/states.hpp"

namespace faultline::chaos {

using api::GuardMode;
using api::GuardVerdict;
using api::PlannedRisk;
using api::Risk;

struct PlannedTarget {
  FaultKind kind = FaultKind::stop;
  std::string name;
  std::string id;
  std::optional<NodeId> node_id;
  ContainerState state = ContainerState::unknown;
  std::string obstacle;            ///< Why the fault is not possible now; empty: it is.
  std::string details = {};        ///< The fault's parameters; part of the hash.
  std::set<NodeId> cut_from = {};  ///< Of a partition; empty when one of them is not known.
  Rehearsal rehearsal = {};
  std::int64_t latency_ms = 0;  ///< The delay that net.latency adds.
};

/// What is known when a plan is made.
struct PlanInput {
  std::vector<PlannedTarget> targets;
  /// Nodes with an open fault, whether the cluster has noticed it or not.
  std::set<NodeId> broken_already;
  std::size_t nodes_known = 0;  ///< 0: the number of nodes is not known.
  /// Why no new fault is accepted at all (lever, mode); empty: faults are accepted.
  std::string refusal;
  GuardMode mode = GuardMode::off;
  /// The ids of the targets that the role quorum has selected. Replicas may move before the fault
  /// begins, so the plan's hash covers how many they are, and not which.
  std::set<std::string> of_quorum = {};
  std::vector<Reservation> reservations = {};
  std::set<NodeId> stopped_already = {};  ///< Those of `broken_already` that a fault has stopped.
  std::set<NodeId> non_members = {};      ///< The listed nodes that `nodes_known` leaves out.
  /// The ranges that lose quorum by the answer to `question_without_precautions`.
  std::int64_t quorum_lost_min = 0;
};

/// What a fault would do, before it is injected. `plan_hash` is of kinds, targets, what is broken
/// already and the risks that need acceptance. Counts are left out, as they change all the time.
struct Plan : api::Plan {
  bool awaits_raft_gauges = false;  ///< Its only doubt is whether a node has caught up.
};

/// Whether a node may keep working under this kind of fault, although plans count it as lost.
[[nodiscard]] bool only_hinders(FaultKind kind);
/// Whether all of its faults hit only clients, so that the exporter need not be asked.
[[nodiscard]] bool spares_nodes(const PlanInput& input);
/// The nodes that would be broken: the targets and those with an open fault.
[[nodiscard]] std::set<NodeId> nodes_of(const PlanInput& input);
/// What to ask the exporter. A mixture of kinds, a partition beside other open faults, and a node
/// that is only slowed down are judged as if the nodes were killed, which is the worst case.
[[nodiscard]] ImpactQuestion question_of(const PlanInput& input);
/// Asks only about what the faults are certain to do, which may be about no node at all. If this
/// differs from `question_of`, the counts of the plan are upper bounds.
[[nodiscard]] ImpactQuestion question_without_precautions(const PlanInput& input);
/// Pure. `impact` is the exporter's answer, or why there is none.
[[nodiscard]] Plan make_plan(const PlanInput& input, const Result<Impact>& impact);

/// The risks that need acceptance and are not in `accepted`, as sentences; empty: there are none.
[[nodiscard]] std::string new_risks(const Plan& plan, const std::set<Risk>& accepted);

}  // namespace faultline::chaos
