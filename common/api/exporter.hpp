#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/ids.hpp"
#include "common/cluster/advice.hpp"
#include "common/cluster/impact.hpp"
#include "common/cluster/names.hpp"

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
  std::string holder = {};  ///< Who asks. A node that somebody else has reserved gets a no.
};

/// Asks whether the other nodes can hold the replicas of `nodes`.
struct DecommissionRequest {
  using Answer = Decommission;
  static constexpr std::string_view kPath = "/api/v1/decommission";
  std::vector<NodeId> nodes;
  std::string holder = {};  ///< See ImpactRequest.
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
  std::optional<SurvivalLevel> require;            ///< If empty, any known result is a yes.
  std::vector<std::string> databases;              ///< Empty means all databases.
  std::optional<std::int64_t> require_nodes = {};  ///< Each must survive so many nodes at once.
  static constexpr std::int64_t kNodesMax = 1'000;
};

inline constexpr std::string_view kOverviewPath = "/api/v1/overview";

FAULTLINE_ENUM(GateProblemKind, unseen_pods, cannot_decide, one_replica);

/// One reason why the gate for Kubernetes does not protect the database as it should.
struct GateProblem {
  std::string kind;  ///< A GateProblemKind, or one that a newer exporter knows.
  std::string sentence;
  FAULTLINE_FIELDS(kind, sentence);
  bool operator==(const GateProblem&) const = default;
};

/// Says whether the gate that delays pod stops in Kubernetes is on, and whether it works.
struct GateStatus {
  static constexpr std::string_view kPath = "/api/v1/gate";
  std::string mode = "off";
  std::vector<GateProblem> problems = {};
  static constexpr int kVersion = 1;
  FAULTLINE_FIELDS(mode, problems);
};

/// The cookie that carries the exporter's token when a login uses the Authorization header. Proxies
/// keep cookies out of their logs, whereas Caddy would log a header of our own with every 502.
inline constexpr std::string_view kTokenCookie = "faultline_token";

/// Says who can reserve and release nodes at this exporter.
struct ExporterAccess {
  static constexpr std::string_view kPath = "/api/v1/access";
  bool has_tokens = false;
  bool listens_beyond_loopback = false;
  static constexpr int kVersion = 1;
  FAULTLINE_FIELDS(has_tokens, listens_beyond_loopback);
};

}  // namespace faultline::api
