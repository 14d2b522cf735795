#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <mutex>
#include <vector>

#include "common/cluster/snapshot.hpp"
#include "common/cluster/states.hpp"
#include "exporter/observe/basis/impact_basis.hpp"

namespace faultline::observe {

/// Holds the latest snapshot and the last events. The observer publishes; scrapes, the stream and
/// the API read, and never wait for the database. Any thread.
class SnapshotBoard {
 public:
  /// Called on the publisher's thread after each publication: must only hand over (post), never
  /// block. Subscribe before the first publication.
  using Subscriber = std::function<void(const SnapshotPtr&, const std::vector<ClusterEvent>&)>;
  void subscribe(Subscriber subscriber);

  static constexpr std::size_t kEventsMax = 2'000;

  /// The ids of events go up by one from event to event.
  void publish(SnapshotPtr snapshot, const std::vector<ClusterEvent>& events);

  /// What forecasts are made from; at least as new as the snapshot.
  void set_basis(std::shared_ptr<const ImpactBasis> basis) { basis_ = std::move(basis); }

  /// Null until the first publication.
  [[nodiscard]] SnapshotPtr latest() const { return latest_; }
  [[nodiscard]] std::shared_ptr<const ImpactBasis> basis() const { return basis_; }  ///< The same.

  /// Returns whether nothing was published for 20 s, which is twice the observer's longest pause.
  [[nodiscard]] bool is_frozen() const;

  /// At most `limit` events with an id greater than `since`. A `since` above the last id comes from
  /// another boot: then from the oldest on, with a gap.
  [[nodiscard]] TimelinePage timeline(std::int64_t since, std::size_t limit) const;

 private:
  std::atomic<SnapshotPtr> latest_;
  std::atomic<std::shared_ptr<const ImpactBasis>> basis_;
  mutable std::mutex mutex_;  // Guards the next two.
  SteadyTime published_at_ = std::chrono::steady_clock::now();
  std::deque<ClusterEvent> events_;  ///< The last `kEventsMax`.
  std::vector<Subscriber> subscribers_;
};

}  // namespace faultline::observe
