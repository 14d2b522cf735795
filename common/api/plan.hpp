#pragma once

#include <array>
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

/// What a fault may do beyond what is intended.
FAULTLINE_ENUM(Risk, lease_loss, under_replication, quorum_loss, majority_of_nodes, unknown_impact);

FAULTLINE_ENUM(GuardVerdict, allow, needs_acceptance, refuse);

/// What the guard does with a plan that needs acceptance and was not accepted.
/// `off`: there are no plans. `warn`: the fault is injected, and the plan is recorded with it.
/// `enforce`: the fault is refused.
FAULTLINE_ENUM(GuardMode, off, warn, enforce);

/// The part of a forecast that is kept with the fault. An empty optional is unknown.
struct KeptForecast {
  std::optional<std::int64_t> lease_lost;
  std::optional<std::int64_t> quorum_lost;
  std::optional<std::int64_t> under_replicated;
  std::string sentence;
  std::optional<std::int64_t> quorum_lost_already = {};  ///< When it was planned.
  std::optional<std::int64_t> can_lose_nodes_after = {};
  FAULTLINE_FIELDS(lease_lost, quorum_lost, under_replicated, sentence, quorum_lost_already,
                   can_lose_nodes_after);
};

/// What would become of the ranges.
struct Forecast : KeptForecast {
  using Extends = KeptForecast;
  std::optional<std::int64_t> ranges_total;
  std::vector<std::string> system_ranges;
  FAULTLINE_FIELDS(ranges_total, system_ranges);
};

struct PlannedTarget {
  wire::OpenEnum<FaultKind> kind;
  std::string target;
  std::string container_id;
  std::optional<NodeId> node_id;
  wire::OpenEnum<ContainerState> state;
  std::string obstacle;
  std::vector<wire::RawJson> manifests = {};
  static constexpr std::array kLeftOutIfEmpty{"manifests"};
  static constexpr bool kLeavesOutEmptyLists = true;
  FAULTLINE_FIELDS(kind, target, container_id, node_id, state, obstacle, manifests);
};

struct PlannedRisk {
  wire::OpenEnum<Risk> kind;
  std::optional<std::int64_t> ranges;  ///< How many; empty if it is not about ranges.
  std::string sentence;
  bool needs_acceptance = true;  ///< Whatever the guard's mode is.
  FAULTLINE_FIELDS(kind, ranges, sentence, needs_acceptance);
};

struct GuardDecision {
  wire::OpenEnum<GuardMode> mode;
  wire::OpenEnum<GuardVerdict> verdict;
  std::vector<std::string> reasons;
  FAULTLINE_FIELDS(mode, verdict, reasons);
};

/// What faults would do, before they are injected.
struct Plan {
  std::string plan_hash;
  std::vector<PlannedTarget> targets;
  std::vector<PlannedRisk> risks;
  GuardDecision guard;
  std::optional<Forecast> forecast;
  wire::OpenEnum<ImpactAnswer> answer;  ///< Whether it is safe; `guard` says whether it is allowed.
  bool checking = false;  ///< The caller did not want to wait, and the answer may still become yes.
  FAULTLINE_FIELDS(plan_hash, targets, risks, guard, forecast, answer, checking);

  /// An earlier chaosd sends no answer. Its plan gets the one that chaosd would give now.
  void fill_missing_fields();
};

/// Marks the risks that need acceptance, and says whether a plan with them is safe. chaosd decides
/// this; clients read Plan::answer.
[[nodiscard]] ImpactAnswer assess_risks(std::vector<PlannedRisk>& risks, bool has_forecast);

/// Part of the order of faults or of an experiment.
struct Acceptance {
  std::optional<std::string> accept_plan;
  FAULTLINE_FIELDS(accept_plan);
};

/// The problem kPlanNotAccepted: with `plan` for faults, with the other two for an experiment.
struct PlanNotAccepted : Problem {
  using Extends = Problem;
  std::optional<Plan> plan = {};
  std::string plan_hash = {};
  std::vector<Plan> plans = {};
  static constexpr std::array kLeftOutIfEmpty{"errors", "request_id", "plan", "plan_hash", "plans"};
  FAULTLINE_FIELDS(plan, plan_hash, plans);
};

/// The plan under which a fault was injected.
struct PlanNote : KeptForecast {
  std::string plan_hash;
  std::string verdict;
  bool accepted = false;
  FAULTLINE_FIELDS(plan_hash, verdict, accepted, lease_lost, quorum_lost, under_replicated,
                   sentence);
};

struct FaultPlan {
  FaultId fault_id;
  std::optional<PlanNote> plan;
  FAULTLINE_FIELDS(fault_id, plan);
};

}  // namespace faultline::api
