#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>

#include "exporter/observe/evidence/disturbances.hpp"
#include "exporter/observe/evidence/first_look.hpp"
#include "exporter/observe/evidence/send_queues.hpp"
#include "exporter/observe/evidence/stuck_writes.hpp"
#include "exporter/observe/evidence/usual_backlog.hpp"

namespace faultline::observe {

/// Tracks one period in which some node is doubted, which means that it may still lack writes.
struct CatchUpWait {
  ObserverTime since;
  bool is_unnamed = false;      ///< There is a backlog that no returned node explains.
  ObserverTime behind_at = {};  ///< When the gauges last showed that a node is behind.
  /// The only evidence was log entries or probed followers, which a down node also causes.
  bool is_in_logs = false;
  std::set<NodeId> behind = {};  ///< The nodes that were behind at the last run.
  std::int64_t snapshots_most = 0;
  std::int64_t entries_most = 0;
  std::set<NodeId> stuck = {};  ///< The nodes that had stuck writes in this period.
  ObserverTime stuck_at = {};   ///< When a node was last added to `stuck`.
};

/// Holds what the catch-up rule keeps from one run of the observer to the next.
struct CatchUpMemory {
  ProgressByFollower progress;
  ObserverTime all_read_at;  ///< When the gauges of all nodes were last available.
  UsualBacklog usual;
  SendQueues queues;
  FirstLook first_look;
  CatchUpWait wait;
  StuckWrites stuck;
  QuorumCounts quorums;
};

/// Says which nodes are up but may be unable to acknowledge writes.
struct DoubtedFollowers {
  CatchUp catch_up;
  std::set<NodeId> doubted;                   ///< These nodes may lack writes.
  std::set<NodeId> stuck;                     ///< These nodes report stuck writes.
  std::optional<ObserverTime> counted_after;  ///< Of the oldest gauges; empty if none were read.
  std::string rests_on;          ///< What a yes rests on, if the evidence is weaker than usual.
  std::string unstuck_rests_on;  ///< The same for the evidence that no writes are stuck.
  std::string wait_for;          ///< The advice to the user while some nodes are doubted.
  bool is_overruled = false;     ///< --catch-up.limit has ended the wait.
  std::string unread;            ///< Which Raft metrics could not be read; empty if all could.
  milliseconds unread_for{0};
};

/// Holds what the catch-up rule has found in one run, before it is put into words.
struct CatchUpFindings {
  RaftBacklog backlog;
  bool any_down = false;
  std::int64_t in_flight = 0;     ///< Up to this many entries are normal at this load.
  bool lags = false;              ///< There are more entries than usual.
  bool probes = false;            ///< More followers are probed than usual.
  std::set<NodeId> holding = {};  ///< Leaders whose send queues are too long.
  bool is_masked = false;         ///< Replicas that are down may explain what the gauges show.
  bool stays_unread = false;      ///< The missing gauges are overdue.
  std::set<NodeId> alarmed = {};  ///< Leaders whose backlog alone is enough for a doubt.
  /// Set if only the entries are too many: they become usual after staying level for this long.
  std::optional<milliseconds> level_for = {};
};

/// Holds the result of `follow_catch_up`.
struct CaughtUp {
  DoubtedFollowers followers;
  Stalls stalls;
  RaftBacklog backlog;
};

/// Finds the nodes that are up but may be unable to acknowledge writes, by the rule at the top of
/// catch_up.cpp. It notes in `seen` which returns need proof, and which have had it. `limit` is the
/// value of --catch-up.limit.
[[nodiscard]] CaughtUp follow_catch_up(CatchUpMemory& memory, Disturbances& seen,
                                       const Nodes& nodes, const Opinions& opinions,
                                       const Readings& readings, milliseconds limit,
                                       ObserverTime now);

}  // namespace faultline::observe
