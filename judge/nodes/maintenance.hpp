#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "common/cluster/snapshot.hpp"

namespace faultline::judge {

/// Says why a node is part of a maintenance now, from the weakest reason to the strongest. `left`
/// means that its run is silent, and `let_go` that a gate that only warns has let its pod stop.
enum class TurnClaim : std::uint8_t { none, left, waits, let_go, reserved };

/// Holds what is known of one node's restart.
struct MaintenanceTurn {
  MaintenanceNode shown;
  ClusterTime old_start;  ///< A start time later than this means that the node has restarted.
  TurnClaim claim = TurnClaim::none;
  std::optional<WallTime> restart_seen_at = {};
  bool has_gap = false;  ///< Part of the turn was not seen, so it has no durations.
};

/// The person or program that has reserved a node, or whose pod the gate has delayed.
struct MaintenanceOwner {
  std::string name;
  std::optional<RestartRun> run;  ///< Older releases name no nodes in it, and do not renew.
  WallTime heard_at = {};         ///< When the owner was last seen to be at work.
  WallTime reserved_until = {};   ///< Each renewal moves this time.
  bool is_listed = false;         ///< The owner has a reservation or a delayed pod now.
  bool is_done = false;           ///< All nodes of the owner's run have restarted.
  bool is_silent = false;         ///< The owner's next renewal or reservation is overdue.

  [[nodiscard]] bool has_total() const { return run && !run->nodes.empty(); }
  [[nodiscard]] bool has_work_left() const { return has_total() && !is_done; }
};

/// Returns the nodes of the reservation that still run, if they are not safe to stop any more.
[[nodiscard]] std::vector<NodeId> unsafe_to_stop(const Reservation& reservation,
                                                 const ClusterSnapshot& snapshot);

/// Follows reservations and delayed pods from one snapshot to the next, and tells them as one
/// story. The judge owns it.
class MaintenanceStory {
 public:
  /// Writes `judgement.maintenance` and each node's `status.stage`. Needs all other judgements.
  void follow(ClusterSnapshot& snapshot);

 private:
  void notice_gap(const ClusterSnapshot& snapshot);
  void take_claims(const ClusterSnapshot& snapshot);
  [[nodiscard]] bool is_another_story(const MaintenanceOwner& who, const Reservation& claim) const;
  void take_claim(const MaintenanceOwner& who, const Reservation& claim, TurnClaim kind);
  MaintenanceTurn& turn_of(NodeId id, WallTime since);
  void follow_turns(const ClusterSnapshot& snapshot);
  void find_end();

  std::vector<MaintenanceOwner> owners_;  ///< Empty if there is no maintenance.
  std::map<NodeId, MaintenanceTurn> turns_;
  WallTime started_at_;
  std::optional<WallTime> ended_at_;
  std::map<NodeId, ClusterTime> starts_;  ///< Each node's start time, as of the previous snapshot.
  std::string boot_;
  WallTime now_;
};

}  // namespace faultline::judge
