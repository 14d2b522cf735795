#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "exporter/observe/readings.hpp"

namespace faultline::observe {

/// What the gauges of the whole cluster mean for a tripped circuit breaker.
struct BreakerContext {
  std::set<NodeId> present;
  /// Some follower lacks writes. Empty: a node is down, so the gauges cannot tell.
  std::optional<bool> follower_lags;
  WallTime outage_at;                      ///< When a range was last without quorum.
  std::map<NodeId, WallTime> returned_at;  ///< Of the nodes that were away lately.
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
/// A value, which the observer keeps between its runs.
class StuckWrites {
 public:
  /// A probe counts as slow after a minute, and we may see that 40 s later.
  static constexpr std::chrono::minutes kLevelFor{2};

  void follow(const BreakerContext& context, const Readings& readings, WallTime now);
  /// Begins the waits that have not ended anew, because it is not known how long they have lasted.
  void restart_waits(WallTime now);

  [[nodiscard]] const std::vector<NodeId>& nodes() const { return stuck_; }
  /// Whether nothing but tripped breakers shows that their writes are stuck.
  [[nodiscard]] bool are_only_breakers() const { return are_only_breakers_; }
  /// The counts of tripped breakers that are taken for leftovers.
  [[nodiscard]] const std::map<NodeId, std::int64_t>& leftovers() const { return leftovers_; }

 private:
  struct Watch {
    std::optional<std::int64_t> tripped;
    std::optional<std::int64_t> trips;
    std::optional<std::int64_t> refused;
    WallTime sign_at;  ///< Of the last gauges that spoke against a leftover.
    bool is_leftover = false;
    std::optional<WallTime> stuck_at;  ///< When its gauges last showed stuck writes.
  };

  [[nodiscard]] bool follow_ranges(const BreakerContext& context, const Readings& readings,
                                   WallTime now);

  std::map<NodeId, Watch> watches_;
  bool follower_lags_ = false;  ///< When the gauges could last tell.
  std::vector<NodeId> stuck_;
  bool are_only_breakers_ = true;
  std::map<NodeId, std::int64_t> leftovers_;
};

}  // namespace faultline::observe
