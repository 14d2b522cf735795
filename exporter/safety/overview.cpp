#include "exporter/safety/overview.hpp"

#include <algorithm>
#include <map>
#include <memory>
#include <set>

#include "exporter/observe/problems/problems.hpp"
#include "exporter/safety/conditions.hpp"
#include "exporter/safety/restart_plan.hpp"
#include "exporter/safety/survival.hpp"

namespace faultline::questions {

Result<Overview> overview(const ImpactBasis& basis, const ImpactQuestion& given, WallTime now) {
  auto question = given;
  question.only_proposes = true;
  const auto moves = basis.placement ? std::make_shared<ReplicaMoves>(basis, question) : nullptr;
  const auto problems = observe::find_problems(basis);
  Overview all{now};
  // One pass over the ranges serves all nodes, so 200 nodes cost little more than one question.
  std::map<std::set<NodeId>, Dependence> counts;
  const auto dependence_with = [&](const std::set<NodeId>& up) -> Dependence& {
    if (!counts.contains(up)) counts[up] = count_dependence(basis, up);
    return counts[up];
  };
  for (const auto& node : basis.nodes) {
    if (!node.is_member() || !node.may_be_up()) continue;
    const auto lost_with = [&](std::set<NodeId> up) {
      // The other nodes' answers do not rely on a node in trouble, so they share this set.
      if (!node.is_working()) up.erase(node.id);
      auto& count = dependence_with(up);
      return count.lost + count.needing[node.id];
    };
    auto asked = question;
    asked.nodes = {node.id};
    asked.fault = ImpactFault::stop;
    const auto list =
        check_conditions(basis, asked, {lost_with, {asked.nodes}, moves, &problems, false}, now);
    for (const auto& condition : list.conditions)
      all.evidence_age = std::max(all.evidence_age, condition.age);
    auto& answer = all.nodes.emplace_back(NodeAnswer{node.id, YesNo::yes});
    if (!list.obstacle) continue;
    answer.answer = list.is_no ? YesNo::no : YesNo::cannot_tell;
    answer.reason = list.obstacle->sentence;
    if (list.is_no) answer.ranges = dependence_with(list.nodes.possible).needing[node.id];
  }
  all.restart_plan = restart_plan(basis, question, basis.nodes.size(), now);
  auto survived = survival(basis, question, {}, now);
  if (!survived) return survived.error();
  all.survival = std::move(survived).value();
  all.survival.databases = fold_alike(all.survival.databases);
  return all;
}

}  // namespace faultline::questions
