#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <vector>

#include "exporter/observe/backlog_counts.hpp"
#include "exporter/observe/impact_basis.hpp"
#include "exporter/observe/raft_backlog.hpp"
#include "exporter/observe/returns.hpp"
#include "exporter/observe/stuck_writes.hpp"

namespace faultline::observe {

/// A time in which some node is doubted.
struct CatchUpWait {
  WallTime since;
  bool is_unnamed = false;       ///< There is a backlog that no return explains.
  WallTime behind_at = {};       ///< When the gauges last showed that somebody is behind.
  bool is_in_logs = false;       ///< They showed it by what a node that is down spoils.
  std::set<NodeId> behind = {};  ///< At the last look.
  std::int64_t snapshots_most = 0;
  std::int64_t entries_most = 0;
  std::set<NodeId> stuck = {};  ///< At any time.
  WallTime stuck_at = {};       ///< When the last of these was added.
};

/// What is kept from one run to the next.
struct CatchUpMemory {
  NodeHistories histories;
  ProgressByFollower progress;
  std::optional<WallTime> looked_at;
  WallTime watched_since;  ///< Without a gap.
  WallTime all_read_at;    ///< When no node's gauges were last missing.
  WallTime returned_at;    ///< The last return of any node.
  WallTime outage_at;      ///< When a range was last without quorum.
  BacklogCounts counts;
  bool counts_in_doubt = false;  ///< They were made while some node was doubted.
  bool counts_by_status = false;
  std::optional<BacklogCount> usual;
  CatchUpWait wait;
  StuckWrites stuck;
  QuorumCounts quorums;
};

/// What the rule has found, for catch_up_words.cpp.
struct CatchUpFindings {
  RaftBacklog backlog;
  std::set<NodeId> present = {};
  bool any_down = false;
  std::int64_t in_flight = 0;     ///< So many entries are no backlog at this load.
  bool lags = false;              ///< There are more entries than usual.
  bool probes = false;            ///< More followers are probed than usual.
  bool holds_back = false;        ///< The send queues are long.
  bool is_masked = false;         ///< Replicas that are down may explain what the gauges show.
  bool stays_unread = false;      ///< The missing gauges have had the time to arrive.
  std::set<NodeId> alarmed = {};  ///< Leaders whose backlog needs no return to be doubted.
  /// Not empty: only the entries are too many, and they become usual by staying level so long.
  std::optional<milliseconds> level_for = {};
};

struct CaughtUp {
  Followers followers;
  Stalls stalls;
  CatchUpMemory kept;
};

/// Which nodes may be unable to acknowledge writes. `limit` is that of --catch-up.limit. Pure.
[[nodiscard]] CaughtUp follow_catch_up(CatchUpMemory memory, const Nodes& nodes,
                                       const Opinions& opinions, const Readings& readings,
                                       milliseconds limit, WallTime now);

/// Adds the sentences: what is waited for, or what a yes rests on.
void describe_catch_up(Followers& followers, const CatchUpFindings& found, const CatchUpWait& wait,
                       const StuckWrites& stuck);

}  // namespace faultline::observe
