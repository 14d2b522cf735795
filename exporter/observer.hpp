#pragma once

#include <cstdint>
#include <functional>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include "common/base/log.hpp"
#include "common/poll/poller.hpp"
#include "exporter/observe/assemble.hpp"
#include "exporter/observe/events/diff.hpp"
#include "exporter/observe/snapshot_board.hpp"
#include "judge/judge.hpp"

namespace faultline::observe {

/// Turns readings into a snapshot, has it judged, publishes it and what changed, and sets which
/// nodes the sources ask and how often. `step` is the whole logic; the thread waits until a poller
/// wakes it.
class Observer {
 public:
  struct Wiring {
    std::function<Readings()> read;             ///< Copies of the latest readings; never blocks.
    std::vector<poll::Pace*> pollers;           ///< All of them: fast together.
    std::vector<poll::Pace*> on_news_of_nodes;  ///< Read at once when an address is learnt.
    /// Read at once when a node has left, and fast while replicas are copied.
    std::vector<poll::Pace*> of_replicas = {};
    /// Told after each look whether the cluster is well and nothing happens.
    std::function<void(bool)> set_calm = {};
    /// Called with each new state of the cluster. Returns the reservations that have not ended.
    std::function<std::vector<Reservation>(const ImpactBasis&)> follow_reservations = {};
    CatchUpLimits catch_up = {};
    poll::Pace* of_status = nullptr;  ///< Also fast while only a newer status can end a doubt.
    std::function<bool()> is_watched = {};  ///< Says whether somebody follows the cluster now.
    /// Returns which single losses the cluster would survive.
    std::function<std::vector<PlaceLoss>(const ImpactBasis&)> forecast_losses = {};
    poll::Pace* of_alerts = nullptr;  ///< Not among `pollers`: it is fast only in an incident.
    sources::TableChecker* tables = nullptr;  ///< It is told which of its keys have no quorum.
  };

  /// References outlive this. `boot` names this run of the exporter; `news` wakes the thread when
  /// something was read. `clock` is the one by which the readings are dated.
  Observer(std::string boot, Seeds seeds, Wiring wiring, poll::Wakeup& news,
           sources::Roster& roster, SnapshotBoard& board, const ObserverClock& clock, Logger log);

  /// Begins on a thread of its own.
  void start();
  /// Ends it and waits: nothing is published afterwards.
  void stop();

  /// One look. Publishes when something changed, and otherwise once a second; while the cluster is
  /// well and nothing happens, about every ten seconds.
  /// Returns when the next look is due if nothing was read before.
  SteadyTime step();

  /// The snapshots have these from now on. Any thread.
  void show_delayed_stops(std::vector<DelayedStop> stops);

  [[nodiscard]] EventCounts event_counts() const;  ///< Any thread.
  /// It sees each snapshot before that is published.
  [[nodiscard]] judge::Judge& judge() { return judge_; }

 private:
  static constexpr milliseconds kPublishEvery{1'000};
  static constexpr milliseconds kPublishAtRest{10'000};
  static constexpr milliseconds kLeewayAtRest{500};     ///< Earlier or later than that.
  static constexpr milliseconds kUnsettledFor{30'000};  ///< After the last event.
  static constexpr milliseconds kOutageWatch{600'000};  ///< Fast that long, then at rest.

  /// Holds all that is remembered of the cluster. A new cluster begins with none of it.
  struct History {
    Memory memory;
    SteadyTime moving_until;  ///< Until then, replicas may be moving although no node is dead.
    ContainerEvents container_events;
    NodeHistories nodes;
    RangeCounts range_counts;
  };

  [[nodiscard]] Readings read_present_cluster();
  void publish(ClusterSnapshot snapshot, std::vector<ClusterEvent> events);
  [[nodiscard]] std::vector<ClusterEvent> read_log(const Readings& readings,
                                                   const ClusterSnapshot& snapshot);
  [[nodiscard]] SteadyTime follow_copies(const Readings& readings);
  [[nodiscard]] bool unsettled(const ClusterSnapshot& snapshot) const;
  [[nodiscard]] static bool is_calm(const ClusterSnapshot& snapshot, bool fast);
  [[nodiscard]] static bool at_rest(const ClusterSnapshot& snapshot, bool fast);

  const std::string boot_;
  const Seeds seeds_;
  const Wiring wiring_;
  poll::Wakeup& news_;
  sources::Roster& roster_;
  SnapshotBoard& board_;
  const ObserverClock& clock_;
  const Logger log_;
  History history_;
  std::optional<ObserverTime> new_cluster_at_;  ///< When another cluster last took over.
  judge::Judge judge_;
  std::int64_t seq_ = 0;
  std::int64_t last_event_id_ = 0;
  SteadyTime next_publish_;
  SteadyTime copies_asked_at_;  ///< When `follow_copies` last had the descriptors read.
  std::optional<SteadyTime> last_event_at_;
  std::int64_t last_log_serial_ = 0;  ///< Of the cluster's own log.
  mutable std::mutex mutex_;          // Guards counts_ and delayed_stops_.
  EventCounts counts_{};
  std::vector<DelayedStop> delayed_stops_;
  std::jthread thread_;  // Last: stops and joins before the rest goes.
};

}  // namespace faultline::observe
