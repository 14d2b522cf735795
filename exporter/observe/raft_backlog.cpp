#include "exporter/observe/raft_backlog.hpp"

#include <algorithm>
#include <cstddef>
#include <iterator>

#include "exporter/observe/store_gauges.hpp"

namespace faultline::observe {

namespace {

// What one store of a calm cluster may show. docs/MAINTENANCE.md states these limits.

/// Its replicate queue and its store rebalancer each move one range at a time.
constexpr std::int64_t kOrdinarySnapshots = 2;
/// After a split or a change of leader, followers are probed for a round trip.
constexpr std::int64_t kOrdinaryStalled = 5;
/// In flight at 25,000 writes a second to two followers that are 200 ms away. A follower needs a
/// snapshot when it is 16 MiB behind in a single range: 16,000 entries of 1 KiB.
constexpr std::int64_t kOrdinaryEntries = 10'000;

/// A node may report any number, and sums over all nodes must not overflow.
std::int64_t bounded(const std::optional<std::int64_t>& gauge) {
  constexpr std::int64_t kGaugeMax = 1'000'000'000'000;
  return std::min(gauge.value_or(0), kGaugeMax);
}

/// The replicas that are being added, by the descriptors.
struct Learners {
  std::int64_t count = 0;
  std::set<NodeId> nodes;
};

Learners find_learners(const Readings& readings, const StoreOwners& owners) {
  Learners learners;
  if (!readings.placement || !readings.placement->part) return learners;
  const auto& groups = readings.placement->part->groups;
  for (std::size_t i = 0; i < groups.size(); ++i) {
    const auto group = groups[i];
    if (!group.moving) continue;
    learners.count += group.ranges;
    for (const auto slot : group.others) {
      if (const auto node = node_of(groups.stores()[slot].id, owners)) learners.nodes.insert(*node);
    }
  }
  return learners;
}

/// Adds the followers of one leader that need no snapshot, or not yet.
void add_followers(RaftBacklog& backlog, NodeId leader, const sources::NodeVars& vars,
                   bool any_down) {
  const auto stores = std::max<std::int64_t>(std::ssize(vars.stores), 1);
  const auto led = bounded(vars.leaseholders);
  const bool is_far_behind = vars.entries_behind > (kOrdinaryEntries * stores) + (2 * led);
  const auto stalled =
      bounded(vars.followers_paused) + (any_down ? 0 : bounded(vars.followers_probed));
  backlog.stalled += stalled;
  if (stalled > (kOrdinaryStalled * stores) + (led / 100)) backlog.reported_by.insert(leader);
  if (any_down) {
    backlog.is_masked = backlog.is_masked || is_far_behind;
  } else if (vars.entries_behind) {
    backlog.entries = backlog.entries.value_or(0) + bounded(vars.entries_behind);
    if (is_far_behind) backlog.reported_by.insert(leader);
  }
}

}  // namespace

RaftBacklog measure_backlog(const std::set<NodeId>& present, bool any_down,
                            const Readings& readings, const StoreOwners& owners, WallTime now) {
  RaftBacklog backlog;
  std::set<NodeId> sending_many;
  std::int64_t for_new_replicas = 0;
  for (const auto id : present) {
    const auto gauges = gauges_of(id, readings, now);
    if (!gauges || !(gauges->values->entries_behind || gauges->values->followers_in_snapshot)) {
      backlog.unread.push_back(id);
      continue;
    }
    const auto& vars = *gauges->values;
    backlog.counted_after = std::min(backlog.counted_after, gauges->counted_after);
    backlog.uses_status = backlog.uses_status || gauges->is_from_status;
    backlog.has_flow_states = backlog.has_flow_states && vars.followers_in_snapshot;
    add_followers(backlog, id, vars, any_down);
    if (const auto sending = std::max(vars.followers_in_snapshot, vars.snapshots_queued)) {
      backlog.snapshots = backlog.snapshots.value_or(0) + bounded(sending);
      const auto stores = std::max<std::int64_t>(std::ssize(vars.stores), 1);
      if (sending > kOrdinarySnapshots * stores) sending_many.insert(id);
    }
    const auto is_new = bounded(vars.replicas_uninitialised);
    if (vars.snapshots_arriving > is_new) backlog.receivers.insert(id);
    for_new_replicas += std::min(bounded(vars.snapshots_arriving), is_new);
  }
  if (backlog.snapshots <= 0 && backlog.receivers.empty()) return backlog;
  const auto learners = find_learners(readings, owners);
  std::erase_if(backlog.receivers, [&](NodeId id) { return learners.nodes.contains(id); });
  // Learners get their snapshots from the replicate queue, which only the flow states count.
  const auto explained = backlog.has_flow_states ? std::max(learners.count, for_new_replicas) : 0;
  backlog.snapshots =
      std::max(backlog.snapshots.value_or(0) - explained, std::ssize(backlog.receivers));
  if (backlog.snapshots > kOrdinarySnapshots) backlog.reported_by.merge(sending_many);
  return backlog;
}

}  // namespace faultline::observe
