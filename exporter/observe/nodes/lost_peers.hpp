#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "common/cluster/snapshot.hpp"
#include "exporter/observe/readings.hpp"

namespace faultline::observe {

/// Says how many peers a node has lost. Its gauges count connections, of which it has more to some
/// peers than to others, so several numbers may fit.
struct LostPeers {
  std::int64_t least = 0;
  std::int64_t most = 0;
  std::int64_t non_members = 0;  ///< Further lost peers, which are taken for non-members.
};

/// Returns the numbers of lost peers that fit these counts of good and failed connections. The node
/// dials `peers` other nodes, and perhaps up to `more` further ones. Pure.
[[nodiscard]] LostPeers peers_lost(std::int64_t good, std::int64_t bad, std::int64_t peers,
                                   std::int64_t more = 0);

/// Works out how many members each node has lost.
///
/// A node that is no member is still dialled until it is fully decommissioned, by each peer that
/// has not restarted since and by some that have. So it may or may not be in a node's count. It
/// explains only failures that are as old as its absence: their age must fit, and the same process
/// must not have counted fewer lost peers in the meantime.
///
/// It is a plain value, which the observer keeps between its runs.
class PeerCounter {
 public:
  /// Takes the nodes, which have their membership, and their latest counts.
  void follow(const std::vector<NodeView>& nodes, const Readings& readings, WallTime now);

  /// Interprets the counts that `node` made at `at`. `vars` must have both of them.
  [[nodiscard]] LostPeers members_lost(const NodeView& node, const sources::NodeVars& vars,
                                       WallTime at) const;

 private:
  struct Fewest {
    std::optional<WallTime> started_at;  ///< The start of the process that counted.
    std::int64_t lost = 0;
  };

  [[nodiscard]] LostPeers all_lost(const sources::NodeVars& vars) const;
  [[nodiscard]] WallTime shows_since(const NodeView& node, WallTime down_at) const;

  std::int64_t members_ = 0;
  milliseconds offset_{0};  ///< From the cluster's clock to ours.
  /// When each non-member that may be dialled went down, by the cluster's clock, the latest first.
  std::vector<WallTime> down_at_;
  /// The fewest peers that each node has lost at once, since all of those non-members showed.
  std::map<NodeId, Fewest> fewest_;
};

}  // namespace faultline::observe
