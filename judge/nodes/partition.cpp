#include "judge/nodes/partition.hpp"

#include <algorithm>
#include <chrono>
#include <cmath>
#include <utility>

#include "common/base/text.hpp"
#include "common/cluster/node_status.hpp"
#include "judge/clients/clients.hpp"
#include "judge/words.hpp"

namespace faultline::judge {

namespace {

/// A side's state uses this many periods, because a statement that hangs fails only after 2 s.
constexpr std::size_t kPeriodsOfState = 3;

/// Returns whether a write commits if its range is listed with quorum. The list has the rule's
/// better count, and a client's node may not reach a range if failing links form no sides.
bool quorum_is_certain(const ClusterSnapshot& snapshot) {
  const auto& verdict = snapshot.verdict;
  const auto& judgement = snapshot.judgement;
  return judgement.ranges_without_quorum.has_value() && !judgement.at_least &&
         (!verdict.has_cuts || judgement.partition.has_value()) && verdict.ranges_may_stall <= 0 &&
         verdict.stuck_nodes.empty();
}

}  // namespace

/// Quorum is counted on the majority side. A range with quorum there has none on another side. A
/// range without quorum there may have it on a side that still serves some statements.
std::vector<WriteOutcomes> write_outcomes(const ClusterSnapshot& snapshot) {
  const bool certain = quorum_is_certain(snapshot);
  const WriteOutcomes of_majority{certain ? WriteOutcome::commits : WriteOutcome::unsure,
                                  WriteOutcome::waits};
  const auto& partition = snapshot.judgement.partition;
  if (!partition) return {of_majority};
  const bool majority_commits = certain && std::ranges::any_of(partition->sides, &Side::majority);
  std::vector<WriteOutcomes> all;
  for (const auto& side : partition->sides) {
    const auto own = side.state == SideState::refuses ? WriteOutcome::waits : WriteOutcome::unsure;
    const WriteOutcomes of_minority{majority_commits ? WriteOutcome::waits : own, own};
    all.push_back(side.majority ? of_majority : of_minority);
  }
  return all;
}

Availability availability_by(const std::vector<WriteOutcomes>& sides) {
  const auto commit = std::ranges::count(sides, WriteOutcome::commits, &WriteOutcomes::with_quorum);
  if (commit == 0) return Availability::unknown;
  return commit == std::ssize(sides) ? Availability::available : Availability::one_side;
}

std::optional<Partition> PartitionMeter::next(const ClusterSnapshot& snapshot, const Sample& sample,
                                              const Sides& sides) {
  if (sides != sides_) {
    sides_ = sides;
    since_ = sample.at;
    tracks_.assign(sides.size(), {});
    reads_before_.clear();
  }
  if (sides.empty()) return std::nullopt;
  count_reads(snapshot);
  // A period that began before the cut includes writes that the cut did not affect.
  if (sample.load && sample.load->from >= since_) count_writes(*sample.load);
  if (!snapshot.clients.valid && !snapshot.traffic.valid) {
    for (auto& track : tracks_) track = {track.all, {}, {}, {}};
  }
  Partition partition;
  partition.since = since_;
  for (std::size_t i = 0; i < sides.size(); ++i) {
    const bool has_quorum = i == 0 && sample.seems_to_have_quorum();
    const Side& side = partition.sides.emplace_back(side_at(i, snapshot, has_quorum));
    add_item(partition.sentence, " ", side.sentence);
    if (!side.reads_checked) continue;
    partition.reads_checked = partition.reads_checked.value_or(0) + *side.reads_checked;
    partition.stale_reads = partition.stale_reads.value_or(0) + side.stale_reads.value_or(0);
  }
  if (partition.reads_checked > 0)
    partition.evidence = stale_words(*partition.stale_reads, *partition.reads_checked);
  return partition;
}

void PartitionMeter::count_reads(const ClusterSnapshot& snapshot) {
  for (std::size_t i = 0; i < sides_.size(); ++i) {
    for (const auto& node : snapshot.nodes) {
      if (!node.probe.read_at || !std::ranges::contains(sides_[i], node.id)) continue;
      const Counts now{0, 0, node.probe.reads_checked, node.probe.stale_reads};
      const Counts before =
          std::exchange(reads_before_.try_emplace(node.id, now).first->second, now);
      // The counters begin at 0 with each start of the exporter.
      const auto reads = std::max<std::int64_t>(0, now.reads - before.reads);
      tracks_[i].all.reads += reads;
      tracks_[i].pending.reads += reads;
      tracks_[i].all.stale += std::max<std::int64_t>(0, now.stale - before.stale);
    }
  }
}

void PartitionMeter::count_writes(const LoadRow& row) {
  const double seconds = std::chrono::duration<double>(row.at - row.from).count();
  for (std::size_t i = 0; i < sides_.size(); ++i) {
    Track& track = tracks_[i];
    Load load;
    track.clients = {};
    for (const auto& node : row.nodes) {
      if (!std::ranges::contains(sides_[i], node.node_id)) continue;
      load = {load.rate + node.load.rate, load.errors + node.load.errors,
              std::max(load.p99_ms, node.load.p99_ms)};
      track.clients = {row.source, {}, round_to(load.succeeded(), 1), {}};
    }
    if (load.rate > 0) track.clients.failed_share = round_to(load.errors / load.rate, 3);
    if (load.p99_ms) track.clients.p99_ms = round_to(*load.p99_ms, 1);
    if (row.source != ClientSource::probe) continue;
    track.recent.push_back({load.succeeded() * seconds, load.errors * seconds,
                            std::exchange(track.pending, {}).reads, 0});
    track.all.succeeded += track.recent.back().succeeded;
    track.all.failed += track.recent.back().failed;
    if (track.recent.size() > kPeriodsOfState) track.recent.pop_front();
  }
}

Side PartitionMeter::side_at(std::size_t index, const ClusterSnapshot& snapshot,
                             bool has_quorum) const {
  const Track& track = tracks_[index];
  Side side;
  side.nodes = sides_[index];
  const NamedNodes subject = named_nodes(side.nodes, snapshot.nodes);
  side.name = subject.name;
  side.majority = is_majority(side.nodes, snapshot);
  side.clients = track.clients;
  const auto any = [&](auto Counts::*count) {
    return std::ranges::any_of(track.recent, [&](const Counts& one) { return one.*count * 2 > 1; });
  };
  const bool fails = any(&Counts::failed);
  if (any(&Counts::succeeded)) {
    side.state = fails ? SideState::partly : SideState::serves;
  } else if (fails) {
    side.state = SideState::refuses;
  }
  // Until they time out, the first writes that hang are counted nowhere.
  if (side.state == SideState::serves && track.recent.size() < kPeriodsOfState)
    side.state = SideState::unknown;
  if (snapshot.ledger) {
    side.writes_succeeded = std::llround(track.all.succeeded);
    side.writes_failed = std::llround(track.all.failed);
    side.reads_checked = std::max(track.all.reads, track.all.stale);
    side.stale_reads = track.all.stale;
  }
  const bool is_isolated = std::ranges::any_of(snapshot.nodes, [&](const NodeView& node) {
    return node.status.code == NodeCode::cut_off && std::ranges::contains(side.nodes, node.id);
  });
  side.sentence = side_words(side, subject.is_one, is_isolated, any(&Counts::reads),
                             has_quorum && !is_isolated);
  return side;
}

}  // namespace faultline::judge
