#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "common/cluster/snapshot.hpp"
#include "exporter/observe/evidence/node_record.hpp"
#include "exporter/observe/readings/readings.hpp"

namespace faultline::observe {

/// Holds the ranges and the Raft leaders that the nodes count, added up.
struct LeaderCount {
  std::int64_t ranges = 0;
  std::int64_t leaders = 0;
  ObserverTime counted_after = ObserverTime::max();
  bool has_descriptors = false;  ///< Without them, `ranges` can be more than the cluster has.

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
  struct Context {
    std::set<NodeId> present;  ///< The nodes whose gauges count.
    std::vector<NodeId> catching_up;
    ObserverTime explained_until;  ///< An outage or an absence explains gauges that are older.
  };

  void follow(const std::vector<NodeView>& nodes, const Context& context, const Readings& readings,
              ObserverTime now);

  /// Returns what speaks against relying on the node, or nothing.
  [[nodiscard]] std::optional<Observation> observation_of(NodeId id) const;
  /// Returns the signs that have lasted and show an outage, if there are any.
  [[nodiscard]] std::vector<Fact> outage() const;

 private:
  /// Says from which gauges to which a sign has shown without a pause.
  struct Sign {
    ObserverTime first;
    ObserverTime last;
  };
  struct Watch {
    std::optional<Sign> slow_leases;
    std::optional<Sign> refusals;
    std::optional<std::int64_t> refused;  ///< The counter, as it was read at `refused_at`.
    ObserverTime refused_at;
    bool is_read_once = false;  ///< The counter is above zero, and may or may not be growing.
    bool has_tripped = false;
  };

  static void follow_sign(std::optional<Sign>& sign, bool shows, ObserverTime at);
  [[nodiscard]] std::vector<NodeId> nodes_with(std::optional<Sign> Watch::*sign,
                                               milliseconds least) const;
  [[nodiscard]] Fact missing_leaders() const;

  std::map<NodeId, Watch> watches_;
  std::optional<Sign> leaderless_;
  LeaderCount count_;
  std::optional<Observation> of_cluster_;  ///< What speaks against relying on any node.
};

}  // namespace faultline::observe
