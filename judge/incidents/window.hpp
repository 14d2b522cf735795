#pragma once

#include <chrono>
#include <optional>
#include <string>

#include "judge/incidents/incident.hpp"
#include "judge/sample.hpp"

namespace faultline::judge {

inline constexpr std::chrono::seconds kBefore{30};  ///< A report starts this long before its fault.
/// A report ends this long after its last fault at the latest, even if the cluster has not healed.
inline constexpr std::chrono::minutes kLimit{10};
/// chaosd may report a fault up to this long after it began.
inline constexpr std::chrono::seconds kHeardLate{30};
/// The report of an unplanned incident ends after this time, and the next one begins.
inline constexpr std::chrono::hours kUnplannedLimit{24};
/// An unplanned incident goes on if its failure may have recurred within this time of its end.
inline constexpr std::chrono::minutes kFlapsWithin{2};

/// Names what keeps a cluster from counting as healed, or a report from being complete.
FAULTLINE_ENUM(ObstacleCode, no_quorum, tables_silent, quorum_suspected, clients_below,
               underreplicated, catching_up, not_live, none_responds, fault_open, node_unsure, cut,
               not_available, replication_unknown, scenario_runs, awaits_clients, awaits_alerts,
               just_healed);

/// Holds such a reason, with the members that its words need.
struct Obstacle {
  ObstacleCode code;
  std::int64_t count = 0;  ///< Of ranges, tables or nodes.
  NodeId node = {};
  const FaultView* fault = nullptr;
  const Verdict* verdict = nullptr;
};

/// Says why a window ends.
FAULTLINE_ENUM(Ending, healed, no_fault, limit_reached, day_over, failure_went_on, next_fault,
               other_cluster);

/// Returns what is known to be wrong, if anything is. A test waits for its nodes to return, but an
/// unplanned incident is also over when they have been replaced.
[[nodiscard]] std::optional<Obstacle> trouble_of(const Sample& sample, bool clients_fail,
                                                 bool is_planned = true);

/// Returns why the cluster does not count as healed, if so. The result points into the snapshot.
[[nodiscard]] std::optional<Obstacle> why_not_healed(const Sample& sample,
                                                     const ClusterSnapshot& snapshot);

/// Tracks the span of time that a report covers, and when everything had healed.
struct Window {
  WallTime from = {};
  WallTime to = {};
  report::State state = report::State::running;
  std::string reason = {};  ///< Why the report is not complete.
  /// Since when nothing has been wrong and all faults and runs have been over.
  std::optional<WallTime> well_since = {};
  /// Since when nothing has been wrong, even if a fault was open or a run went on.
  std::optional<WallTime> fine_since = {};
  std::optional<WallTime> wrong_at = {};     ///< When something was last seen to be wrong.
  std::optional<ObstacleCode> awaited = {};  ///< What keeps it open even if all has healed.
  bool stays_open = false;                   ///< Only a limit ends it.

  [[nodiscard]] bool is_open() const { return state == report::State::running; }
  /// Ends the window if `sample` comes too long after the last fault, or after all was well.
  void check_end(const Sample& sample, const Incident& incident);
  /// Extends the window to `sample`, and ends it once the cluster has been healed for long enough.
  void add(const Sample& sample, const Incident& incident, bool clients_below, bool after_gap);
  /// Ends the window at `at`. If the cluster has not healed, the report is incomplete with `why`.
  void end(WallTime at, Ending why);
};

}  // namespace faultline::judge
