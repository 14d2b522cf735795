#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "common/cluster/snapshot.hpp"
#include "exporter/observe/readings/readings.hpp"

namespace faultline::observe {

/// Says how many peers a node has lost. Its gauges count connections, of which it has more to some
/// peers than to others, so several numbers may fit.
struct LostPeers {
  std::int64_t least = 0;
  std::int64_t most = 0;
  std::int64_t non_members = 0;  ///< Further lost peers, which are taken for non-members.
  std::int64_t down = 0;         ///< How many of `least` are taken for members that are down.
};

/// Returns the numbers of lost peers that fit these counts of good and failed connections. The node
/// dials `peers` other nodes, and perhaps up to `more` further ones. Pure.
[[nodiscard]] LostPeers peers_lost(std::int64_t good, std::int64_t bad, std::int64_t peers,
                                   std::int64_t more = 0);

/// Works out how many members each node has lost.
///
/// A node that is down, member or not, may or may not be in a peer's count: that depends on the
/// release, on restarts, and on who has its address now. So it explains only failures that are as
/// old as its absence. Once it is dead, the same process must also not have counted fewer lost
/// peers in the meantime.
///
/// It is a plain value, which the observer keeps between its runs.
class PeerCounter {
 public:
  /// Takes the nodes, which have their membership, and their latest counts.
  void follow(const std::vector<NodeView>& nodes, const Readings& readings, ObserverTime now);

  /// Interprets the counts that `node` made at `at`. `vars` must have both of them.
  [[nodiscard]] LostPeers members_lost(const NodeView& node, const sources::NodeVars& vars,
                                       ObserverTime at) const;

  /// Returns the offset of the cluster's clock, as it was last seen.
  [[nodiscard]] ClusterOffset offset() const { return offset_; }

 private:
  /// Describes a node that is down and may still be dialled.
  struct Absence {
    ClusterTime expired_at;  ///< When its liveness record expired.
    ClusterTime down_at;     ///< The same, or when it was last known to run if that is later.
    bool is_member = false;
  };
  /// Says when a node last hung.
  struct Hang {
    ObserverTime from;
    ObserverTime until;
    bool goes_on = false;
  };
  struct Fewest {
    std::optional<ClusterTime> started_at;  ///< The start of the process that counted.
    std::int64_t lost = 0;
  };

  void follow_hangs(const std::vector<NodeView>& nodes, ObserverTime now);
  [[nodiscard]] LostPeers all_lost(const sources::NodeVars& vars) const;
  [[nodiscard]] std::int64_t explained_by(const std::vector<Absence>& absences,
                                          const NodeView& node, const sources::NodeVars& vars,
                                          ObserverTime at) const;
  [[nodiscard]] ObserverTime shows_since(const NodeView& node, ClusterTime down_at) const;

  std::int64_t running_ = 0;  ///< The members that may be up.
  std::int64_t dialled_ = 0;  ///< The members that have an address of their own.
  ClusterOffset offset_;
  std::map<NodeId, ClusterTime> answered_at_;      ///< When each member last answered.
  std::vector<Absence> absences_;                  ///< The latest comes first.
  std::set<std::pair<ClusterTime, NodeId>> dead_;  ///< The dead ones among them, with `down_at`.
  /// The fewest peers that each node has lost at once, since all of the dead nodes showed.
  std::map<NodeId, Fewest> fewest_;
  std::map<NodeId, Hang> hangs_;
  /// When a node that hung could first notice the absence with this `down_at`.
  std::map<std::pair<NodeId, ClusterTime>, ObserverTime> woke_at_;
};

}  // namespace faultline::observe
