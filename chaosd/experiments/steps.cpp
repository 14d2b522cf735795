#include "chaosd/experiments/steps.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include "common/cluster/node_names.hpp"

namespace faultline::chaos {

namespace {

bool asks_exporter(const ExperimentStep& step) { return step.for_each || step.heal_timeout; }

Result<std::vector<Zone>> zones_of(const std::map<NodeId, std::string>& localities) {
  std::map<std::string, std::vector<NodeId>> nodes;
  for (const auto& [id, locality] : localities) {
    const std::string zone = zone_of(locality);
    if (zone.empty()) {
      return Error{ErrorCode::unsupported,
                   "for_each: zone needs a tier zone or az in the locality of every node, and n" +
                       std::to_string(id.value) + " has " +
                       (locality.empty() ? "no locality" : locality) +
                       "; start the nodes with --locality, or use for_each: node"};
    }
    nodes[zone].push_back(id);
  }
  std::vector<Zone> zones;
  zones.reserve(nodes.size());
  for (auto& [name, its] : nodes) zones.push_back({name, std::move(its)});
  return zones;
}

ExperimentStep turn_of(ExperimentStep step, NodeId node) {
  step.turn = "n" + std::to_string(node.value);
  for (auto& fault : step.faults) fault.node_id = node;
  return step;
}

/// Selects the zone by node ids. A locality would also select decommissioned nodes' containers.
ExperimentStep turn_of(ExperimentStep step, const Zone& zone) {
  step.turn = zone.name;
  Selector selector;
  selector.node_ids = zone.nodes;
  selector.mode = SelectMode::all;
  for (auto& fault : step.faults) fault.select = selector;
  return step;
}

}  // namespace

bool needs_cluster(const std::vector<ExperimentStep>& written) {
  return std::ranges::any_of(written, asks_exporter);
}

Result<ForEachTargets> turns_of(const std::vector<ExperimentStep>& written,
                                const Result<ClusterState>& state) {
  std::map<NodeId, std::string> localities;
  for (std::size_t i = 0; state && i < state->nodes.size(); ++i) {
    const NodeAddress& node = state->nodes[i];
    if (node.is_member()) localities[node.id] = node.locality;
  }
  ForEachTargets turns;
  for (std::size_t i = 0; i < written.size(); ++i) {
    if (!asks_exporter(written[i])) continue;
    const std::string key = written[i].for_each ? "for_each" : "until";
    const std::string field = "/steps/" + std::to_string(i) + "/" + key;
    if (!state) {
      const bool missing = state.error().code == ErrorCode::unsupported;
      return Error{missing ? ErrorCode::unsupported : ErrorCode::unavailable,
                   key + " needs the exporter: " + state.error().message, field};
    }
    if (written[i].heal_timeout && !state->healed) {
      return Error{ErrorCode::unsupported,
                   "until: healed is not possible: the exporter does not say whether the cluster "
                   "has healed; use a newer one",
                   field};
    }
    if (!written[i].for_each) continue;
    if (localities.empty()) {
      return Error{ErrorCode::conflict,
                   "for_each needs the nodes of the cluster, and the exporter knows none yet",
                   field};
    }
    if (written[i].for_each == ForEach::zone) {
      auto zones = zones_of(localities);
      if (!zones) return Error{zones.error().code, zones.error().message, field};
      turns.zones = std::move(zones).value();
    } else if (turns.nodes.empty()) {
      for (const auto& [id, locality] : localities) turns.nodes.push_back(id);
    }
  }
  return turns;
}

std::vector<ExperimentStep> expand(const std::vector<ExperimentStep>& written,
                                   const ForEachTargets& turns) {
  std::vector<ExperimentStep> steps;
  for (std::size_t i = 0; i < written.size(); ++i) {
    ExperimentStep step = written[i];
    step.written_as = i;
    if (!step.for_each) {
      steps.push_back(std::move(step));
    } else if (step.for_each == ForEach::node) {
      for (const NodeId node : turns.nodes) steps.push_back(turn_of(step, node));
    } else {
      for (const Zone& zone : turns.zones) steps.push_back(turn_of(step, zone));
    }
  }
  return steps;
}

std::chrono::seconds longest(const ExperimentStep& step) {
  std::int64_t most = 0;
  for (const auto& fault : step.faults) most = std::max(most, fault.after_s + fault.duration_s);
  if (step.revert_when == RevertWhen::alerts_decided) most += kAlertsAwaitedMax.count();
  return std::chrono::seconds{most} + step.wait +
         step.heal_timeout.value_or(std::chrono::seconds{0});
}

std::chrono::seconds longest(const std::vector<ExperimentStep>& steps) {
  std::chrono::seconds sum{0};
  for (const auto& step : steps) sum += longest(step);
  return sum;
}

InjectOrder order_of(const ExperimentStep& step) { return {step.faults, true}; }

std::string name_of(const std::vector<ExperimentStep>& steps, std::size_t index) {
  const bool has_turn = index < steps.size() && !steps[index].turn.empty();
  return "step " + std::to_string(index + 1) + (has_turn ? " (" + steps[index].turn + ")" : "");
}

}  // namespace faultline::chaos
