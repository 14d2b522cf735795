#include "exporter/safety/remedy.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include "common/report/subjects.hpp"
#include "exporter/observe/healing/places.hpp"
#include "exporter/observe/problems/problems.hpp"
#include "exporter/safety/proofs.hpp"
#include "exporter/safety/survival.hpp"
#include "judge/advice/steps.hpp"

namespace faultline::questions {

namespace {

using enum FactCode;

/// Says why a group stands in the way even when all nodes are back. `voters` counts those that are
/// there or can return, and `free` the nodes that could take one.
FactCode shortage_of(const sources::VoterGroup& group, std::int64_t voters, std::int64_t free,
                     const ImpactQuestion& question, const ImpactBasis& basis) {
  if (2 * voters <= std::ssize(group.voters)) return voters_gone;
  if (voters + free < observe::kVotersLeast) return no_taker;
  if (voters < std::ssize(group.voters)) return free > 0 ? voter_lost : no_taker;
  // CockroachDB keeps one voter or an odd number of them, except while it copies a range.
  if (voters < observe::kVotersLeast && (voters > 1 || group.moving)) return being_copied;
  if (voters == 1 && basis.underreplicated > 0) return single_voter;
  return voters > 1 && question.nodes.size() > 1 ? too_many_stop : too_few_asked;
}

bool has_any(const std::vector<NodeId>& nodes, const auto& wanted) {
  return std::ranges::find_first_of(nodes, wanted) != nodes.end();
}

/// Returns whether the problem's step only repeats what an advice waits for.
bool only_passes(const Problem& one) { return kind_of(one.code).is(ProblemKind::passes); }

}  // namespace

void conclude(Advice& answer, const Fact& found) {
  answer.answer = kind_of(found.code).state;
  answer.reason = words_of(found);
  answer.wait_for = advice_of(found);
  answer.waiting_is_useless = is_lasting(found);
}

Fact step_against(const Problem& problem) {
  return {.code = quoted, .quote = judge::step_text(problem)};
}

Fact remedy_for(const ImpactBasis& basis, const ImpactQuestion& question,
                const NodesByEvidence& nodes) {
  const auto& groups = basis.placement->groups;
  const observe::ReplicaPlaces places{basis};
  // The nodes that are there or can return. One whose address another node has taken cannot.
  const auto lasting = basis.nodes_where([&](const observe::NodeRecord& node) {
    return nodes.possible.contains(node.id) || !observe::cannot_return(node, basis);
  });
  const auto objects_now = loses_quorum(basis, question, nodes.possible);
  const auto objects_with_all = loses_quorum(basis, question, lasting);
  std::set<NodeId> needed;  // They are gone, and have a voter of a range in the way.
  std::set<NodeId> lost;    // The same, but they cannot return.
  for (const auto group : each_of(groups) | std::views::filter(objects_now)) {
    for (const auto id : places.seating().nodes_at(group.voters)) {
      if (!nodes.possible.contains(id)) (lasting.contains(id) ? needed : lost).insert(id);
    }
  }
  const auto lasts = places.seating().attendance(lasting);
  auto worst = nodes_awaited;
  NodesNeeded to_add;
  places.rules().visit(
      [&](std::size_t i) { return objects_now(groups[i]) && objects_with_all(groups[i]); },
      [&](const observe::ZonedRanges& some) {
        const auto group = groups[some.group];
        const bool is_known = !some.zones.is_hidden && some.zones.subzones.empty();
        const auto room = places.allocator().room_for_voters(
            group, is_known ? *some.zones.config : observe::kUnconstrained);
        const auto voters = observe::voters_up(group, lasts);
        const auto shortage = shortage_of(group, voters, room.nodes, question, basis);
        if (shortage >= worst) return;
        worst = shortage;
        to_add = {std::max<std::int64_t>(1, observe::kVotersLeast - voters - room.nodes),
                  room.locality};
      });
  Fact remedy{.code = worst, .is_lasting = kind_of(worst).is_lasting};
  // The replicas of a missing store count as lost, although a restart may bring them back.
  if ((worst <= no_taker || worst == voter_lost) &&
      std::ranges::any_of(basis.nodes, &observe::NodeRecord::lacks_a_store))
    remedy.code = store_awaited;
  if (worst == nodes_awaited) remedy = when_back(nodes, needed, service_awaited);
  if (remedy.code == voters_gone) {
    remedy.steps = {step_against({ProblemCode::quorum_gone, {std::from_range, lost}})};
  } else if (remedy.code == no_taker) {
    remedy.steps = {step_against({ProblemCode::no_free_node, {}, report::more_nodes({to_add})})};
  } else if (worst == too_few_asked) {
    remedy.steps = {step_against({ProblemCode::few_replicas})};
  } else if (worst == voter_lost || remedy.code >= nodes_awaited) {
    remedy.steps =
        next_step(basis, question.nodes, worst == nodes_awaited ? needed : decltype(needed){});
  }
  return remedy;
}

Fact what_it_takes(const ImpactBasis& basis, SurvivalLevel level, std::int64_t lost) {
  const auto voters = needed_to_survive(lost);
  if (level != SurvivalLevel::node && std::ssize(places_of(basis, level)) < needed_to_survive(1))
    return {.code = third_place, .quote = std::string{to_string(level)}};
  const auto more = voters - std::ranges::count_if(basis.nodes, &observe::NodeRecord::is_member);
  return {.code = more > 0 ? too_few_members : more_replicas, .count = more, .total = voters};
}

Fact when_back(const NodesByEvidence& nodes, const std::set<NodeId>& needed, FactCode otherwise) {
  std::vector<Fact> events;
  for (auto gone : nodes.gone | std::views::values) {
    std::erase_if(gone.nodes, [&](NodeId id) { return !needed.contains(id); });
    if (!gone.nodes.empty()) events.push_back(std::move(gone));
  }
  return {.code = events.empty() ? otherwise : nodes_awaited, .parts = events};
}

std::vector<Fact> advice_on_records(const ImpactBasis& basis, const std::vector<NodeId>& nodes,
                                    observe::Observation observe::NodeRecord::*observation) {
  std::vector<Fact> advice;
  std::map<ProblemCode, Problem> problems;
  for (const auto& node : basis.nodes) {
    if (!std::ranges::binary_search(nodes, node.id)) continue;
    for (const auto& fact : (node.*observation).facts) {
      if (has_advice(fact)) advice = {{.code = advice_on, .parts = {fact}}};
      if (const auto code = problem_of(fact))
        problems.try_emplace(*code, *code).first->second.nodes.push_back(node.id);
    }
  }
  auto all = in_order({std::from_range, problems | std::views::values});
  if (!advice.empty()) std::erase_if(all, only_passes);
  if (!all.empty()) advice.push_back(step_against(all.front()));
  return advice;
}

std::vector<Fact> next_step(const ImpactBasis& basis, const std::vector<NodeId>& asked,
                            const std::set<NodeId>& needed) {
  auto problems = problems_with_proofs(basis);
  const auto restarts = std::erase_if(problems, [&](const Problem& one) {
    return one.proof && has_any(one.proof->nodes(), asked);
  });
  std::erase_if(problems, [&](const Problem& one) {
    return only_passes(one) || (!needed.empty() && !has_any(one.nodes, needed));
  });
  std::vector<Fact> steps;
  if (!problems.empty()) steps.push_back(step_against(problems.front()));
  if (problems.size() > 1 || restarts > 0) steps.push_back({more_steps});
  return steps;
}

}  // namespace faultline::questions
