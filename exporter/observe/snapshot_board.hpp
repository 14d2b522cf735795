#pragma once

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
  void set_basis(std::shared_ptr<const ImpactBasis> basis);

  /// Null until the first publication.
  [[nodiscard]] SnapshotPtr latest() const;
  [[nodiscard]] std::shared_ptr<const ImpactBasis> basis() const;  ///< The same.

  /// Returns whether nothing was published for 20 s, which is twice the observer's longest pause.
  [[nodiscard]] bool is_frozen() const;

  /// At most `limit` events with an id greater than `since`. A `since` above the last id comes from
  /// another boot: then from the oldest on, with a gap.
  [[nodiscard]] TimelinePage timeline(std::int64_t since, std::size_t limit) const;
  /// The last `count` events of those up to the event `last_id`, oldest first.
  [[nodiscard]] std::vector<ClusterEvent> latest_events(std::size_t count,
                                                        std::int64_t last_id) const;

 private:
  mutable std::mutex mutex_;  // Guards all but subscribers_.
  SnapshotPtr latest_;
  SteadyTime published_at_ = std::chrono::steady_clock::now();
  std::shared_ptr<const ImpactBasis> basis_;
  std::deque<ClusterEvent> events_;  ///< The last `kEventsMax`.
  std::vector<Subscriber> subscribers_;
};

}  // namespace faultline::observe
