#pragma once

#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "common/cluster/snapshot.hpp"
#include "common/cluster/timings.hpp"

namespace faultline {

// The nodes count failed connections when a link is cut, but also for some seconds after a restart
// or a fault. This module tells those apart, and has the only timers for that.

using LinkPair = std::pair<NodeId, NodeId>;  ///< The smaller id comes first.

/// Failed connections that name no peer stay with their node, and count as a cut after this time.
inline constexpr milliseconds kUnnamedCutHold = timings::kGaugesCountedEvery * 3 / 2;

/// Returns whether links that were cut until that time may fail only because they reconnect.
[[nodiscard]] bool may_still_reconnect(WallTime cut_until, WallTime now);

/// Holds the evidence about one link at one moment.
struct LinkSigns {
  std::optional<WallTime> fails_since = {};  ///< Set while the counts show that it fails.
  bool works = false;                        ///< The counts show that it does not fail.
  bool has_fault = false;                    ///< An active fault cuts it.
  std::optional<WallTime> healed_at = {};    ///< When a fault that cut it was undone.
  std::optional<WallTime> returned_at = {};  ///< When one of its ends started or returned.
  /// When any node came or went, or any cut ended.
  std::optional<WallTime> disturbed_at = {};
};

/// Returns the link's record after these signs. It is the only function that sets a state. Pure.
[[nodiscard]] LinkRecord next_link(LinkRecord link, const LinkSigns& signs, WallTime now);

/// Keeps one record for each link that is not whole. It is a plain value.
class LinkTracker {
 public:
  /// Holds the offsets of the nodes' clocks, and of the one that dates snapshots and faults.
  struct ClockOffsets {
    ClusterOffset cluster;
    MachineOffset machine;
  };

  /// Returns since when a link has failed that the counts show as failing now. `reported` is the
  /// time that both of its ends give, if they do.
  [[nodiscard]] WallTime fails_since(const LinkPair& pair, std::optional<WallTime> reported,
                                     const std::vector<NodeView>& nodes, MachineOffset machine,
                                     WallTime now) const;

  /// Takes `valid` and `cuts` of `counted`, and returns the links that are not whole, in order.
  std::vector<LinkRecord> follow(const Connectivity& counted, const std::vector<NodeView>& nodes,
                                 const std::vector<FaultView>& faults, ClockOffsets offsets,
                                 WallTime now);

  /// Gives a snapshot of an older release its links. Its nodes' rows stay as recorded.
  void complete(ClusterSnapshot& snapshot);

  /// Returns the link's record, or null if it has none.
  [[nodiscard]] const LinkRecord* find(const LinkPair& pair) const;

  /// Returns from when on a count has nothing that is left over from a restart or an earlier cut.
  [[nodiscard]] ObserverTime settled_at() const;

 private:
  /// Holds what is remembered of a node, as the end of its links.
  struct End {
    bool has_answered = false;
    bool is_away = false;
    bool is_down = false;
    bool reaches_all = false;
    std::optional<ObserverTime> returned_at;
  };
  /// Holds a link's last record, and its `since` by a clock that cannot be set.
  struct Link {
    LinkRecord record;
    ObserverTime since;
  };

  void follow_ends(const std::vector<NodeView>& nodes, ClusterOffset cluster, ObserverTime now);

  std::map<LinkPair, Link> links_;
  std::map<NodeId, End> ends_;
  std::optional<ObserverTime> disturbed_at_;
};

/// Returns whether the link fails, and neither a restart nor the end of a fault may explain that.
[[nodiscard]] inline bool is_broken(const LinkRecord& link) {
  return link.state == LinkPhase::suspected || link.state == LinkPhase::cut;
}

/// Returns the links whose connections fail by the latest counts, whatever the reason.
[[nodiscard]] std::vector<Cut> failing_links(const Connectivity& connectivity);

/// Returns whether the counts are complete, and show that no link fails.
[[nodiscard]] inline bool are_links_whole(const Connectivity& connectivity) {
  return connectivity.valid && failing_links(connectivity).empty();
}

/// Returns the links that are in the state `cut`. Sides and advice rest on these alone.
[[nodiscard]] std::vector<Cut> real_cuts(const ClusterSnapshot& snapshot);

/// Returns the links that are counted as failing, and are not known to be reconnecting.
[[nodiscard]] std::vector<Cut> possible_cuts(const ClusterSnapshot& snapshot);

/// Returns the links that the fault cuts while it is active. A one-way cut counts too, because a
/// connection needs both ways.
[[nodiscard]] std::set<LinkPair> links_cut_by(const FaultView& fault,
                                              const std::vector<NodeView>& nodes);

/// Returns whether the fault lists the node's container among the peers to cut off.
[[nodiscard]] bool names_as_peer(const FaultView& fault, const NodeView& node);

}  // namespace faultline
