// Simulates the load on a busy range, and counts how far its followers lag.

#include <utility>

#include "simulator/cluster/node.hpp"
#include "simulator/cluster/replica.hpp"

namespace faultline::sim::cluster {

std::int64_t Replica::carry_load(const RangeLoad& load) {
  load_ = load;
  const auto before = std::exchange(carried_index_, copy_.index);
  if (load.snapshot_takes == 0 || awaits_snapshot_) return 0;
  if (!serves()) {
    touch();
  } else if (!inflight_ && queue_.empty()) {
    propose({});
  }
  if (before == 0 || before > carried_index_ || is_beyond_log(before, carried_index_)) return 0;
  return static_cast<std::int64_t>(carried_index_ - before) * load.entries_per_change;
}

bool Replica::must_await_snapshot(const Accept& message) {
  holder_before_snapshot_ = applied_holder();
  awaits_snapshot_ = message.snapshot_takes != 0 && is_beyond_log(copy_.index, message.index) &&
                     !(message.whole && host_.snapshots().has_arrived(
                                            message.range, message.snapshot_takes, host_.now()));
  return awaits_snapshot_;
}

// Counts as calcBehindCount and calcRaftFlowStateCounts do in CockroachDB's replica_metrics.go.
// Followers that are down count, and a follower that has never answered this leader is not behind.
void Replica::count_followers(FollowerCount& count) const {
  if (role_ != Role::leader && role_ != Role::establishing) return;
  for (const auto& [node, peer] : progress_) {
    if (node == host_.self() || descriptor().store_on(node) == 0) continue;
    const auto changes = static_cast<std::int64_t>(copy_.index - peer.match);
    if (!host_.reachable(node)) {
      count.probed += changes > 0 ? 1 : 0;
    } else if (peer.awaits_snapshot) {
      ++count.in_snapshot;
    }
    if (peer.match == 0) continue;
    const auto committed = inflight_ && changes > 0 ? changes - 1 : changes;
    count.entries_behind += (committed * load_.entries_per_change) + load_.entries_in_flight;
  }
}

}  // namespace faultline::sim::cluster
