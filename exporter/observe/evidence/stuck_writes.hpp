#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "exporter/observe/readings/readings.hpp"

namespace faultline::observe {

/// Holds the facts about the whole cluster that are needed to judge a tripped circuit breaker.
struct BreakerContext {
  std::set<NodeId> present;
  /// Whether some follower lacks writes. Empty if a node is down, because the gauges cannot tell.
  std::optional<bool> follower_lags;
  ObserverTime outage_at;                      ///< When a range was last without quorum.
  std::map<NodeId, ObserverTime> returned_at;  ///< When each node that was recently away returned.
};

/// Says on which nodes writes are stuck, and whose tripped circuit breakers are only leftovers.
///
/// A replica that was removed from its range can stay tripped for good while the range is healthy.
/// The count alone does not tell it from a range that is stuck, because there requests fail at once
/// and few are slow. But a stuck range leaves other signs: the breaker's own probe waits in Raft or
/// for a lease, further breakers trip, gateways count the refusals, or the range is unavailable. So
/// a count is a leftover once it has not grown for `kLevelFor` without any of these, and no
/// follower lacks writes: that could be the tripped replica, which its range may yet need.
///
/// It is a plain value, which the observer keeps between its runs.
class StuckWrites {
 public:
  /// A breaker's probe counts as slow after a minute, and we may see that 40 s later.
  static constexpr std::chrono::minutes kLevelFor{2};

  /// Updates the stuck nodes and the leftovers from the latest gauges.
  void follow(const BreakerContext& context, const Readings& readings, ObserverTime now);
  /// Restarts the running timers, for when it is not known how long they have run.
  void restart_waits(ObserverTime now);

  [[nodiscard]] const std::vector<NodeId>& nodes() const { return stuck_; }
  /// Returns whether tripped breakers are the only sign that writes are stuck on `nodes()`.
  [[nodiscard]] bool are_only_breakers() const { return are_only_breakers_; }
  /// Returns, for each node, the number of tripped breakers that are considered leftovers.
  [[nodiscard]] const std::map<NodeId, std::int64_t>& leftovers() const { return leftovers_; }

 private:
  /// Tracks the circuit breaker counters of one node.
  struct Watch {
    std::optional<std::int64_t> tripped;
    std::optional<std::int64_t> trips;
    std::optional<std::int64_t> refused;
    ObserverTime sign_at;  ///< The time of the last gauges that spoke against a leftover.
    bool is_leftover = false;
    std::optional<ObserverTime> stuck_at;  ///< When its gauges last showed stuck writes.
  };

  [[nodiscard]] bool follow_ranges(const BreakerContext& context, const Readings& readings,
                                   ObserverTime now);

  std::map<NodeId, Watch> watches_;
  bool follower_lags_ = false;  ///< Its value when the gauges could last tell.
  std::vector<NodeId> stuck_;
  bool are_only_breakers_ = true;
  std::map<NodeId, std::int64_t> leftovers_;
};

}  // namespace faultline::observe
