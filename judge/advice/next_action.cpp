#include "judge/advice/next_action.hpp"

#include <algorithm>
#include <chrono>
#include <iterator>
#include <string>
#include <utility>
#include <vector>

#include "common/base/text.hpp"
#include "common/cluster/explanations.hpp"
#include "common/cluster/membership.hpp"
#include "common/cluster/timings.hpp"
#include "common/report/sentences.hpp"
#include "judge/advice/steps.hpp"
#include "judge/nodes/maintenance.hpp"
#include "judge/words.hpp"

namespace faultline::judge {

namespace {

/// When a count that is this much newer shows no new replica, waiting alone is no longer advised.
constexpr std::chrono::minutes kCopyingStallsAfter{2};

bool is_in_outage(const ClusterSnapshot& snapshot) {
  return snapshot.verdict.state == VerdictState::unavailable;
}

/// Returns whether tables are silent only because the nodes of their quorum have just returned.
bool is_outage_ending(const ClusterSnapshot& snapshot) {
  const auto& checks = snapshot.table_checks;
  return checks && checks->tables_silent > 0 && checks->disagreement.empty() &&
         snapshot.healing.catch_up.is_awaited();
}

/// Returns whether the fault can take its node out of a quorum.
bool can_hinder(const FaultView& fault) {
  return is_open(fault.state) &&
         explains(fault, FaultRole::target, Symptom::not_live, fault.created_at) != Fit::no;
}

/// Returns the problem of the open faults, if there are any. Not every fault is on a node.
std::optional<Problem> problem_of_faults(const ClusterSnapshot& snapshot) {
  std::optional<Problem> problem;
  for (const auto& fault : snapshot.faults) {
    if (!is_open(fault.state)) continue;
    if (!problem) problem = {ProblemCode::fault_open};
    const bool is_outage =
        is_in_outage(snapshot) || snapshot.verdict.state == VerdictState::unreachable;
    if (fault.overdue || (is_outage && can_hinder(fault)))
      problem->code = ProblemCode::fault_must_end;
    if (fault.node_id && std::ranges::count(problem->nodes, *fault.node_id) == 0)
      problem->nodes.push_back(*fault.node_id);
  }
  if (problem) std::ranges::sort(problem->nodes);
  return problem;
}

/// Returns what is wrong with a cluster that is degraded although no node has a problem.
Problem problem_of_ranges(const ClusterSnapshot& snapshot) {
  const bool has_no_margin =
      snapshot.verdict.can_lose_nodes == 0 && snapshot.cluster.nodes_expected > 1;
  if (has_no_margin && snapshot.cluster.nodes_expected == 2)
    return {ProblemCode::no_free_node, {}, "a node"};
  // Unless its replication is off, a single node waits for replicas that nothing can take.
  if (snapshot.cluster.nodes_expected == 1 && snapshot.ranges_underreplicated > 0)
    return {ProblemCode::no_free_node, {}, "two nodes"};
  const bool are_all_up = snapshot.cluster.nodes_up == snapshot.cluster.nodes_expected;
  if (are_all_up && snapshot.ranges_underreplicated > 0)
    return {ProblemCode::copying, {}, "", *snapshot.ranges_underreplicated};
  if (are_all_up && has_no_margin && snapshot.cluster.contents.replicas_min.value_or(3) < 3) {
    // The nodes of a new cluster have not yet counted the replicas that its ranges want.
    const bool is_new = std::ranges::any_of(snapshot.nodes, [&](const NodeView& node) {
      return as_wall(node.started_at) > snapshot.at - (2 * timings::kGaugesCountedEvery);
    });
    return {is_new ? ProblemCode::not_read : ProblemCode::few_replicas};
  }
  if (snapshot.ledger && snapshot.ledger->lost > 0) return {ProblemCode::writes_lost};
  return {ProblemCode::degraded, {}, sentence(snapshot.verdict.sentence)};
}

/// Returns the problems of the nodes together with those of the whole cluster.
std::vector<Problem> all_problems(const ClusterSnapshot& snapshot) {
  const auto& verdict = snapshot.verdict;
  const auto faults = problem_of_faults(snapshot);
  auto problems = snapshot.problems.value_or(std::vector<Problem>{});
  if (faults) problems.push_back(*faults);
  if (verdict.state == VerdictState::unreachable) {
    const auto is_unexplained = [&](const NodeView& node) {
      const auto names_it = [&](const Problem& one) {
        return kind_of(one.code).is(ProblemKind::absence) &&
               std::ranges::count(one.nodes, node.id) > 0;
      };
      return is_member(node) && !node.status.ours && std::ranges::none_of(problems, names_it);
    };
    if (snapshot.nodes.empty() || problems.empty() ||
        std::ranges::any_of(snapshot.nodes, is_unexplained))
      problems.push_back({ProblemCode::nothing_answers});
    return problems;
  }
  const auto explains_outage = [](const Problem& one) {
    return kind_of(one.code).is(ProblemKind::outage);
  };
  const auto is_aside = [](const Problem& one) { return kind_of(one.code).is(ProblemKind::aside); };
  if (std::ranges::any_of(snapshot.cluster.missing_stores, [](auto one) { return !one.node; }))
    problems.push_back({ProblemCode::store_unclaimed});
  const bool lacks_quorum = is_in_outage(snapshot) && !is_outage_ending(snapshot);
  if (lacks_quorum && (verdict.cannot_serve || std::ranges::none_of(problems, explains_outage)))
    problems.push_back({ProblemCode::ranges_do_not_serve, {}, sentence(verdict.sentence)});
  if (const auto& catch_up = snapshot.healing.catch_up; catch_up.is_awaited() && !lacks_quorum)
    problems.push_back({ProblemCode::catching_up, catch_up.nodes});
  if (verdict.state == VerdictState::degraded && std::ranges::all_of(problems, is_aside))
    problems.push_back(problem_of_ranges(snapshot));
  for (const auto& one : snapshot.reservations) {
    if (const auto nodes = unsafe_to_stop(one, snapshot); !nodes.empty())
      problems.push_back({ProblemCode::reservation_unsafe, nodes, sentence(one.unsafe)});
  }
  return problems;
}

/// Says whether the problems include a failure, and since when.
void add_cause(NextAction& action, const std::vector<Problem>& problems,
               const ClusterSnapshot& snapshot, const std::set<NodeId>& routine) {
  const auto began = [&](std::optional<WallTime> at) {
    action.unplanned = true;
    if (at) action.since = std::min(action.since.value_or(*at), *at);
  };
  const bool has_fault = std::ranges::any_of(snapshot.faults, can_hinder);
  for (const auto& problem : problems) {
    const auto& kind = kind_of(problem.code);
    if (!kind.is(ProblemKind::failure) || problem.may_be_fault) continue;
    if (problem.nodes.empty() && !has_fault) began(snapshot.verdict.since);
    for (const auto& node : snapshot.nodes) {
      if (std::ranges::count(problem.nodes, node.id) == 0) continue;
      if (kind.is(ProblemKind::absence) && routine.contains(node.id) && !is_in_outage(snapshot))
        continue;
      began(node.status.gone ? node.status.gone_since : snapshot.verdict.since);
    }
  }
}

/// Names the nodes that must keep running in an outage: those that do, and that may need no
/// restart.
void add_survivors(NextAction& action, const std::vector<Problem>& problems,
                   const ClusterSnapshot& snapshot) {
  auto survivors =
      ids_where(snapshot.nodes, [](auto& node) { return is_member(node) && !node.status.gone; });
  for (const auto& one : problems) {
    if (!one.proof && one.code != ProblemCode::store_needed) continue;
    for (const auto id : one.proof ? one.proof->nodes() : one.nodes) std::erase(survivors, id);
  }
  if (survivors.empty()) return;
  action.leave_alone = {"Leave " + named_nodes(survivors, {}).name + " running",
                        "Restarting healthy nodes will not help, and can make more data "
                        "unavailable. Do not decommission any node."};
  action.survivors = survivors;
}

Remark risk_in(const NextAction& action, const ClusterSnapshot& snapshot) {
  const auto& judgement = snapshot.judgement;
  const auto lost = judgement.ranges_without_quorum;
  if (snapshot.verdict.cannot_serve) return {"Some ranges cannot serve requests"};
  if (!lost) return {"It is not known whether every range has quorum"};
  if (*lost > 0) {
    const auto& outage = snapshot.outage;
    auto text = table_words(outage.tables, outage.tables_unavailable);
    if (!text.empty())
      text += outage.tables_unavailable == 1 ? " is unavailable. " : " are unavailable. ";
    if (!outage.system.empty()) text += "This stops " + listed(outage.system) + ".";
    return {capital(no_quorum_words(*lost, judgement.at_least)), std::string{trimmed(text)}};
  }
  const auto lacking = snapshot.ranges_underreplicated.value_or(0);
  if (lacking == 0 && action.code == ActionCode::mend_network) {
    return {"Clients of these nodes may get errors",
            "Some ranges may lose quorum if another node fails."};
  }
  if (lacking == 0) return {};
  Remark risk{lacking_words(lacking)};
  if (snapshot.verdict.can_lose_nodes == 0)
    risk.text = "No redundancy is left. If one more node fails, data can become unavailable.";
  return risk;
}

/// Says what the cluster does by itself.
void add_outlook(NextAction& action, const Judgement& judgement) {
  const auto stage = judgement.rebuild.value_or(Rebuild{}).stage;
  // Re-replication would read as the way out, although it brings no quorum back.
  const auto next = std::ranges::find_if(
      judgement.next, [](const StoryLine& line) { return line.code != LineCode::copying; });
  const bool has_next = next != judgement.next.end();
  const bool ends_by_itself =
      action.code == ActionCode::wait || (has_next && action.code == ActionCode::heal_fault);
  if (!ends_by_itself && judgement.ranges_without_quorum > 0) {
    if (action.code != ActionCode::look_closer)
      action.outlook = {"The outage continues", "Ranges without quorum cannot be re-replicated."};
  } else if (!ends_by_itself && (stage == RebuildStage::nowhere || stage == RebuildStage::partly)) {
    action.outlook = {"The ranges stay under-replicated"};
  } else if (has_next) {
    action.outlook = {next->sentence};
    action.outlook_at = next->at;
  } else if (action.code == ActionCode::mend_network) {
    action.outlook = {"The nodes keep trying to connect", "No replica moves while they are live."};
  }
}

}  // namespace

std::optional<NextAction> NextActions::next(const ClusterSnapshot& snapshot,
                                            const std::set<NodeId>& routine) {
  auto problems = all_problems(snapshot);
  if (has_copying_stalled(problems, snapshot)) problems.push_back({ProblemCode::copying_stalled});
  if (problems.empty()) return std::nullopt;
  problems = in_order(std::move(problems));
  const auto first = step_for(problems.front());
  NextAction action{first.code, first.step, first.nodes};
  std::ranges::transform(problems, std::back_inserter(action.steps.emplace()), step_for);
  add_cause(action, problems, snapshot, routine);
  const bool is_drain = problems.front().code == ProblemCode::accepts_no_clients;
  if (is_in_outage(snapshot) && !is_drain) add_survivors(action, problems, snapshot);
  action.risk = risk_in(action, snapshot);
  add_outlook(action, snapshot.judgement);
  return action;
}

bool NextActions::has_copying_stalled(const std::vector<Problem>& problems,
                                      const ClusterSnapshot& snapshot) {
  std::int64_t awaited = 0;
  auto counted_at = snapshot.at;
  for (const auto& problem : problems) {
    awaited += problem.replicas;
    if (problem.replicas > 0)
      counted_at = std::min(counted_at, problem.seen_at.value_or(counted_at));
  }
  if (awaited != replicas_awaited_ || snapshot.at < copied_at_) copied_at_ = snapshot.at;
  replicas_awaited_ = awaited;
  const auto& replacement = snapshot.healing.replacement;
  return (replacement && replacement->not_taken > 0) ||
         (awaited > 0 && counted_at - copied_at_ >= kCopyingStallsAfter);
}

}  // namespace faultline::judge
