#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "common/cluster/snapshot.hpp"
#include "exporter/observe/evidence/catch_up.hpp"
#include "exporter/observe/readings/readings.hpp"

namespace faultline::observe {

/// Holds the ranges and the Raft leaders that the nodes count, added up.
struct LeaderCount {
  std::int64_t ranges = 0;
  std::int64_t leaders = 0;
  ObserverTime counted_after = ObserverTime::max();

  /// Returns whether more leaders are missing than counts from different moments explain.
  [[nodiscard]] bool lacks_leaders() const { return ranges - leaders > 2 + (ranges / 10); }
};

/// Counts the leaders, if every range should have one and every node that may be up was read.
///
/// A range with an epoch-based lease sleeps while it is idle, and does not replace a lost leader
/// (recorded: 34 leaders in 50 ranges). With leader leases, the default from v25.2 on, a range
/// never sleeps without one (cockroach#136232, #138834).
///
/// A node counts each range whose lease it last knew as its own, so after a crash its former ranges
/// count twice until it has caught up (`calcRangeCounter`). The descriptors therefore limit the
/// sum. Without them, a node that is catching up counts only the ranges that it leads. Pure.
[[nodiscard]] std::optional<LeaderCount> count_leaders(const std::vector<NodeView>& nodes,
                                                       const std::vector<NodeId>& catching_up,
                                                       const Readings& readings, ObserverTime now);

/// Finds ranges that serve no requests although their voters are live. `ranges_unavailable` misses
/// those, because it only follows liveness (cockroach#173236). They show as ranges without a
/// leader, as requests that wait for a lease, and as requests that a replica refuses.
///
/// It is a plain value, which the observer keeps between its runs.
class RangeService {
 public:
  /// Returns what speaks against relying on each node, if anything does. `outage_at` is when a
  /// range
  /// was last without quorum.
  [[nodiscard]] Observations follow(const std::vector<NodeView>& nodes, const Presence& presence,
                                    const std::vector<NodeId>& catching_up, ObserverTime outage_at,
                                    const Readings& readings, ObserverTime now);

  /// Returns the signs that have lasted and show an outage, if there are any.
  [[nodiscard]] std::vector<Fact> outage() const;

 private:
  struct Watch {
    Observation slow_leases;
    Observation refusals;
    std::optional<std::int64_t> refused;  ///< The counter, as it was read at `refused_at`.
    ObserverTime refused_at;
    bool is_read_once = false;  ///< The counter is above zero, and may or may not be growing.
  };

  std::map<NodeId, Watch> watches_;
  Observation leaders_;
};

}  // namespace faultline::observe
