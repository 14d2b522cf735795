#pragma once

#include <map>
#include <optional>
#include <set>

#include "exporter/observe/evidence/node_record.hpp"
#include "exporter/observe/evidence/raft_backlog.hpp"
#include "exporter/observe/nodes/store_gauges.hpp"

namespace faultline::observe {

/// Holds what the operator has set with the flags --catch-up.*.
struct CatchUpLimits {
  milliseconds wait{0};          ///< Trouble that lasts this long is assumed away; 0 means never.
  std::int64_t backlog = 1'000;  ///< So many entries are outstanding even in an idle cluster.
};

/// Describes the cluster for the detectors of this folder, in one run of the observer.
struct Presence {
  std::set<NodeId> nodes = {};                ///< The members that are not in a disturbance.
  std::map<NodeId, StoreGauges> gauges = {};  ///< Of those of `nodes` that have given any.
  bool any_down = false;          ///< Some replicas are on another node, or on a lost store.
  ObserverTime returned_at = {};  ///< When the last disturbance of any of `nodes` ended.
  ObserverTime watched_since;     ///< Since when the cluster is watched without a gap.
};

/// Finds the nodes that are live, but may lack writes and so be unable to acknowledge new ones.
///
/// 1. A node is awaited when it returns, or gets a snapshot because it is behind. All nodes are
///    awaited when the backlog is far above its limit, and no such node explains that.
/// 2. The wait ends when gauges that were counted after its start show that the node is quiet, that
///    all followers replicate, and that the backlog is within its limit.
/// 3. Where replicas that are down hide the backlog, the wait ends after a minute, and a yes says
///    so. Time excuses nothing else, unless the operator has set a limit.
///
/// It is a plain value, which the observer keeps between its runs.
class CatchUpWatch {
 public:
  void follow(const Nodes& nodes, const Presence& presence, const Readings& readings,
              const CatchUpLimits& limits, ObserverTime now);

  [[nodiscard]] Observation observation_of(NodeId id) const;
  /// Returns what the status shows. A backlog of unknown cause shows only once it has lasted.
  [[nodiscard]] const CatchUp& shown() const { return shown_; }
  [[nodiscard]] const RaftBacklog& backlog() const { return backlog_; }
  /// Returns the nodes that are seen to be behind.
  [[nodiscard]] std::set<NodeId> behind() const;
  /// Returns whether some follower is seen to lack writes. A node that is down may hide that.
  [[nodiscard]] bool lags() const { return !found_.empty(); }
  /// Returns whether the gauges cannot be believed yet, because a node may have returned just
  /// before we began to watch.
  [[nodiscard]] bool is_first_look() const { return is_first_look_; }

 private:
  struct Wait {
    ObserverTime since;
    CatchUpState state = CatchUpState::checking;
    ObserverTime behind_at = {};  ///< When the gauges last showed a backlog.
    bool is_lapse = false;  ///< The node may never have been away, so the status does not name it.
  };
  /// Stands for a backlog that no node explains.
  static constexpr NodeId kAnyNode{0};

  [[nodiscard]] std::vector<Fact> find_backlog(std::int64_t allowed, bool any_down) const;
  [[nodiscard]] CatchUpState state_of(NodeId id, Wait& wait, bool is_hidden,
                                      ObserverTime now) const;
  void follow_first_look(const Presence& presence, ObserverTime now);
  void describe(const Presence& presence, const CatchUpLimits& limits, bool is_hidden,
                ObserverTime now);

  ProgressByFollower progress_;
  RaftBacklog backlog_;
  std::vector<Fact> found_;  ///< What shows that followers lack writes.
  std::map<NodeId, Wait> waits_;
  std::map<NodeId, ObserverTime> proven_;  ///< The last return of each node that was made up for.
  ObserverTime watched_since_;
  ObserverTime all_read_at_;  ///< When the gauges of all nodes were last available.
  bool is_first_look_ = true;
  bool saw_signs_ = false;  ///< A status has shown a backlog in it, and may hide a newer one.
  Observation of_awaited_;
  Observation of_others_;
  CatchUp shown_;
};

/// Returns an observation that allows a yes and names the limit, if the trouble in `seen` has
/// lasted for `lasted`, and that is the operator's `limit` or more. Otherwise returns `seen`.
[[nodiscard]] Observation unless_overruled(Observation seen, milliseconds lasted,
                                           milliseconds limit);

/// Returns the observation for evidence that has been missing for `lasted`.
[[nodiscard]] Observation observe_unread(Fact unread, milliseconds lasted, milliseconds limit);

}  // namespace faultline::observe
