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

/// Holds what is known of the rolling restart that a maintenance follows.
struct MaintenanceRun {
  RestartRun plan;
  WallTime heard_at;        ///< When it last renewed its reservation.
  WallTime reserved_until;  ///< Each renewal moves this time.
  bool is_listed = false;   ///< It has a reservation now.
  bool is_done = false;     ///< All of its nodes have restarted.
  bool is_silent = false;   ///< Its next renewal or reservation is overdue.

  [[nodiscard]] bool is_at_work() const { return !is_done && !is_silent; }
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
  bool take_claims(const ClusterSnapshot& snapshot);
  [[nodiscard]] bool is_another_story(const Reservation& claim) const;
  void take_claim(const Reservation& claim, TurnClaim kind);
  MaintenanceTurn& turn_of(NodeId id, WallTime since);
  void follow_turns(const ClusterSnapshot& snapshot);
  void find_end(bool is_listed);

  std::vector<std::string> holders_;  ///< Empty if there is no maintenance.
  std::optional<MaintenanceRun> run_;
  WallTime claimed_at_;  ///< When a claim was last listed that is not of that run.
  std::map<NodeId, MaintenanceTurn> turns_;
  WallTime started_at_;
  std::optional<WallTime> ended_at_;
  std::map<NodeId, ClusterTime> starts_;  ///< Each node's start time, as of the previous snapshot.
  std::string boot_;
  WallTime now_;
};

}  // namespace faultline::judge
