#include "exporter/safety/restart_plan.hpp"

#include <algorithm>
#include <iterator>
#include <map>

#include "common/base/text.hpp"
#include "common/cluster/identity.hpp"
#include "common/cluster/node_names.hpp"
#include "exporter/safety/batches.hpp"
#include "exporter/safety/evidence.hpp"

namespace faultline::questions {

namespace {

/// Groups nodes by their zone, or by their whole locality if it names no zone.
using NodesByZone = std::map<std::string, std::vector<NodeId>>;

std::vector<Batch> fewest_batches(BatchPacker& packer, const NodesByZone& zones) {
  std::vector<Batch> by_zone;
  std::vector<NodeId> all;
  for (const auto& [zone, nodes] : zones) {
    std::ranges::move(packer.first_fit(nodes), std::back_inserter(by_zone));
    all.insert(all.end(), nodes.begin(), nodes.end());
  }
  auto mixed = packer.search(std::move(all));
  if (by_zone.size() <= mixed.size()) return by_zone;
  std::ranges::sort(mixed);
  return mixed;
}

RestartBatch described(const Batch& batch, const ImpactBasis& basis) {
  RestartBatch found;
  std::set<std::string> zones;
  for (const auto& node : basis.nodes) {
    if (!std::ranges::binary_search(batch, node.id)) continue;
    found.nodes.push_back(node.id);
    found.addresses.push_back(node.address);
    found.hosts.emplace_back(host_in(node.address));
    zones.insert(zone_of(node.locality));
  }
  if (zones.size() == 1 && !zones.begin()->empty()) found.zone = *zones.begin();
  return found;
}

void conclude_plan(RestartPlan& plan, std::int64_t without_quorum) {
  plan.answer = plan.blocked.empty() && without_quorum == 0 ? AdviceAnswer::yes : AdviceAnswer::no;
  if (plan.answer == AdviceAnswer::yes) {
    const auto batches = plan.batches.size();
    plan.reason = "all " + counted(plan.ranges_total.value_or(0), "range") +
                  " keep their quorum in " + std::to_string(batches) +
                  (batches == 1 ? " batch" : " batches");
    return;
  }
  plan.reason = without_quorum > 0
                    ? counted(without_quorum, "range") + (without_quorum == 1 ? " has" : " have") +
                          " no quorum without the nodes that are gone"
                    : nodes_with_verb(plan.blocked, "is", "are") +
                          " in no batch: even alone, a stop would cost ranges their quorum";
  plan.wait_for = plan.left_out.empty()
                      ? "`faultline survival` lists the ranges that need more replicas"
                      : "Ask again when " + nodes_with_verb(plan.left_out, "is", "are") +
                            " back, or replicas have been made elsewhere";
}

}  // namespace

RestartPlan restart_plan(const ImpactBasis& basis, const ImpactQuestion& question,
                         std::size_t max_parallel, WallTime now) {
  RestartPlan plan;
  const auto nodes = begin_advice(plan, basis, question, now);
  if (!nodes) return plan;
  const auto is_proven = [&](NodeId id) { return nodes->proven.contains(id); };
  const auto lost = observe::count_quorum(*basis.placement, basis.stores, is_proven).without_quorum;
  if (const auto& catch_up = basis.followers.catch_up; lost == 0 && catch_up.is_awaited()) {
    plan.reason = catch_up.sentence;
    plan.wait_for = basis.followers.wait_for;
    plan.pending = awaits_catch_up(basis, question);
    return plan;
  }
  plan.pending = plan.pending || awaits_gauges(basis, question);
  const auto& groups = basis.placement->groups;
  BatchPacker packer{groups, observe::Seating{groups, basis.stores}, nodes->proven, max_parallel};
  NodesByZone zones;
  for (const auto& node : basis.nodes) {
    if (!node.expected) continue;
    if (!is_proven(node.id)) {
      plan.left_out.push_back(node.id);
    } else if (lost > 0 || !packer.can_stop_alone(node.id)) {
      plan.blocked.push_back(node.id);
    } else {
      const auto zone = zone_of(node.locality);
      zones[zone.empty() ? node.locality : zone].push_back(node.id);
    }
  }
  // Some ranges have lost the voter that they could spare. Their other voters may move to any node,
  // even a new one, which must then stay up too.
  if (!plan.blocked.empty() && !plan.left_out.empty()) zones.clear();
  for (const auto& batch : fewest_batches(packer, zones)) {
    if (auto moving = may_get_voters(basis, nodes->proven, batch)) {
      plan.batches.clear();
      plan.reason = std::move(moving->sentence);
      plan.wait_for = kAskWhenMoved;
      return plan;
    }
    plan.batches.push_back(described(batch, basis));
  }
  conclude_plan(plan, lost);
  if (!plan.left_out.empty()) plan.note = "Left out: " + plan.note;
  if (!plan.batches.empty()) note_evidence(plan.note, basis);
  return plan;
}

}  // namespace faultline::questions
