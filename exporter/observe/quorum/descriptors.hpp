#pragma once

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "common/cluster/snapshot.hpp"
#include "exporter/observe/quorum/quorum.hpp"
#include "exporter/observe/readings/readings.hpp"

namespace faultline::observe {

// Range descriptors are read once a minute, and not at all through an outage. What has happened
// since they were read decides what they are worth. All pure: each takes what was kept and returns
// a new value.

/// The last range descriptors. Through an outage they are kept on purpose: nothing can be read
/// then, and no replica moves. In a cluster that goes on while they cannot be read (a privilege is
/// gone, there are too many ranges) they soon name nodes that hold none of those replicas any more.
struct Descriptors {
  std::shared_ptr<const sources::PlacementPart> part;
  ObserverTime began = ObserverTime::min();  ///< When that read began.
  /// Too old while there was no outage: no use until they are read again, whatever happens later.
  bool expired = false;
};
[[nodiscard]] Descriptors take_descriptors(const Descriptors& before, const Readings& readings);
/// `outage`: now, by these descriptors or by what nodes report of themselves.
[[nodiscard]] Descriptors age_descriptors(Descriptors descriptors, const Readings& readings,
                                          bool outage, ObserverTime now);
/// Why expired descriptors are no use, and why there are no newer ones.
[[nodiscard]] std::string why_expired(const Readings& readings);

/// A node that is leaving the cluster, or has left. The cluster calls a node decommissioned when no
/// replica is left on it, which older descriptors do not show.
struct Departure {
  bool up = false;                      ///< Now.
  std::optional<ObserverTime> up_at;    ///< When it was last seen up.
  std::optional<ObserverTime> left_at;  ///< When it was first seen decommissioned, which is final.
};
using Departures = std::map<NodeId, Departure>;
[[nodiscard]] Departures follow_departures(const Departures& before, const Readings& readings,
                                           const std::vector<NodeView>& nodes, ObserverTime now);
/// Some node has left, or has gone down while it was leaving: descriptors are worth reading at
/// once.
[[nodiscard]] bool any_left(const Departures& before, const Departures& after);

/// Nodes that are not up and whose replicas, by older descriptors, may be elsewhere.
struct Moved {
  std::set<NodeId> surely;   ///< Was up until the cluster called it decommissioned.
  std::set<NodeId> perhaps;  ///< Went down while it was leaving: for `kHold`.
  /// Decommissioned, whatever it was before: a dead node can be marked so.
  std::set<NodeId> marked;
};
/// `began`: when the read of the descriptors began. A node that a later read still names holds
/// those replicas, whatever it is marked.
[[nodiscard]] Moved moved_since(const Departures& departures, ObserverTime began, ObserverTime now);

/// A range that was read with one replica, because it had just been created, may have three by now:
/// when the node of that one goes down, it is too early to call the range lost.
struct EarlyLoss {
  std::shared_ptr<const sources::PlacementPart> whole;  ///< The last by which nothing was lost.
  std::optional<ObserverTime> since;                    ///< Since when there is a loss.
  /// Ranges lost only by descriptors that are being read again; 0: none, or no longer.
  std::int64_t ranges = 0;
};
/// `most_may_be_up`: of the nodes. The loss counts after `kHold`, or once the descriptors have been
/// read again, and then until it is over.
[[nodiscard]] EarlyLoss follow_loss(
    EarlyLoss loss, const std::optional<Quorum>& quorum, bool most_may_be_up,
    const std::optional<poll::Reading<sources::PlacementPart>>& placement, ObserverTime now);

}  // namespace faultline::observe
