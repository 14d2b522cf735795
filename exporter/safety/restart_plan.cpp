#include "exporter/safety/restart_plan.hpp"

#include <algorithm>
#include <memory>
#include <ranges>
#include <set>
#include <utility>

#include "common/cluster/identity.hpp"
#include "common/cluster/node_names.hpp"
#include "exporter/safety/conditions.hpp"

namespace faultline::questions {

namespace {

/// A set of nodes that are stopped at the same time.
using Batch = std::vector<NodeId>;

/// Goes through the nodes by locality, and begins a new batch when the last would not stay safe.
std::vector<Batch> batches_of(std::vector<const observe::NodeRecord*> nodes, ReplicaMoves& moves,
                              const std::set<NodeId>& up, std::size_t batch_max) {
  std::ranges::stable_sort(nodes, {}, &observe::NodeRecord::locality);
  std::vector<Batch> batches;
  for (const auto* node : nodes) {
    const auto takes_it = [&](Batch batch) {
      batch.push_back(node->id);
      return batch.size() <= batch_max && !moves.risk_of(batch, up);
    };
    if (batches.empty() || !takes_it(batches.back())) batches.emplace_back();
    batches.back().push_back(node->id);
  }
  for (auto& batch : batches) std::ranges::sort(batch);
  return batches;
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

}  // namespace

Dependence count_dependence(const ImpactBasis& basis, const std::set<NodeId>& up) {
  const auto& groups = basis.placement->groups;
  const observe::Seating seating{groups, basis.stores};
  const auto present = seating.attendance(up);
  Dependence count;
  for (const auto group : each_of(groups)) {
    if (!observe::has_quorum(group, present)) count.lost += group.ranges;
    for (const auto& node : observe::places_needed(group, present, seating.nodes()))
      count.needing[*node] += group.ranges;
  }
  return count;
}

RestartPlan restart_plan(const ImpactBasis& basis, const ImpactQuestion& question,
                         std::size_t max_parallel, WallTime now) {
  RestartPlan plan;
  const auto list = begin_advice(plan, basis, question, now);
  if (!list) return plan;
  const auto& proven = list->nodes.proven;
  const auto [lost, needed] = count_dependence(basis, proven);
  if (lost == 0 && list->obstacle) {
    confirm_advice(plan, *list);
    return plan;
  }
  std::vector<const observe::NodeRecord*> free;
  for (const auto& node : basis.nodes) {
    if (!node.is_member()) continue;
    if (!proven.contains(node.id)) {
      plan.left_out.push_back(node.id);
    } else if (lost > 0 || needed.contains(node.id)) {
      plan.blocked.push_back(node.id);
    } else {
      free.push_back(&node);
    }
  }
  const auto moves = std::make_shared<ReplicaMoves>(basis, question);
  // The voters of a range that has none to spare may move to any node, which must then stay up too.
  std::erase_if(free, [&](const auto* node) {
    return !plan.blocked.empty() && (!plan.left_out.empty() || moves->risk_of({node->id}, proven));
  });
  const auto batches = batches_of(std::move(free), *moves, proven, max_parallel);
  if (!plan.left_out.empty())
    plan.note = words_of({.code = FactCode::left_out,
                          .parts = {std::from_range, list->nodes.gone | std::views::values}});
  auto asked = question;
  asked.only_proposes = question.only_proposes || question.renewed_within.count() > 0;
  const Reliance reliance{.batches = batches, .moves = moves};
  if (!batches.empty() && !confirm_advice(plan, check_conditions(basis, asked, reliance, now)))
    return plan;
  for (const auto& batch : batches) plan.batches.push_back(described(batch, basis));
  using enum FactCode;
  if (plan.blocked.empty() && lost == 0) {
    conclude(plan,
             {.code = plan_is_safe, .count = *plan.ranges_total, .total = std::ssize(batches)});
    return plan;
  }
  conclude(plan, {lost > 0 ? plan_lacks_quorum : plan_is_blocked, plan.blocked, lost});
  // What the first of these nodes needs is needed anyway.
  const ImpactQuestion first{
      {std::from_range, plan.blocked | std::views::take(1)}, ImpactFault::stop, {}};
  advise(plan, remedy_for(basis, first, list->nodes));
  return plan;
}

}  // namespace faultline::questions
