#include "exporter/observe/evidence/raft_backlog.hpp"

#include <algorithm>
#include <utility>

#include "exporter/observe/nodes/store_gauges.hpp"

namespace faultline::observe {
namespace {

/// A node may report any number, and sums over all nodes must not overflow.
std::int64_t bounded(const std::optional<std::int64_t>& gauge) {
  constexpr std::int64_t kGaugeMax = 1'000'000'000'000;
  return std::min(gauge.value_or(0), kGaugeMax);
}

/// Returns a follower's progress after new gauges. `before` is null at the first reading, which is
/// compared with the node's start, because the counters begin at 0 with each process.
FollowerProgress next_progress(const FollowerProgress* before, const StoreGauges& gauges,
                               ObserverTime started_at) {
  const auto at = gauges.counted_after;
  if (before != nullptr && at < before->counted_after + gauges.apart_least()) return *before;
  const auto& vars = *gauges.values;
  FollowerProgress follower{.counted_after = at,
                            .applied = bounded(vars.commands_applied),
                            .bytes = vars.snapshot_bytes.value_or(0),
                            .recovery_bytes = vars.recovery_bytes.value_or(0)};
  const bool is_first =
      before == nullptr || follower.applied < before->applied || follower.bytes < before->bytes;
  const auto last = is_first ? FollowerProgress{.counted_after = started_at} : *before;
  const std::chrono::duration<double> period =
      std::max(at - last.counted_after, gauges.apart_least());
  follower.applied_per_second =
      static_cast<double>(follower.applied - last.applied) / period.count();
  const bool has_recovered = follower.recovery_bytes > last.recovery_bytes;
  follower.recovers = has_recovered && !is_first;
  if (has_recovered || !vars.recovery_bytes) return follower;
  if (follower.bytes > last.bytes) {
    follower.moved_at = at;
  } else if (last.moved_at > at - timings::kGaugesCountedEvery) {
    follower.moved_at = last.moved_at;  // No bytes arrive while a snapshot is applied.
  }
  return follower;
}

void add_leader(RaftBacklog& backlog, NodeId id, const sources::NodeVars& vars) {
  const auto stores = std::max<std::int64_t>(std::ssize(vars.stores), 1);
  backlog.stores += stores;
  backlog.leases += bounded(vars.leaseholders);
  backlog.entries += bounded(vars.entries_behind);
  backlog.snapshots += bounded(std::max(vars.followers_in_snapshot, vars.snapshots_queued));
  backlog.probed += bounded(vars.followers_probed);
  backlog.paused += bounded(vars.followers_paused);
  if (vars.bytes_held_back >= kStreamBytes * stores) backlog.holding.push_back(id);
  backlog.underreplicated += bounded(vars.ranges_underreplicated);
  backlog.has_flow_states = backlog.has_flow_states && vars.followers_in_snapshot;
}

/// Returns how many replicas are moving to the node. The descriptors cannot tell, as they may be
/// old. Nor can uninitialized replicas, as a voter that missed a split is uninitialized too.
std::int64_t add_follower(RaftBacklog& backlog, NodeId id, const sources::NodeVars& vars,
                          const FollowerProgress& follower) {
  if (vars.stores_overloaded > 0) backlog.overloaded.push_back(id);
  if (vars.snapshots_waiting > 0) backlog.waiting.push_back(id);
  const auto arriving = bounded(vars.snapshots_arriving) + bounded(vars.snapshots_waiting);
  if (follower.moved_at) return arriving;
  if (arriving > 0 || follower.recovers) backlog.receivers.push_back(id);
  return 0;
}

}  // namespace

RaftBacklog measure_backlog(const Nodes& nodes, const std::set<NodeId>& present,
                            ProgressByFollower& progress, const Readings& readings,
                            ObserverTime now) {
  const auto before = std::exchange(progress, {});
  const auto offset = clock_offset(readings).value_or(ClusterOffset{});
  RaftBacklog backlog;
  std::int64_t moves = 0;
  for (const auto& node : nodes.views) {
    const auto id = node.id;
    if (!present.contains(id)) continue;
    const auto gauges = gauges_of(id, readings, now);
    if (!gauges) {
      backlog.unread.push_back(id);
      continue;
    }
    // A node that lacks a gauge counts as unread. Its other gauges can still show a backlog.
    const auto& vars = *gauges->values;
    const auto missing = missing_gauges(vars, sql::parse_build_tag(node.version));
    if (!missing.empty()) backlog.unread.push_back(id);
    backlog.missing.insert_range(missing);
    backlog.counted_after = std::min(backlog.counted_after, gauges->counted_after);
    backlog.uses_status = backlog.uses_status || gauges->is_from_status;
    progress[id] = next_progress(before.contains(id) ? &before.at(id) : nullptr, *gauges,
                                 offset.to_observer(node.started_at).value_or(ObserverTime{}));
    add_leader(backlog, id, vars);
    moves += add_follower(backlog, id, vars, progress[id]);
  }
  // Only the flow-state gauges count learners, either as waiting for a snapshot or as probed.
  if (!backlog.has_flow_states) return backlog;
  for (auto* followers : {&backlog.snapshots, &backlog.probed}) {
    const auto learners = std::min(*followers, moves);
    *followers -= learners;
    moves -= learners;
  }
  return backlog;
}

}  // namespace faultline::observe
