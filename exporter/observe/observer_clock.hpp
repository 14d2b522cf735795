#pragma once

#include <atomic>

#include "common/base/clock.hpp"
#include "common/cluster/snapshot.hpp"

namespace faultline::observe {

/// Tells the observer's time, which begins at the wall clock's and then follows the steady clock.
/// The readings are dated by it and all stages measure their durations with it, so setting the
/// machine's clock changes no wait and no age. Any thread.
class ObserverClock final : public Clock {
 public:
  /// `machine` outlives this.
  explicit ObserverClock(const Clock& machine);

  [[nodiscard]] WallTime wall() const override;
  [[nodiscard]] SteadyTime steady() const override { return machine_.steady(); }
  /// Returns what to add to the observer's time to get the machine's. It changes only when the
  /// machine's clock is set.
  [[nodiscard]] milliseconds set_by() const;

 private:
  const Clock& machine_;
  const SteadyTime began_;
  const WallTime began_at_;
  mutable std::atomic<milliseconds> set_by_{milliseconds{0}};
};

/// Moves the times in a snapshot that the observer's clock has given. The times of the cluster, of
/// chaosd and of the probe come from wall clocks, and stay.
void move_own_times(ClusterSnapshot& snapshot, milliseconds by);

}  // namespace faultline::observe
