#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/api/problem.hpp"
#include "common/cluster/impact.hpp"
#include "common/cluster/states.hpp"
#include "common/wire/values.hpp"

namespace faultline::api {

// chaosd's documents about plans. schema/chaos-api.yaml documents each field.

/// A side effect that a fault may have on the cluster.
FAULTLINE_ENUM(Risk, lease_loss, under_replication, quorum_loss, majority_of_nodes, unknown_impact,
               other_containers, machine);

FAULTLINE_ENUM(GuardVerdict, allow, needs_acceptance, refuse);

/// Says what the guard does with a plan that needs acceptance and was not accepted.
/// `off`: there are no plans. `warn`: the fault is injected, and the plan is recorded with it.
/// `enforce`: the fault is refused.
FAULTLINE_ENUM(GuardMode, off, warn, enforce);

/// The part of a forecast that is kept with the fault. An empty optional means unknown.
struct KeptForecast {
  std::optional<std::int64_t> lease_lost;
  std::optional<std::int64_t> quorum_lost;
  std::optional<std::int64_t> under_replicated;
  std::string sentence;
  std::optional<std::int64_t> quorum_lost_already = {};  ///< At the time of planning.
  std::optional<std::int64_t> can_lose_nodes_after = {};
  FAULTLINE_FIELDS(lease_lost, quorum_lost, under_replicated, sentence, quorum_lost_already,
                   can_lose_nodes_after);
};

/// Predicts what the faults would do to the ranges.
struct Forecast : KeptForecast {
  using Extends = KeptForecast;
  std::optional<std::int64_t> ranges_total;
  std::vector<std::string> system_ranges;
  // These three say what happens if the nodes stay down, as in Impact.
  std::optional<std::int64_t> without_free_node = {};
  std::optional<milliseconds> time_until_store_dead = {};
  std::string rebuild = {};
  std::optional<std::int64_t> quorum_lost_min = {};  ///< Set if the forecast takes a precaution.
  FAULTLINE_FIELDS(ranges_total, system_ranges, without_free_node, time_until_store_dead, rebuild,
                   kOnlyIfSet, quorum_lost_min);
};

struct PlannedTarget {
  wire::OpenEnum<FaultKind> kind;
  std::string target;
  std::string container_id;
  std::optional<NodeId> node_id;
  wire::OpenEnum<ContainerState> state;
  std::string obstacle;
  std::vector<wire::RawJson> manifests = {};
  static constexpr bool kLeavesOutEmptyLists = true;
  FAULTLINE_FIELDS(kind, target, container_id, node_id, state, obstacle, kOnlyIfSet, manifests);
};

struct PlannedRisk {
  wire::OpenEnum<Risk> kind;
  std::optional<std::int64_t> ranges;  ///< The ranges affected; empty if not about ranges.
  std::string sentence;
  bool needs_acceptance = true;  ///< Does not depend on the guard's mode.
  FAULTLINE_FIELDS(kind, ranges, sentence, needs_acceptance);
};

/// Says whether chaosd's safety guard allows a plan, and why.
struct GuardDecision {
  wire::OpenEnum<GuardMode> mode;
  wire::OpenEnum<GuardVerdict> verdict;
  std::vector<std::string> reasons;
  FAULTLINE_FIELDS(mode, verdict, reasons);
};

/// Describes what faults would do, before they are injected.
struct Plan {
  std::string plan_hash;
  std::vector<PlannedTarget> targets;
  std::vector<PlannedRisk> risks;
  GuardDecision guard;
  std::optional<Forecast> forecast;
  YesNo answer = YesNo::cannot_tell;  ///< Is the plan safe? `guard` says whether it is allowed.
  bool checking = false;  ///< The caller did not want to wait, and the answer may still become yes.
  std::vector<SafetyCondition> conditions = {};  ///< Those of the exporter's answer.
  std::vector<std::string> caveats = {};  ///< Where a fault does not do quite what its name says.
  static constexpr auto kYesNo = kImpactWords;
  FAULTLINE_FIELDS(plan_hash, targets, risks, guard, forecast, answer, checking, conditions,
                   caveats);
};

/// Marks the risks that need acceptance, and says whether a plan with them is safe. chaosd decides
/// this; clients read Plan::answer.
[[nodiscard]] YesNo assess_risks(std::vector<PlannedRisk>& risks, bool has_forecast);

/// The field with which a request for faults or for an experiment accepts the risks of a plan.
struct Acceptance {
  std::optional<std::string> accept_plan;
  /// Only for faults: the holder whose reserved nodes they may break.
  std::optional<std::string> reserved_by = {};
  FAULTLINE_FIELDS(accept_plan, kOnlyIfSet, reserved_by);
};

/// Has the holder in the commands of a rolling restart, which may restart a node through chaosd.
inline constexpr const char* kReservedByVariable = "FAULTLINE_RESERVED_BY";

/// The error response with the code kPlanNotAccepted. It has `plan` for faults, and `plan_hash` and
/// `plans` for an experiment.
struct PlanNotAccepted : Problem {
  using Extends = Problem;
  std::optional<Plan> plan = {};
  std::string plan_hash = {};
  std::vector<Plan> plans = {};
  FAULTLINE_FIELDS(kOnlyIfSet, plan, plan_hash, plans);
};

/// Summarizes the plan under which a fault was injected.
struct PlanNote : KeptForecast {
  std::string plan_hash;
  std::string verdict;
  bool accepted = false;
  FAULTLINE_FIELDS(plan_hash, verdict, accepted, lease_lost, quorum_lost, under_replicated,
                   sentence);
};

/// Pairs a fault with the plan under which it was injected, if there was one.
struct FaultPlan {
  FaultId fault_id;
  std::optional<PlanNote> plan;
  FAULTLINE_FIELDS(fault_id, plan);
};

}  // namespace faultline::api
