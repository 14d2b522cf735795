#pragma once

#include <chrono>
#include <optional>
#include <set>
#include <string_view>
#include <vector>

#include "chaosd/experiments/steps.hpp"
#include "chaosd/planning/exporter_client.hpp"
#include "chaosd/planning/plan.hpp"
#include "common/cluster/fault.hpp"

namespace faultline::chaos {

/// Returns whether a fault of this kind takes its node out of the cluster for its whole duration.
[[nodiscard]] bool keeps_node_down(FaultKind kind);

/// Ends an error that begins with `revert_when` or `rebuilt_within_s`.
inline constexpr std::string_view kNeedsNodeDown =
    "needs a fault that keeps a node down; use kill, stop, pause or net.isolate";

/// Refuses a run that waits for replicas to be rebuilt, with `revert_when` or `rebuilt_within_s`,
/// unless the exporter says that they can be. `plans` has an entry for each step, and a step whose
/// entry is empty is not checked against the cluster. `exporter` may be null. The error is
/// `unsupported` if this cluster cannot do it, and `conflict` if that is unknown or may change.
/// A step whose time may be too short for a healthy cluster gets a caveat in its plan.
[[nodiscard]] Status check_rebuilding(const Expectations& expect,
                                      const std::vector<ExperimentStep>& steps,
                                      std::vector<std::optional<Plan>>& plans, Exporter* exporter);

/// Says when the replicas of a step's nodes have been rebuilt. The runner's thread owns it.
///
/// The exporter may still report the rebuilding after an earlier fault of the same node. A report
/// therefore counts only after the exporter was seen without it during this fault. That rule needs
/// no comparison of two machines' clocks.
class RebuildWatch {
 public:
  /// Takes the exporter's answer, which was read while the faults of `nodes` were active.
  void observe(const std::set<NodeId>& nodes, const Result<ClusterState>& state, SteadyTime now);
  [[nodiscard]] bool is_done() const { return is_done_; }

  /// The nodes stay down this much longer, so that a report shows the cluster whole without them.
  static constexpr std::chrono::seconds kRebuiltFor{5};

 private:
  bool has_seen_it_unfinished_ = false;
  std::optional<SteadyTime> rebuilt_since_;
  bool is_done_ = false;
};

}  // namespace faultline::chaos
