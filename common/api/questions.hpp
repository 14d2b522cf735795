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

// Questions for the exporter, each with its route. The exporter answers from evidence that is newer
// than the question, so it may wait. Lists of nodes are sorted and have no duplicates.

/// Asks what a fault would do to the ranges, and whether that is safe.
struct ImpactRequest {
  using Answer = Impact;
  static constexpr std::string_view kPath = "/api/v1/impact";
  std::vector<NodeId> nodes;
  ImpactFault fault = ImpactFault::kill;
  std::vector<NodeId> from = {};  ///< The other side of a partition; empty means all other nodes.
  /// A liveness record that was renewed up to this long before the question also counts as
  /// evidence. This is for a caller that continues a question which it has asked before.
  milliseconds renewed_within{0};
  static constexpr milliseconds kRenewedWithinMax{30'000};
};

/// Asks whether the other nodes can hold the replicas of `nodes`.
struct DecommissionRequest {
  using Answer = Decommission;
  static constexpr std::string_view kPath = "/api/v1/decommission";
  std::vector<NodeId> nodes;
};

/// Asks which batches of nodes can be down together.
struct RestartPlanRequest {
  using Answer = RestartPlan;
  static constexpr std::string_view kPath = "/api/v1/restart-plan";
  static constexpr std::int64_t kNoLimit = 1'000'000;
  std::int64_t max_parallel = kNoLimit;
  /// See ImpactRequest. This is for a caller that asks about each batch before stopping it.
  milliseconds renewed_within{0};
};

/// Asks which losses (a node, a zone, a region) each database survives.
struct SurvivalRequest {
  using Answer = Survival;
  static constexpr std::string_view kPath = "/api/v1/survival";
  std::optional<SurvivalLevel> require;  ///< If empty, any known result is a yes.
  std::vector<std::string> databases;    ///< Empty means all databases.
};

}  // namespace faultline::api
