#pragma once

#include <chrono>
#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "chaosd/lifecycle/chaos_service.hpp"
#include "chaosd/planning/exporter_client.hpp"
#include "common/cluster/alerts.hpp"

namespace faultline::chaos {

FAULTLINE_ENUM(ForEach, node, zone);
/// What ends the faults of a step before their deadline.
FAULTLINE_ENUM(RevertWhen, rebuilt, alerts_decided);

/// Describes one step of an experiment: faults that are planned together, a pause after the last
/// fault has ended, and a wait for the cluster to heal. Any of the three may be missing.
struct ExperimentStep {
  std::vector<FaultRequest> faults;
  std::chrono::seconds wait{0};
  std::optional<std::chrono::seconds> heal_timeout = {};  ///< Empty: no wait for healing.
  std::optional<ForEach> for_each = {};
  std::optional<RevertWhen> revert_when = {};
  // expand() sets these two fields.
  std::size_t written_as = 0;  ///< The index of the step in the request, from 0.
  std::string turn = {};       ///< The node or zone of `for_each`.
};

/// Holds the nodes of a zone. The name is the locality up to the zone, so regions share no zone.
struct Zone {
  std::string name;  ///< "region=eu,zone=a".
  std::vector<NodeId> nodes;
  FAULTLINE_FIELDS(name, nodes);
  bool operator==(const Zone&) const = default;
};

/// Holds the nodes and zones that `for_each` visits, in order. A list that no step needs is empty.
struct ForEachTargets {
  std::vector<NodeId> nodes;
  std::vector<Zone> zones;
  FAULTLINE_FIELDS(nodes, zones);
  bool operator==(const ForEachTargets&) const = default;
};

// All of these functions are pure.

/// Returns whether any step has `for_each` or waits until the cluster has healed.
[[nodiscard]] bool needs_cluster(const std::vector<ExperimentStep>& written);
/// Returns the nodes and zones to visit. Only nodes that are no members are left out: if a step
/// goes through the zones, a node without a zone is the error `unsupported`. Also fails if a step
/// waits until the cluster has healed, and the exporter does not report healing.
[[nodiscard]] Result<ForEachTargets> turns_of(const std::vector<ExperimentStep>& written,
                                              const Result<ClusterState>& state);
/// Returns the steps as they run: a `for_each` step is repeated with each node or zone as target.
[[nodiscard]] std::vector<ExperimentStep> expand(const std::vector<ExperimentStep>& written,
                                                 const ForEachTargets& turns);

/// Returns the longest time that a step can take, not counting the time to undo its faults.
[[nodiscard]] std::chrono::seconds longest(const ExperimentStep& step);
[[nodiscard]] std::chrono::seconds longest(const std::vector<ExperimentStep>& steps);
/// Returns the faults of the step as an order, like that of POST /faults.
[[nodiscard]] InjectOrder order_of(const ExperimentStep& step);
/// Returns the name of a step, such as "step 2" or "step 3 (n3)". `index` counts from 0.
[[nodiscard]] std::string name_of(const std::vector<ExperimentStep>& steps, std::size_t index);

}  // namespace faultline::chaos
