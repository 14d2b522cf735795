#include "exporter/observe/evidence/raft_backlog.hpp"

#include <algorithm>
#include <chrono>
#include <iterator>

#include "common/cluster/timings.hpp"
#include "exporter/observe/nodes/store_gauges.hpp"

namespace faultline::observe {

namespace {

/// A node may report any number, and sums over all nodes must not overflow.
std::int64_t bounded(const std::optional<std::int64_t>& gauge) {
  constexpr std::int64_t kGaugeMax = 1'000'000'000'000;
  return std::min(gauge.value_or(0), kGaugeMax);
}

/// Returns a follower's progress after new gauges. `before` is null at the first reading.
FollowerProgress next_progress(const FollowerProgress* before, const StoreGauges& gauges) {
  const auto at = gauges.counted_after;
  if (before != nullptr && at < before->counted_after + gauges.apart_least()) return *before;
  const auto& vars = *gauges.values;
  FollowerProgress follower{at, true, vars.commands_applied.value_or(0),
                            vars.snapshot_bytes.value_or(0), vars.recovery_bytes.value_or(0)};
  // The counters begin at 0 with each process.
  if (before == nullptr || follower.applied < before->applied || follower.bytes < before->bytes) {
    if (follower.bytes > 0 && vars.recovery_bytes == 0) follower.moved_at = at;
    return follower;
  }
  follower.is_first = false;
  follower.applied_per_second = static_cast<double>(bounded(follower.applied - before->applied)) /
                                std::chrono::duration<double>(at - before->counted_after).count();
  follower.recovers = follower.recovery_bytes > before->recovery_bytes;
  if (follower.recovers || !vars.recovery_bytes) return follower;
  if (follower.bytes > before->bytes) {
    follower.moved_at = at;
  } else if (before->moved_at > at - timings::kGaugesCountedEvery) {
    follower.moved_at = before->moved_at;  // No bytes arrive while a snapshot is applied.
  }
  return follower;
}

void add_leader(RaftBacklog& backlog, NodeId id, const StoreGauges& gauges) {
  const auto& vars = *gauges.values;
  const auto stores = std::max<std::int64_t>(std::ssize(vars.stores), 1);
  const FollowerGauges own{bounded(vars.entries_behind),
                           bounded(std::max(vars.followers_in_snapshot, vars.snapshots_queued)),
                           bounded(vars.followers_probed), bounded(vars.followers_paused)};
  if (vars.entries_behind || vars.followers_in_snapshot || vars.snapshots_queued) {
    backlog.leaders.push_back({id, stores, bounded(vars.leaseholders), own});
  }
  backlog.sum.entries += own.entries;
  backlog.sum.snapshots += own.snapshots;
  backlog.sum.probed += own.probed;
  backlog.sum.paused += own.paused;
  if (vars.bytes_held_back > 0)
    backlog.queues.push_back({id, stores, bounded(vars.bytes_held_back), gauges.reported_at()});
  backlog.underreplicated += bounded(vars.ranges_underreplicated);
  backlog.has_flow_states = backlog.has_flow_states && vars.followers_in_snapshot;
}

/// Returns how many replicas are moving to the node. The descriptors cannot tell, as they may be
/// old. Nor can uninitialized replicas, as a voter that missed a split is uninitialized too.
std::int64_t add_follower(RaftBacklog& backlog, NodeId id, const sources::NodeVars& vars,
                          const FollowerProgress& follower) {
  if (vars.stores_overloaded > 0) backlog.overloaded.insert(id);
  if (vars.snapshots_waiting > 0) backlog.queueing.insert(id);
  if (follower.is_first && follower.applied > 0) backlog.lacks_rates = true;
  const auto arriving = bounded(vars.snapshots_arriving) + bounded(vars.snapshots_waiting);
  if (follower.moved_at) return arriving;
  if (arriving == 0 && !follower.recovers) return 0;
  backlog.receivers.insert(id);
  if (follower.is_first && follower.bytes > follower.recovery_bytes) backlog.may_be_moves = true;
  return 0;
}

}  // namespace

ProgressByFollower update_follower_progress(const ProgressByFollower& before,
                                            const std::set<NodeId>& present,
                                            const Readings& readings, ObserverTime now) {
  ProgressByFollower progress;
  for (const auto id : present) {
    const auto gauges = gauges_of(id, readings, now);
    if (gauges)
      progress[id] = next_progress(before.contains(id) ? &before.at(id) : nullptr, *gauges);
  }
  return progress;
}

RaftBacklog measure_backlog(const std::vector<NodeView>& nodes, const std::set<NodeId>& present,
                            const ProgressByFollower& progress, const Readings& readings,
                            ObserverTime now) {
  RaftBacklog backlog;
  std::int64_t moves = 0;
  for (const auto& node : nodes) {
    const auto id = node.id;
    if (!present.contains(id)) continue;
    const auto gauges = gauges_of(id, readings, now);
    if (!gauges) {
      backlog.unread.push_back(id);
      backlog.has_every_node = false;
      continue;
    }
    // A node that lacks a gauge counts as unread. Its other gauges can still show a backlog.
    const auto& vars = *gauges->values;
    const auto missing = missing_gauges(vars, sql::parse_build_tag(node.version));
    if (!missing.empty()) backlog.unread.push_back(id);
    backlog.missing.insert(missing.begin(), missing.end());
    backlog.counted_after = std::min(backlog.counted_after, gauges->counted_after);
    backlog.reported_at = std::min(backlog.reported_at, gauges->reported_at());
    backlog.uses_status = backlog.uses_status || gauges->is_from_status;
    add_leader(backlog, id, *gauges);
    moves += add_follower(backlog, id, vars, progress.at(id));
  }
  // Only the flow-state gauges count learners, either as waiting for a snapshot or as probed.
  if (!backlog.has_flow_states) return backlog;
  for (auto* followers : {&backlog.sum.snapshots, &backlog.sum.probed}) {
    const auto learners = std::min(*followers, moves);
    *followers -= learners;
    moves -= learners;
  }
  return backlog;
}

}  // namespace faultline::observe
