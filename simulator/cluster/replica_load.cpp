// A busy range, and how far its followers are behind. See snapshots.hpp.
#include "simulator/cluster/replica.hpp"

namespace faultline::sim::cluster {

void Replica::carry_load(Time snapshot_takes) {
  snapshot_takes_ = snapshot_takes;
  if (snapshot_takes == 0 || awaits_snapshot_) return;
  if (!serves()) return touch();
  if (!inflight_ && queue_.empty()) propose({});
}

bool Replica::must_await_snapshot(const Accept& message) {
  awaits_snapshot_ = message.snapshot_takes != 0 && is_beyond_log(copy_.index, message.index) &&
                     !(message.whole && host_.snapshots().has_arrived(
                                            message.range, message.snapshot_takes, host_.now()));
  return awaits_snapshot_;
}

// As calcBehindCount and calcRaftFlowStateCounts in CockroachDB's replica_metrics.go: followers
// that are down count, and one that has never answered this leader is not behind.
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
    count.entries_behind +=
        snapshot_takes_ == 0 ? committed : (committed * kEntriesPerChange) + kEntriesInFlight;
  }
}

}  // namespace faultline::sim::cluster
