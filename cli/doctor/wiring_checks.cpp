#include "cli/doctor/wiring_checks.hpp"

#include <algorithm>
#include <set>

#include "common/base/text.hpp"

namespace faultline::cli {

namespace {

/// Checks that the probe is on. Without chaosd the exporter only watches, and needs no probe.
Check check_probe(const ClusterSnapshot& state, bool has_chaosd, const SetupAdvice& advice) {
  if (state.ledger) return {Finding::ok, "the probe is on", ""};
  for (const auto& source : state.sources) {
    if (source.name != "probe") continue;
    return {Finding::warning, "the probe is on, and has not begun to write",
            "it needs a node that answers, a login and its grants"};
  }
  return {has_chaosd ? Finding::warning : Finding::ok,
          "the probe is off: lost writes are not counted, and scenarios that ask for them are "
          "refused",
          advice.probe};
}

Check check_exporter_follows(const ClusterSnapshot& state, const SetupAdvice& advice) {
  for (const auto& source : state.sources) {
    if (source.name != "containers") continue;
    if (source.ok) return {Finding::ok, "the exporter follows chaosd", ""};
    return {Finding::warning, "chaosd answers here, but not to the exporter",
            "check the exporter's --chaosd.address and --chaosd.token-file"};
  }
  return {Finding::warning, "the exporter does not follow chaosd: faults get no report",
          advice.reports};
}

std::vector<Check> check_targets_are_nodes(const ClusterSnapshot& state,
                                           const std::vector<api::Target>& targets,
                                           const SetupAdvice& advice) {
  std::set<NodeId> matched;
  for (const auto& target : targets) {
    if (const auto id = target.node_id) matched.insert(*id);
  }
  if (targets.empty()) return {};  // check_targets reports that case.
  if (matched.empty()) {
    return {{Finding::warning, "chaosd knows the node of no target: no plan can be judged",
             "start chaosd with --exporter.address; if it has that, check that the targets' names "
             "are the hosts that the nodes advertise"}};
  }
  std::vector<NodeId> without;
  for (const auto& node : state.nodes) {
    if (!matched.contains(node.id) && node.status.code != NodeCode::decommissioned) {
      without.push_back(node.id);
    }
  }
  if (without.empty()) return {{Finding::ok, "chaosd has a target for every node", ""}};
  return {{Finding::warning, node_names(without) + " cannot be broken: chaosd has no such target",
           advice.targets}};
}

}  // namespace

std::vector<Check> check_wiring(const ClusterSnapshot& state,
                                const Result<api::TargetList>& targets, const SetupAdvice& advice) {
  std::vector<Check> checks;
  if (targets) {
    checks = check_targets_are_nodes(state, targets->targets, advice);
    checks.push_back(check_exporter_follows(state, advice));
  }
  checks.push_back(check_probe(state, targets.has_value(), advice));
  return checks;
}

}  // namespace faultline::cli
