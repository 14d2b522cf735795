#pragma once

#include <map>
#include <set>

#include "exporter/observe/evidence/links.hpp"
#include "exporter/observe/quorum/opinions.hpp"

namespace faultline::observe {

/// A node's return is remembered for this long while nothing shows that the node is behind.
inline constexpr milliseconds kReturnIsRecentFor{600'000};

/// Says which members are there, and when each last started, returned or had a cut mended.
struct Disturbances {
  NodeHistories histories;
  Links links;
  std::set<NodeId> present;  ///< The members that are not away.
  bool any_down = false;     ///< Some replicas are on a node that is away, or on a lost store.
  std::map<NodeId, ObserverTime> last_returns;  ///< Of each node that may have missed writes.
  ObserverTime returned_at;                     ///< The latest of these.
  ObserverTime outage_at;                       ///< When a range was last without quorum.
  ObserverTime watched_since;  ///< Since when the cluster is watched without a gap.
  ObserverTime looked_at;
  MachineOffset machine;  ///< As it was at `looked_at`.

  /// Returns whether the watching is so young that a node's first page may still be on its way.
  [[nodiscard]] bool is_young() const { return looked_at - watched_since < milliseconds{10'000}; }
};

/// Returns the disturbances one run later. Of the time before our start, it knows only the restarts
/// that gossip shows. Pure.
[[nodiscard]] Disturbances follow_disturbances(Disturbances seen, const Nodes& nodes,
                                               const Opinions& opinions, const Readings& readings,
                                               ObserverTime now);

}  // namespace faultline::observe
