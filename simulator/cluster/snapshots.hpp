#pragma once

#include <algorithm>
#include <cstdint>
#include <map>

#include "simulator/cluster/types.hpp"

namespace faultline::sim::cluster {

// While `crdbsim.snapshot.duration` is set, users' ranges are large and busy. Each makes a change
// every second, which stands for 1 MiB of Raft log. CockroachDB truncates a log at 16 MiB, so a
// follower that has missed more needs a snapshot, and acknowledges nothing until that has arrived.

inline constexpr std::uint64_t kChangesInLog = 16;
inline constexpr double kSnapshotBytesPerSecond = 32 << 20;  ///< kv.snapshot_rebalance.max_rate.

/// Holds the settings `crdbsim.snapshot.duration` and `crdbsim.load.*`.
struct RangeLoad {
  Time snapshot_takes = 0;  ///< 0: the range is idle.
  std::int64_t entries_per_change = 1;
  std::int64_t entries_in_flight = 0;  ///< The entries on their way to a follower that keeps pace.
};

/// Returns whether a replica at index `has` is too far behind to catch up from the Raft log. A new
/// replica, which has no change yet, does not count: it is made at the allocator's pace.
[[nodiscard]] constexpr bool is_beyond_log(std::uint64_t has, std::uint64_t newest) {
  return has != 0 && has + kChangesInLog < newest;
}

/// Counts the entries that a leader's followers lack, and the followers in snapshot or probe state.
struct FollowerCount {
  std::int64_t entries_behind = 0, in_snapshot = 0, probed = 0;
};

/// Tracks the Raft snapshots that a node receives, one after another.
class SnapshotQueue {
 public:
  /// Requests the range's snapshot, unless it is on its way. Returns true once, on its arrival.
  bool has_arrived(RangeNumber range, Time takes, Time now) {
    const auto [entry, is_new] = arrivals_.try_emplace(range, std::max(now, busy_until_) + takes);
    if (is_new) busy_until_ = entry->second;
    if (now < entry->second) return false;
    arrivals_.erase(entry);
    return true;
  }
  [[nodiscard]] bool is_receiving(Time now) const { return now < busy_until_; }

 private:
  std::map<RangeNumber, Time> arrivals_;
  Time busy_until_ = 0;
};

}  // namespace faultline::sim::cluster
