#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/ids.hpp"
#include "common/cluster/advice.hpp"
#include "common/cluster/impact.hpp"

namespace faultline::api {

// The questions whose answers wait for evidence that is newer than they are, each with the
// exporter's route. Lists of nodes are sorted, and have each node once.

/// What would the fault do to the ranges, and is it safe?
struct ImpactRequest {
  using Answer = Impact;
  static constexpr std::string_view kPath = "/api/v1/impact";
  std::vector<NodeId> nodes;
  ImpactFault fault = ImpactFault::kill;
  std::vector<NodeId> from = {};  ///< Of a partition; empty: from all others.
  /// A liveness record that was renewed so long before the question counts as well. It is for a
  /// caller that continues a question which it has asked before.
  milliseconds renewed_within{0};
  static constexpr milliseconds kRenewedWithinMax{30'000};
};

/// Can the other nodes hold the replicas of these?
struct DecommissionRequest {
  using Answer = Decommission;
  static constexpr std::string_view kPath = "/api/v1/decommission";
  std::vector<NodeId> nodes;
};

/// Which batches of nodes can be down together?
struct RestartPlanRequest {
  using Answer = RestartPlan;
  static constexpr std::string_view kPath = "/api/v1/restart-plan";
  static constexpr std::int64_t kNoLimit = 1'000'000;
  std::int64_t max_parallel = kNoLimit;
  /// As in ImpactRequest. It is for a caller that asks about each batch before it stops it.
  milliseconds renewed_within{0};
};

/// Which losses does each database survive?
struct SurvivalRequest {
  using Answer = Survival;
  static constexpr std::string_view kPath = "/api/v1/survival";
  std::optional<SurvivalLevel> require;  ///< Empty: the answer is yes as soon as it is known.
  std::vector<std::string> databases;    ///< None: all.
};

}  // namespace faultline::api
