#include "exporter/safety/overview.hpp"

#include <algorithm>
#include <map>
#include <memory>
#include <set>

#include "common/base/text.hpp"
#include "exporter/observe/problems/problems.hpp"
#include "exporter/safety/conditions.hpp"
#include "exporter/safety/restart_plan.hpp"
#include "exporter/safety/survival.hpp"

namespace faultline::questions {

namespace {

/// Counts the ranges that need each node. One pass over the ranges serves all nodes, so an overview
/// of 200 nodes costs little more than one question.
class Dependence {
 public:
  explicit Dependence(const ImpactBasis& basis) : basis_(basis) {}

  /// Holds the ranges without quorum while only some nodes are up, and those that need each node.
  struct Count {
    std::int64_t lost = 0;
    std::map<NodeId, std::int64_t> needing;
  };

  /// `basis` must have range descriptors.
  Count& with(const std::set<NodeId>& nodes) {
    const auto [entry, is_new] = counts_.try_emplace(nodes);
    Count& count = entry->second;
    if (!is_new) return count;
    const auto& groups = basis_.placement->groups;
    const observe::Seating seating{groups, basis_.stores};
    const auto up = seating.attendance(nodes);
    const auto node_at = [&](sources::Slot slot) { return seating.node(slot); };
    for (std::size_t i = 0; i < groups.size(); ++i) {
      const auto group = groups[i];
      const auto spare = observe::voters_to_spare(group, up);
      if (spare < 0) count.lost += group.ranges;
      for (const auto slot : group.voters) {
        // A node can have two voters of a range, which then counts once.
        if (spare >= 0 && observe::voters_beside(group, up, seating.nodes(), slot) > spare &&
            *std::ranges::find(group.voters, node_at(slot), node_at) == slot)
          count.needing[node_at(slot).value_or(NodeId{})] += group.ranges;
      }
    }
    return count;
  }

 private:
  const ImpactBasis& basis_;
  std::map<std::set<NodeId>, Count> counts_;
};

}  // namespace

Result<Overview> overview(const ImpactBasis& basis, const ImpactQuestion& given, WallTime now) {
  auto question = given;
  question.only_proposes = true;
  const auto moves = basis.placement ? std::make_shared<ReplicaMoves>(basis, question) : nullptr;
  const auto problems = observe::find_problems(basis);
  Overview all{now};
  Dependence dependence{basis};
  for (const auto& node : basis.nodes) {
    if (!node.is_member() || !node.may_be_up()) continue;
    const auto lost_with = [&](std::set<NodeId> up) {
      // The other nodes' answers do not rely on a node in trouble, so they share this set.
      if (!node.is_working()) up.erase(node.id);
      auto& count = dependence.with(up);
      return count.lost + count.needing[node.id];
    };
    auto asked = question;
    asked.nodes = {node.id};
    asked.fault = ImpactFault::stop;
    const auto list = check_conditions(
        basis, asked,
        {lost_with, " without " + node_name(node.id), {asked.nodes}, moves, &problems, false}, now);
    for (const auto& condition : list.conditions)
      all.evidence_age = std::max(all.evidence_age, condition.age);
    auto& answer = all.nodes.emplace_back(NodeAnswer{node.id, YesNo::yes});
    if (!list.obstacle) continue;
    answer.answer = list.is_no ? YesNo::no : YesNo::cannot_tell;
    answer.reason = list.obstacle->sentence;
    if (list.is_no) answer.ranges = dependence.with(list.nodes.possible).needing[node.id];
  }
  all.restart_plan = restart_plan(basis, question, basis.nodes.size(), now);
  auto survived = survival(basis, question, {}, now);
  if (!survived) return survived.error();
  all.survival = std::move(survived).value();
  all.survival.databases = fold_alike(all.survival.databases);
  return all;
}

}  // namespace faultline::questions
