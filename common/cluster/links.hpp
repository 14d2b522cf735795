#pragma once

#include <set>
#include <span>
#include <utility>
#include <vector>

#include "common/cluster/snapshot.hpp"
#include "common/cluster/timings.hpp"

namespace faultline {

// The nodes count failed connections when a link is cut, but also for some seconds after a restart
// or a fault. This module tells those apart.

using LinkPair = std::pair<NodeId, NodeId>;  ///< The smaller id comes first.

/// A link is cut when it has failed for this long. By then a node that has returned is connected
/// again, and one that has died is known to be down.
inline constexpr milliseconds kCutHold = timings::kRecordExpiredAfter;
/// After a fault or an absence, the nodes must dial again, and their next counts must reach us.
inline constexpr milliseconds kReconnectsWithin = kCutHold + timings::kGaugesCountedEvery;

/// Names the nodes that have changed within `kCutHold`.
struct RecentChanges {
  std::set<NodeId> returned = {};  ///< They have started, or respond again.
  std::set<NodeId> changed = {};   ///< They have come, gone or reconnected, or are not live.
};

/// Returns the record of each link that the counts show as failing. It is the only function that
/// gives such a link its state. Pure.
[[nodiscard]] std::vector<LinkRecord> links_of(const std::vector<Cut>& counted,
                                               const std::vector<NodeView>& nodes,
                                               std::span<const FaultView> faults,
                                               const RecentChanges& recent, WallTime now);

/// Returns whether the link fails, and neither a restart nor the end of a fault may explain that.
[[nodiscard]] inline bool is_broken(const LinkRecord& link) {
  return link.state == LinkPhase::suspected || link.state == LinkPhase::cut;
}

/// Returns the links whose connections fail by the latest counts, whatever the reason.
[[nodiscard]] inline const std::vector<Cut>& failing_links(const Connectivity& connectivity) {
  return connectivity.cuts;
}

/// Returns whether the counts are complete, and show that no link fails.
[[nodiscard]] inline bool are_links_whole(const Connectivity& connectivity) {
  return connectivity.valid && failing_links(connectivity).empty();
}

/// Returns the links that are in the state `cut`. Sides and advice rest on these alone.
[[nodiscard]] std::vector<Cut> real_cuts(const ClusterSnapshot& snapshot);

/// Returns the links that the fault cuts while it is active. A one-way cut counts too, because a
/// connection needs both ways.
[[nodiscard]] std::set<LinkPair> links_cut_by(const FaultView& fault,
                                              const std::vector<NodeView>& nodes);

/// Returns whether the fault lists the node's container among the peers to cut off.
[[nodiscard]] bool names_as_peer(const FaultView& fault, const NodeView& node);

}  // namespace faultline
