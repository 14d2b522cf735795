#include "exporter/safety/remedy.hpp"

#include <algorithm>
#include <cstdint>
#include <format>
#include <optional>
#include <utility>

#include "common/base/text.hpp"
#include "common/report/subjects.hpp"
#include "exporter/observe/healing/places.hpp"
#include "exporter/observe/problems/problems.hpp"
#include "exporter/safety/proofs.hpp"
#include "exporter/safety/replica_moves.hpp"
#include "judge/advice/steps.hpp"

namespace faultline::questions {

namespace {

using sources::VoterGroup;

/// Says why ranges stand in the way even when all nodes are back. The worst comes first,
/// and waiting mends none of the first three.
enum class Shortage : std::uint8_t {
  quorum_gone,    ///< Most of their voters were on nodes or stores that cannot return.
  no_free_node,   ///< They need another voter, and no node can take it.
  too_few_asked,  ///< Their zone configuration asks for too few replicas.
  too_many_stop,
  single_voter,  ///< They have one voter, and may or may not be about to get more.
  voter_lost,    ///< A voter cannot return, and will be replaced.
  being_copied,
};

/// Holds what keeps a refusal in place.
struct Causes {
  std::optional<Shortage> shortage;
  NodesNeeded to_add;       ///< What would end `Shortage::no_free_node`.
  std::set<NodeId> needed;  ///< The nodes that are gone and have a voter of such a range.
  std::set<NodeId> lost;    ///< The nodes that have such a voter and cannot return.
};

/// Says why a group stands in the way. `lasts` has the stores that are there or can return, and
/// `free` counts the nodes that could take a voter.
Shortage shortage_of(const VoterGroup& group, const observe::Attendance& lasts, std::int64_t free,
                     const ImpactQuestion& question, const ImpactBasis& basis) {
  using enum Shortage;
  const auto voters = observe::voters_up(group, lasts);
  if (!observe::has_quorum(group, lasts)) return quorum_gone;
  if (voters + free < observe::kVotersLeast) return no_free_node;
  if (voters < std::ssize(group.voters)) return free > 0 ? voter_lost : no_free_node;
  // CockroachDB keeps one voter or an odd number of them, except while it copies a range.
  if (voters < observe::kVotersLeast && (voters > 1 || group.moving)) return being_copied;
  if (voters == 1 && basis.underreplicated > 0) return single_voter;
  return voters > 1 && question.nodes.size() > 1 ? too_many_stop : too_few_asked;
}

/// Goes through the ranges that stand in the way, and collects their `Causes`.
Causes find_causes(const ImpactBasis& basis, const ImpactQuestion& question,
                   const std::set<NodeId>& present) {
  const auto& groups = basis.placement->groups;
  const observe::ReplicaPlaces places{basis};
  // The nodes that are there or can return. One whose address another node has taken cannot.
  const auto lasting = basis.nodes_where([&](const observe::NodeRecord& node) {
    return present.contains(node.id) || !observe::cannot_return(node, basis);
  });
  const auto lasts = places.seating().attendance(lasting);
  const auto objects_now = loses_quorum(basis, question, present);
  const auto objects_with_all = loses_quorum(basis, question, lasting);
  Causes causes;
  std::vector<bool> is_short(groups.size());
  for (std::size_t i = 0; i < groups.size(); ++i) {
    const auto group = groups[i];
    if (!objects_now(group)) continue;
    is_short[i] = objects_with_all(group);
    for (const auto slot : group.voters) {
      const auto& node = places.seating().node(slot);
      if (node && !present.contains(*node))
        (lasts[slot] == 0 ? causes.lost : causes.needed).insert(*node);
    }
  }
  const auto add_shortage = [&](const observe::ZonedRanges& some) {
    const auto group = groups[some.group];
    const bool is_known = !some.zones.is_hidden && some.zones.subzones.empty();
    const auto room = places.allocator().room_for_voters(
        group, is_known ? *some.zones.config : observe::kUnconstrained);
    const auto shortage = shortage_of(group, lasts, room.nodes, question, basis);
    if (causes.shortage && *causes.shortage <= shortage) return;
    causes.shortage = shortage;
    const auto lacking = observe::kVotersLeast - observe::voters_up(group, lasts) - room.nodes;
    causes.to_add = {std::max<std::int64_t>(1, lacking), room.locality};
  };
  places.rules().visit([&](std::size_t group) { return is_short[group]; }, add_shortage);
  return causes;
}

std::string advice_on(Shortage shortage, const Causes& causes, const ImpactBasis& basis,
                      const std::vector<NodeId>& asked) {
  const auto only = [](const std::string& why, const Problem& problem) {
    return "Waiting will not help: " + why + ". " + judge::step_text(problem);
  };
  if (shortage == Shortage::quorum_gone || shortage == Shortage::no_free_node ||
      shortage == Shortage::voter_lost) {
    // The replicas of a missing store count as lost, although a restart may bring them back.
    if (std::ranges::any_of(basis.nodes, &observe::NodeRecord::lacks_a_store))
      return with_step("Ask again when the missing replicas are back", basis, asked);
  }
  switch (shortage) {
    case Shortage::quorum_gone:
      return only("most replicas of some ranges are on stores that no node runs on",
                  {ProblemCode::quorum_gone, {causes.lost.begin(), causes.lost.end()}});
    case Shortage::no_free_node:
      return only("these ranges need more replicas, and no node that is up can take one",
                  {ProblemCode::no_free_node, {}, report::more_nodes({causes.to_add})});
    case Shortage::too_few_asked:
      return only("these ranges need more replicas on other nodes", {ProblemCode::few_replicas});
    case Shortage::too_many_stop: return kOneByOne;
    case Shortage::single_voter:
      return "Some of these ranges have only one replica. Raise their num_replicas to 3, or ask "
             "again in a minute if it is already 3 or more";
    case Shortage::voter_lost:
      return with_step("Ask again when these ranges have been re-replicated to other nodes", basis,
                       asked);
    case Shortage::being_copied: break;
  }
  return "Ask again in a minute: some of these ranges are being re-replicated";
}

std::vector<NodeId> those_in(std::vector<NodeId> nodes, const std::set<NodeId>& wanted) {
  std::erase_if(nodes, [&](NodeId id) { return !wanted.contains(id); });
  return nodes;
}

/// Returns the event after which these nodes no longer count as gone.
std::string end_of_absence(ReasonCode code, const std::vector<NodeId>& nodes) {
  const auto have = nodes_with_verb(nodes, "has", "have");
  if (code == ReasonCode::next_in_scenario) return "the scenario has ended";
  if (code == ReasonCode::reserved) return "the reservation of " + node_names(nodes) + " has ended";
  if (code == ReasonCode::decommissioning) return have + " no replicas left";
  if (code == ReasonCode::draining) return have + " been restarted";
  return nodes_with_verb(nodes, "is", "are") + " up again";
}

/// Adds the first of the problems' steps that does not only repeat what the advice waits for.
std::string with_first_step(std::string advice, const std::vector<Problem>& problems) {
  const auto first = std::ranges::find_if(problems, [&](const Problem& one) {
    return advice.empty() || !kind_of(one.code).is(ProblemKind::passes);
  });
  if (first != problems.end()) add_item(advice, ". ", judge::step_text(*first));
  return advice;
}

}  // namespace

void advise(Advice& answer, Remedy remedy) {
  answer.wait_for = std::move(remedy.advice);
  answer.waiting_is_useless = remedy.waiting_is_useless;
}

Remedy remedy_for(const ImpactBasis& basis, const ImpactQuestion& question,
                  const NodesByEvidence& nodes) {
  const auto causes = find_causes(basis, question, nodes.possible);
  if (causes.shortage) {
    return {advice_on(*causes.shortage, causes, basis, question.nodes),
            *causes.shortage <= Shortage::too_few_asked};
  }
  const auto wait = when_back(nodes, causes.needed, "Ask again when all nodes are back");
  return {with_step(wait, basis, question.nodes, causes.needed)};
}

std::optional<Remedy> remedy_for_batch(const ImpactBasis& basis, const ImpactQuestion& question) {
  const auto& nodes = question.nodes;
  if (nodes.size() == 1) return std::nullopt;
  const auto members = basis.nodes_where(&observe::NodeRecord::is_member);
  const auto risk = ReplicaMoves{basis, question}.risk_of(nodes, members);
  if (!risk || !risk->is_lasting) return std::nullopt;
  return Remedy{std::format("{}. To stop together, they need {} replicas of every range, or must "
                            "share one of three or more zones or regions",
                            kOneByOne, needed_to_survive(std::ssize(nodes))),
                true};
}

std::string when_back(const NodesByEvidence& nodes, const std::set<NodeId>& needed,
                      const char* otherwise) {
  std::vector<std::string> events;
  for (const auto& [code, all] : nodes.gone) {
    if (const auto some = those_in(all, needed); !some.empty())
      events.push_back(end_of_absence(code, some));
  }
  return events.empty() ? otherwise : "Ask again when " + listed(events);
}

std::string advice_on_records(const ImpactBasis& basis, const std::vector<NodeId>& nodes,
                              observe::Observation observe::NodeRecord::*observation) {
  std::string advice;
  std::map<ProblemCode, std::vector<NodeId>> problems;
  for (const auto& node : basis.nodes) {
    if (!std::ranges::binary_search(nodes, node.id)) continue;
    for (const auto& fact : (node.*observation).facts) {
      if (!kind_of(fact.code).advice.empty()) advice = advice_of(fact);
      if (const auto code = problem_of(fact)) problems[*code].push_back(node.id);
    }
  }
  std::vector<Problem> all;
  all.reserve(problems.size());
  for (const auto& [code, those] : problems) all.push_back({code, those});
  return with_first_step(std::move(advice), in_order(std::move(all)));
}

std::string with_step(std::string advice, const ImpactBasis& basis,
                      const std::vector<NodeId>& asked, const std::set<NodeId>& needed) {
  auto problems = problems_with_proofs(basis);
  const auto restarts = std::erase_if(problems, [&](const Problem& one) {
    return one.proof && !those_in(one.proof->nodes(), {asked.begin(), asked.end()}).empty();
  });
  std::erase_if(problems, [&](const Problem& one) {
    return !needed.empty() && those_in(one.nodes, needed).empty();
  });
  const auto steps = std::ranges::count_if(
      problems, [](const Problem& one) { return !kind_of(one.code).is(ProblemKind::passes); });
  const bool has_more = steps > 1 || restarts > 0;
  return with_first_step(std::move(advice), problems) +
         (has_more ? ". `faultline status` has the other steps" : "");
}

}  // namespace faultline::questions
