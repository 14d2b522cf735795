#include "judge/headline/rebuild.hpp"

#include <algorithm>

#include "common/cluster/explanations.hpp"
#include "common/cluster/node_status.hpp"
#include "common/cluster/timings.hpp"

namespace faultline::judge {

namespace {

/// Returns whether a node that is down and not dead yet is expected to be declared dead. It is not
/// if its faults end before that, or if it is reserved for a restart. A node without a fault must
/// have been down for longer than a liveness record holds.
bool will_be_dead(const LostNode& lost, const NodeView& node, const ClusterSnapshot& snapshot) {
  if (!node.status.gone || node.status.code == NodeCode::starting) return false;
  const auto dead_at = lost.dead_at.value_or(
      lost.down_since + snapshot.cluster.time_until_store_dead.value_or(timings::kStoreDeadAfter));
  std::optional<WallTime> back_at;
  for (const auto& fault : snapshot.faults) {
    if (accounts_for(fault, node, snapshot) && ends_as_planned(fault, snapshot))
      back_at = std::max(back_at, std::optional{fault.expires_at});
  }
  if (back_at) return *back_at > dead_at;
  return !reserved_nodes(snapshot).contains(node.id) &&
         snapshot.at - lost.down_since >= timings::kRecordExpiredAfter;
}

/// Returns whether the cluster treats the node as dead. It begins to replace the replicas some
/// seconds before the liveness record says so. A replica that moves earlier still is no such sign.
bool is_given_up(const LostNode& lost, const NodeView& node, WallTime now) {
  const bool has_begun = lost.left < lost.replicas;
  return node.liveness.state == Liveness::dead ||
         (has_begun && lost.dead_at && *lost.dead_at - timings::kCopiesBeforeDeadMax <= now);
}

/// Returns the stage. `awaits_death` says whether the copying waits for a node to be declared dead.
RebuildStage stage_of(const Replacement& counts, bool any_down, bool awaits_death,
                      const ClusterSnapshot& snapshot) {
  if (!any_down) return RebuildStage::returned;
  if (!snapshot.verdict.computed.valid) return RebuildStage::unknown;
  if (counts.to_come() > 0 || !counts.confirmed)
    return awaits_death ? RebuildStage::waiting : RebuildStage::copying;
  if (counts.without_quorum > 0) return RebuildStage::no_quorum;
  if (counts.rebuilt > 0)
    return counts.rebuilt == counts.total ? RebuildStage::rebuilt : RebuildStage::partly;
  // The cluster can also drop replicas without replacing them, if fewer are asked for by now.
  return counts.total > 0 ? RebuildStage::nowhere : RebuildStage::unknown;
}

RebuildSample sample_from(const Replacement& counts, const ClusterSnapshot& snapshot,
                          bool is_partitioned) {
  RebuildSample sample{counts, {}, {}, WallTime::max()};
  Rebuild& rebuild = sample.rebuild;
  std::optional<WallTime> next_dead_at;
  for (const auto& lost : counts.lost) {
    sample.began_at = std::min(sample.began_at, lost.down_since);
    const auto* node = find_node(snapshot.nodes, lost.node_id);
    if (lost.back_at || node == nullptr) continue;
    rebuild.nodes.push_back(lost.node_id);
    const bool is_dead = is_given_up(lost, *node, snapshot.at);
    if (is_dead) sample.dead.insert(lost.node_id);
    rebuild.stays_down = rebuild.stays_down || is_dead || will_be_dead(lost, *node, snapshot);
    if (!lost.dead_at) continue;
    rebuild.dead_at = std::min(rebuild.dead_at.value_or(*lost.dead_at), *lost.dead_at);
    if (!is_dead) next_dead_at = std::min(next_dead_at.value_or(*lost.dead_at), *lost.dead_at);
  }
  const bool awaits_death =
      sample.dead.size() < rebuild.nodes.size() && (sample.dead.empty() || counts.rebuilt == 0);
  rebuild.stage = stage_of(counts, !rebuild.nodes.empty(), awaits_death, snapshot);
  if (rebuild.stage == RebuildStage::waiting) rebuild.dead_at = next_dead_at;
  // Nodes that are cut off still run, and the sides of their partition are the story.
  if (is_partitioned) rebuild.stays_down = false;
  if (rebuild.stage == RebuildStage::returned) {
    for (const auto& lost : counts.lost) rebuild.nodes.push_back(lost.node_id);
  }
  return sample;
}

}  // namespace

std::vector<NodeId> RebuildSample::begun() const {
  std::vector<NodeId> nodes{std::from_range, dead};
  for (const auto& lost : counts.lost) {
    if (!lost.back_at && lost.left < lost.replicas) nodes.push_back(lost.node_id);
  }
  return nodes;
}

std::optional<RebuildSample> Rebuilds::next(const ClusterSnapshot& snapshot, bool is_partitioned) {
  if (!snapshot.healing.replacement) {
    progress_.reset();
    return std::nullopt;
  }
  auto sample = sample_from(*snapshot.healing.replacement, snapshot, is_partitioned);
  follow(sample, snapshot);
  auto& dead_at = sample.rebuild.dead_at;
  if (sample.rebuild.stage != RebuildStage::waiting && progress_->copying_since)
    dead_at = std::min(dead_at, progress_->copying_since);
  if (progress_->copying_since && progress_->done_at > progress_->copying_since)
    sample.took = *progress_->done_at - *progress_->copying_since;
  sample.writes = progress_->writes;
  write_words(sample);
  return sample;
}

/// Notes when the copying begins and ends. The probe's writes count as checked once a read that
/// began after the end has looked for every write since the loss.
void Rebuilds::follow(const RebuildSample& sample, const ClusterSnapshot& snapshot) {
  const bool is_new = !progress_ || progress_->boot != snapshot.boot ||
                      progress_->began_at != sample.began_at ||
                      (progress_->done_at && sample.counts.rebuilt == 0);
  if (is_new) progress_ = Progress{snapshot.boot, sample.began_at, snapshot.ledger};
  Progress& progress = *progress_;
  const auto stage = sample.rebuild.stage;
  const bool has_begun_early = stage == RebuildStage::waiting && sample.counts.rebuilt > 0;
  if (stage == RebuildStage::copying || has_begun_early) {
    if (!progress.copying_since) progress.copying_since = snapshot.at;
    progress.done_at.reset();
    progress.writes.reset();
  }
  if ((stage == RebuildStage::rebuilt || stage == RebuildStage::partly) && !progress.done_at) {
    progress.done_at = snapshot.at;
    progress.ledger_when_done = snapshot.ledger;
  }
  const auto& ledger = snapshot.ledger;
  if (!progress.done_at || !progress.ledger_before || !progress.ledger_when_done || !ledger) return;
  const auto written =
      progress.ledger_when_done->acknowledged - progress.ledger_before->acknowledged;
  const bool is_checked = ledger->checked_from && ledger->checked_from <= sample.began_at &&
                          ledger->checked_until >= progress.done_at;
  const auto lost = ledger->lost - progress.ledger_before->lost;
  if (written > 0 && (is_checked || lost != 0)) progress.writes = report::Writes{written, lost};
}

void mark_dead_nodes(ClusterSnapshot& snapshot, const std::optional<RebuildSample>& rebuild) {
  for (auto& node : snapshot.nodes) {
    auto& code = node.status.code;
    const bool is_dead =
        node.liveness.state == Liveness::dead || (rebuild && rebuild->dead.contains(node.id));
    if (is_dead &&
        (code == NodeCode::down || code == NodeCode::silent || code == NodeCode::suspect))
      code = NodeCode::dead;
  }
}

}  // namespace faultline::judge
