#pragma once

#include <map>
#include <optional>

#include "exporter/observe/evidence/catch_up.hpp"

namespace faultline::observe {

/// Says on which nodes writes are stuck, and whose tripped circuit breakers are only leftovers.
///
/// A replica that was removed from its range can stay tripped for good while the range is healthy.
/// The count alone does not tell it from a range that is stuck, because there requests fail at once
/// and few are slow. But a stuck range leaves other signs: the breaker's own probe waits in Raft or
/// for a lease, further breakers trip, gateways count the refusals, or the range is unavailable. So
/// a count is a leftover once it has not grown for two minutes without any of these, and no
/// follower lacks writes: that could be the tripped replica, which its range may yet need.
///
/// It is a plain value, which the observer keeps between its runs.
class StuckWrites {
 public:
  /// Returns what speaks against relying on each node or is assumed of it, if anything does.
  /// `outage_at` is when a range was last without quorum. `lags` is `CatchUpWatch::lags`.
  [[nodiscard]] Observations follow(const Nodes& nodes, const Presence& presence,
                                    ObserverTime outage_at, bool lags);

 private:
  /// Tracks the circuit breaker counters of one node.
  struct Watch {
    std::int64_t tripped = 0;
    std::optional<std::int64_t> trips;
    std::optional<std::int64_t> refused;
    ObserverTime sign_at;  ///< The time of the last gauges that spoke against a leftover.
  };

  std::map<NodeId, Watch> watches_;
  Observations seen_;
  bool lags_ = false;  ///< Its value when the gauges could last tell.
};

}  // namespace faultline::observe
