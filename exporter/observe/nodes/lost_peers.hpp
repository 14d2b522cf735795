#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "common/cluster/snapshot.hpp"
#include "exporter/observe/nodes/store_gauges.hpp"
#include "exporter/observe/readings/readings.hpp"

namespace faultline::observe {

/// Returns the fewest lost peers that fit these counts of good and failed connections. A node has
/// more connections to some peers than to others, so more may fit too. It dials `peers` other
/// nodes, and perhaps up to `more` further ones. Pure.
[[nodiscard]] std::int64_t peers_lost(std::int64_t good, std::int64_t bad, std::int64_t peers,
                                      std::int64_t more = 0);

/// Says how many peers a node has lost, and how many of them are taken for nodes that are down.
struct LostPeers {
  std::int64_t all = 0;
  std::int64_t down = 0;
  std::int64_t non_members = 0;  ///< These are among `down`.

  [[nodiscard]] std::int64_t unexplained() const { return all - down; }
};

/// Holds the fewest peers that each node has lost since the number of dead nodes last changed. It
/// dials no more of those than that.
struct FewestLost {
  std::int64_t dead = 0;
  std::map<NodeId, std::int64_t> by_node = {};
};

/// Interprets the nodes' counts of connections, in one run of the observer.
///
/// A node that is down, member or not, may or may not be in a peer's count: that depends on the
/// release, on restarts, and on who has its address now. So it explains only failures that are as
/// old as its absence.
class PeerCounter {
 public:
  /// The nodes must have their membership, and outlive the counter, as must `fewest`, which
  /// `lost_by` keeps up to date.
  PeerCounter(const std::vector<NodeView>& nodes, FewestLost& fewest, const Readings& readings,
              ObserverTime now);

  /// `count` must have both gauges. `woke_at` is when `node` last started or stopped hanging,
  /// because it can have noticed no lost peer before that.
  [[nodiscard]] LostPeers lost_by(const NodeView& node, const StoreGauges& count,
                                  ObserverTime woke_at) const;

 private:
  const std::vector<NodeView>& nodes_;
  FewestLost& fewest_;
  std::int64_t running_ = 0;           ///< The members that may be up.
  std::int64_t dialled_ = 0;           ///< The members that have an address of their own.
  std::int64_t non_members_ = 0;       ///< The former nodes that may still be dialled.
  std::vector<ObserverTime> down_at_;  ///< When each node that is down went; the latest is first.
};

}  // namespace faultline::observe
