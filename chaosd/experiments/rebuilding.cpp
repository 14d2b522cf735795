#include "chaosd/experiments/rebuilding.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <format>
#include <string>

#include "common/base/text.hpp"
#include "common/cluster/timings.hpp"
#include "common/report/bounds.hpp"

namespace faultline::chaos {

namespace {

constexpr const char* kExpectationField = "/expect/rebuilt_within_s";

/// Describes a step whose nodes must stay down until their replicas are rebuilt.
struct Outage {
  std::set<NodeId> nodes;
  std::string names;
  std::chrono::seconds duration;  ///< The time until the first of the nodes returns.
  std::string field;              ///< The key that asks for the rebuilding.
};

/// Returns the shortest duration of the step's faults that keep a node down, if it has any.
std::optional<std::chrono::seconds> time_down(const ExperimentStep& step) {
  std::optional<std::chrono::seconds> shortest;
  for (const auto& fault : step.faults) {
    const std::chrono::seconds duration{fault.duration_s};
    if (keeps_node_down(fault.kind)) shortest = std::min(shortest.value_or(duration), duration);
  }
  return shortest;
}

Result<Outage> outage_of(const ExperimentStep& step, const Plan& plan) {
  Outage outage{{}, "", time_down(step).value_or(std::chrono::seconds{0}), kExpectationField};
  if (step.revert_when == RevertWhen::rebuilt)
    outage.field = std::format("/steps/{}/revert_when", step.written_as);
  for (const auto& target : plan.targets) {
    const auto kind = target.kind.known();
    if (!kind || !keeps_node_down(*kind)) continue;
    if (!target.node_id) {
      return Error{ErrorCode::conflict,
                   "cannot tell whether the replicas of " + target.target +
                       " can be re-replicated: its node id is not known; see `faultline status`",
                   outage.field};
    }
    outage.nodes.insert(*target.node_id);
  }
  outage.names = node_names({outage.nodes.begin(), outage.nodes.end()});
  return outage;
}

/// Returns what the exporter does not know of an outage, or "" if it knows enough.
std::string what_is_unknown(const Result<Impact>& impact) {
  if (!impact) return impact.error().message;
  if (!impact->valid && !impact->reason.empty()) return impact->reason;
  if (!impact->valid || !impact->without_free_node)
    return "the exporter does not know which nodes can take replicas; see `faultline doctor`";
  if (!impact->time_until_store_dead)
    return "the exporter has not read server.time_until_store_dead; see `faultline doctor`";
  return "";
}

/// Returns why the replicas would find no place and what would help, or "" if they all would.
std::string why_no_place(const Outage& outage, const Impact& impact) {
  if (impact.quorum_lost > 0) {
    return std::format("without {}, {}; re-replication needs quorum, so take fewer nodes down",
                       outage.names,
                       report::ranges_would(report::quorum_loss_of(impact), "lose quorum"));
  }
  if (impact.without_free_node == 0) return "";
  return std::format(
      "{} of {} would have no node to move to; add {} to the cluster, or try `faultline demo "
      "--nodes {}`",
      counted(*impact.without_free_node, "replica"), outage.names,
      outage.nodes.size() == 1 ? "a node" : "nodes", outage.nodes.size() == 1 ? 6 : 9);
}

/// Returns whether waiting may give every replica a free node. That is so while a node is down or
/// replicas are missing. It is also so if enough nodes stay, because a range that has not yet
/// spread to a new region looks as if it were confined to its old one.
bool may_get_free_node(const ClusterState& state, const Outage& outage, const Impact& impact) {
  constexpr std::int64_t kSystemReplicas = 5;
  if (!state.down.empty() || state.under_replicated != 0) return true;
  return impact.quorum_lost == 0 && state.nodes_up >= kSystemReplicas + std::ssize(outage.nodes);
}

/// Refuses a time that is over before the cluster begins to rebuild anything. Warns in `plan` of
/// one that may be over before the replica scanner has visited every range.
Status check_time(const char* key, std::chrono::seconds time, const Impact& impact,
                  const std::string& field, Plan& plan) {
  const auto dead_after = std::chrono::ceil<std::chrono::seconds>(*impact.time_until_store_dead);
  const auto scans = std::chrono::ceil<std::chrono::seconds>(
      timings::kScannerPassesMax * impact.scanner_pass.value_or(milliseconds{0}));
  if (time < dead_after + scans) {
    plan.caveats.push_back(std::format(
        "{} is {}, but a healthy CockroachDB cluster of this size can need over {} s: {} s until a "
        "node is dead, and {} s for two passes of the replica scanner",
        key, time.count(), (dead_after + scans).count(), dead_after.count(), scans.count()));
  }
  if (time > dead_after) return kDone;
  return Error{ErrorCode::unsupported,
               std::format("{} is {}, but this cluster begins re-replication only after {} s; "
                           "allow more time, or lower server.time_until_store_dead",
                           key, time.count(), dead_after.count()),
               field};
}

Status check_outage(const Outage& outage, const Expectations& expect, Exporter& exporter,
                    Plan& plan) {
  const auto impact = exporter.impact({outage.nodes, ImpactFault::kill, {}, true}, false);
  if (const auto unknown = what_is_unknown(impact); !unknown.empty()) {
    return Error{
        ErrorCode::conflict,
        "cannot tell whether the replicas of " + outage.names + " can be re-replicated: " + unknown,
        outage.field};
  }
  if (const auto why = why_no_place(outage, *impact); !why.empty()) {
    const auto state = exporter.state();
    const bool is_lasting = state && !may_get_free_node(*state, outage, *impact);
    return Error{is_lasting ? ErrorCode::unsupported : ErrorCode::conflict, why, outage.field};
  }
  if (auto fits = check_time("duration_s", outage.duration, *impact, outage.field, plan); !fits)
    return fits;
  if (!expect.rebuilt_within) return kDone;
  return check_time("rebuilt_within_s", *expect.rebuilt_within, *impact, kExpectationField, plan);
}

}  // namespace

bool keeps_node_down(FaultKind kind) {
  const FaultRow& row = row_of(kind);
  return (row.effect == NodeEffect::stops && !row.ends_at_once) || kind == FaultKind::net_isolate;
}

// The steps that must rebuild are those with `revert_when`. If there is none, `rebuilt_within_s` is
// about the steps that keep a node down for longest.
Status check_rebuilding(const Expectations& expect, const std::vector<ExperimentStep>& steps,
                        std::vector<std::optional<Plan>>& plans, Exporter* exporter) {
  const bool has_revert_when = std::ranges::any_of(
      steps, [](const auto& step) { return step.revert_when == RevertWhen::rebuilt; });
  if (!has_revert_when && !expect.rebuilt_within) return kDone;
  std::optional<std::chrono::seconds> longest_down;
  for (const auto& step : steps) longest_down = std::max(longest_down, time_down(step));
  if (!longest_down) {
    return Error{ErrorCode::invalid, "rebuilt_within_s " + std::string{kNeedsNodeDown},
                 kExpectationField};
  }
  if (!is_present(exporter)) {
    return Error{ErrorCode::unsupported,
                 "only an exporter can tell whether re-replication is possible; start chaosd with "
                 "--exporter.address",
                 expect.rebuilt_within ? kExpectationField : "/steps"};
  }
  for (std::size_t i = 0; i < steps.size(); ++i) {
    const bool must_rebuild = has_revert_when ? steps[i].revert_when == RevertWhen::rebuilt
                                              : time_down(steps[i]) == longest_down;
    auto& plan = plans[i];
    if (!must_rebuild || !plan) continue;
    const auto outage = outage_of(steps[i], *plan);
    if (!outage) return outage.error();
    if (auto possible = check_outage(*outage, expect, *exporter, *plan); !possible) return possible;
  }
  return kDone;
}

void RebuildWatch::observe(const std::set<NodeId>& nodes, const Result<ClusterState>& state,
                           SteadyTime now) {
  const bool is_rebuilt = state && std::ranges::includes(state->rebuilt, nodes);
  if (state && !is_rebuilt) has_seen_it_unfinished_ = true;
  if (!is_rebuilt || !has_seen_it_unfinished_) return rebuilt_since_.reset();
  rebuilt_since_ = rebuilt_since_.value_or(now);
  is_done_ = now - *rebuilt_since_ >= kRebuiltFor;
}

}  // namespace faultline::chaos
