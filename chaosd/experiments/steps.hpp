#pragma once

#include <chrono>
#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "chaosd/lifecycle/chaos_service.hpp"
#include "chaosd/planning/exporter_client.hpp"

namespace faultline::chaos {

FAULTLINE_ENUM(ForEach, node, zone);

/// Faults that are injected together, a pause after the last of them has ended, and the wait for
/// the cluster to heal. Any of the three may be missing.
struct ExperimentStep {
  std::vector<FaultRequest> faults;
  std::chrono::seconds wait{0};
  std::optional<std::chrono::seconds> heal_timeout = {};  ///< Empty: it does not wait for that.
  std::optional<ForEach> for_each = {};
  // Set by expand().
  std::size_t written_as = 0;  ///< The step of the request, from 0.
  std::string turn = {};       ///< The node or zone of `for_each`.
};

/// A locality up to its zone, so that zone a of two regions are two zones.
struct Zone {
  std::string name;  ///< "region=eu,zone=a".
  std::vector<NodeId> nodes;
  FAULTLINE_FIELDS(name, nodes);
  bool operator==(const Zone&) const = default;
};

/// What `for_each` goes through, in this order. A list is empty if no step needs it.
struct Turns {
  std::vector<NodeId> nodes;
  std::vector<Zone> zones;
  FAULTLINE_FIELDS(nodes, zones);
  bool operator==(const Turns&) const = default;
};

// All pure.

/// Whether a step has `for_each`, or waits until the cluster has healed.
[[nodiscard]] bool needs_cluster(const std::vector<ExperimentStep>& written);
/// Of the nodes that are not decommissioned. None of them is left out: a node without a zone is an
/// error, `unsupported`, if a step goes through the zones. Also an error if a step waits until the
/// cluster has healed, and the exporter does not tell.
[[nodiscard]] Result<Turns> turns_of(const std::vector<ExperimentStep>& written,
                                     const Result<ClusterState>& state);
/// The steps as they run: one for each turn, with its nodes as the targets.
[[nodiscard]] std::vector<ExperimentStep> expand(const std::vector<ExperimentStep>& written,
                                                 const Turns& turns);

/// The longest duration by its own times, without the time that undoing takes.
[[nodiscard]] std::chrono::seconds longest(const ExperimentStep& step);
[[nodiscard]] std::chrono::seconds longest(const std::vector<ExperimentStep>& steps);
/// As an order, like one of POST /faults.
[[nodiscard]] InjectOrder order_of(const ExperimentStep& step);
/// "step 2", "step 3 (n3)". `index`: from 0.
[[nodiscard]] std::string name_of(const std::vector<ExperimentStep>& steps, std::size_t index);

}  // namespace faultline::chaos
