#include "judge/headline/situation.hpp"

#include <algorithm>
#include <ranges>

#include "common/cluster/membership.hpp"
#include "common/cluster/node_status.hpp"
#include "common/cluster/problem_kinds.hpp"
#include "common/cluster/timings.hpp"
#include "judge/clients/clients.hpp"
#include "judge/words.hpp"

namespace faultline::judge {
namespace {

std::map<NodeId, NodeCode> missing_nodes(const ClusterSnapshot& snapshot) {
  std::map<NodeId, NodeCode> missing;
  std::map<NodeId, NodeCode> suspect;
  for (const auto& node : snapshot.nodes | std::views::filter(is_member)) {
    const auto code = node.status.code;
    if (node.status.gone || code == NodeCode::silent || code == NodeCode::cut_off)
      (code == NodeCode::suspect ? suspect : missing)[node.id] = code;
  }
  // Name suspect nodes only if none is missing: the loss of one node makes others suspect.
  return missing.empty() ? suspect : missing;
}

/// Returns whether clients may wait for a lease of a missing node. That lasts while its liveness
/// record may be valid, and then for as long as they are seen to. If that node was the witness, the
/// records are unknown until another gateway node has been read.
bool may_leases_move(const Situation& situation, const ClusterSnapshot& snapshot) {
  const auto& checks = snapshot.table_checks;
  const bool clients_wait = situation.clients_fail || (checks && checks->tables_paused > 0);
  return std::ranges::any_of(snapshot.nodes, [&](const NodeView& node) {
    if (!situation.missing.contains(node.id) || node.status.code == NodeCode::starting)
      return false;
    const auto since =
        snapshot.at - node.status.gone_since.value_or(node.process.since.value_or(WallTime{}));
    const bool may_wait = clients_wait || snapshot.verdict.checking == Checking::liveness;
    return is_live(node) ||
           (node.liveness.state == Liveness::unknown && since < timings::kRecordExpiredAfter) ||
           (may_wait && since < 2 * timings::kRecordExpiredAfter);
  });
}

/// Returns the problem that has a headline of its own, because it keeps Faultline from seeing the
/// cluster, or the nodes from serving although they have lost no quorum.
const Problem* problem_with_headline(const ClusterSnapshot& snapshot, const Sample& sample) {
  if (!snapshot.problems || sample.without_quorum) return nullptr;
  const auto found = std::ranges::find_if(*snapshot.problems, [&](const Problem& one) {
    const auto& kind = kind_of(one.code);
    return !kind.headline.empty() &&
           (&one == &snapshot.problems->front() || kind.is(ProblemKind::absence));
  });
  return found == snapshot.problems->end() ? nullptr : &*found;
}

bool only_one_side_writes(const Sample& sample) {
  const auto& partition = sample.partition;
  return partition && partition->sides.size() == 2 && sample.without_quorum == 0 &&
         partition->sides.front().state == SideState::serves &&
         partition->sides.back().state == SideState::refuses;
}

/// Returns the first situation that applies.
SituationCode code_of(const Situation& facts, const ClusterSnapshot& snapshot,
                      const Sample& sample) {
  using enum SituationCode;
  constexpr std::chrono::minutes kStaleReadIsNewsFor{15};
  const auto& verdict = snapshot.verdict;
  if (verdict.state == VerdictState::unreachable) return unreachable;
  if (sample.without_quorum > 0) return quorum_lost;
  if (sample.tables_silent() > 0) return tables_silent;
  if (facts.problem != nullptr) return not_serving;
  if (sample.quorum == Quorum::suspected)
    return verdict.cannot_serve ? cannot_serve : quorum_suspected;
  if (sample.ledger && sample.ledger->stale_at >= snapshot.at - kStaleReadIsNewsFor)
    return stale_reads;
  if (sample.own_tables_lost && sample.without_quorum) return own_tables_lost;
  if (only_one_side_writes(sample)) return one_side_writes;
  if (may_leases_move(facts, snapshot)) return leases_move;
  if (!verdict.stuck_nodes.empty() || verdict.ranges_may_stall > 0) return writes_stall;
  if (facts.clients_fail) return clients_fail;
  if (!sample.without_quorum) return checking;
  if (!facts.missing.empty()) return node_down;
  if (sample.catch_up.is_awaited()) return catching_up;
  // Most faults show within a moment, and then have a situation of their own.
  const bool has_done_harm = sample.underreplicated > 0 || sample.cuts;
  if (!has_done_harm &&
      !open_faults(snapshot, sample.available ? kGoodNewsAfter : milliseconds{0}).empty())
    return fault_open;
  if (!sample.available) return degraded;
  if (running_scenario(snapshot) != nullptr) return scenario_runs;
  if (!leaving_nodes(snapshot).empty()) return node_leaving;
  return verdict.can_lose_nodes ? all_well : margin_unknown;
}

/// Returns the situation of a re-replication, while nodes stay down and nothing worse is to be
/// said. A node stops being a member with its last replica, but it stays the story.
std::optional<SituationCode> code_of_rebuild(SituationCode code, const ClusterSnapshot& snapshot,
                                             const Sample& sample) {
  using enum SituationCode;
  const auto is_well = [](const NodeView& node) {
    return !is_member(node) || (!node.status.ours && node.status.code <= NodeCode::back);
  };
  if (!sample.rebuild || !sample.rebuild->rebuild.stays_down ||
      !snapshot.cluster.missing_stores.empty() ||
      snapshot.judgement.tables_with_quorum != Availability::available)
    return std::nullopt;
  const auto& [counts, rebuild, dead, began_at, writes, took] = *sample.rebuild;
  const bool is_over =
      code > catching_up && sample.available && std::ranges::all_of(snapshot.nodes, is_well);
  if (rebuild.stage == RebuildStage::rebuilt && sample.underreplicated == 0 &&
      (code == node_down || is_over))
    return rebuilt_without;
  if (code != node_down) return std::nullopt;
  switch (rebuild.stage) {
    case RebuildStage::waiting:
      return counts.rebuilt == 0 || sample.rebuild->begun().empty() ? awaits_death : re_replicating;
    case RebuildStage::copying: return re_replicating;
    case RebuildStage::partly: return partly_rebuilt;
    case RebuildStage::nowhere:
      return dead.size() < rebuild.nodes.size() ? awaits_return : needs_node;
    default: return std::nullopt;
  }
}

}  // namespace

Situation situation_of(const ClusterSnapshot& snapshot, const Sample& sample) {
  const auto& judgement = snapshot.judgement;
  // Some statements of an application always fail.
  const double normal = judgement.clients.source == ClientSource::probe ? 0 : 1 - kBackAt;
  Situation situation{.missing = missing_nodes(snapshot),
                      .clients_fail = judgement.all_clients->failed_share > normal,
                      .problem = problem_with_headline(snapshot, sample)};
  const auto code = code_of(situation, snapshot, sample);
  situation.code = code_of_rebuild(code, snapshot, sample).value_or(code);
  return situation;
}

std::vector<const FaultView*> open_faults(const ClusterSnapshot& snapshot, milliseconds least) {
  std::vector<const FaultView*> open;
  for (const auto& fault : snapshot.faults) {
    if (is_open(fault.state) && std::chrono::abs(snapshot.at - fault.created_at) >= least)
      open.push_back(&fault);
  }
  return open;
}

std::map<NodeId, NodeCode> leaving_nodes(const ClusterSnapshot& snapshot) {
  std::map<NodeId, NodeCode> leaving;
  for (const auto& node : snapshot.nodes) {
    const auto code = node.status.code;
    if (code == NodeCode::draining || code == NodeCode::leaving) leaving[node.id] = code;
  }
  return leaving;
}

const ExperimentView* running_scenario(const ClusterSnapshot& snapshot) {
  const auto run = std::ranges::find_if(snapshot.experiments, [](const ExperimentView& one) {
    return one.started_at && !one.ended_at;
  });
  return run == snapshot.experiments.end() ? nullptr : &*run;
}

}  // namespace faultline::judge
