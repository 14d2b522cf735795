#pragma once

#include <optional>
#include <string>
#include <vector>

#include "common/cluster/snapshot.hpp"

namespace faultline::judge {

/// Holds the judge's current time, which never goes back, and maps chaosd's times onto its axis.
struct JudgeTime {
  WallTime at;
  milliseconds shift{0};  ///< How far the clock was set back.
  /// The start of a gap in the snapshots, if no earlier snapshot has news of chaosd from after it.
  std::optional<WallTime> unheard_since;

  [[nodiscard]] bool can_place(WallTime time) const { return shift.count() == 0 && time <= at; }
  [[nodiscard]] WallTime local(WallTime time) const { return can_place(time) ? time : at; }
  /// Returns the start of a newly listed fault or run. If the clocks disagree, that is the earliest
  /// time at which it can have begun unnoticed, so that a gap counts as part of it.
  [[nodiscard]] WallTime local_start(WallTime time) const {
    return can_place(time) ? time : unheard_since.value_or(at);
  }
};

/// The id of an unplanned incident is this prefix and the time of its start.
inline constexpr std::string_view kFailurePrefix = "i-";

/// Holds the faults and experiment runs that overlap in time. Trouble without a fault has neither.
struct Incident {
  std::vector<FaultView> faults = {};  ///< Sorted by start time.
  std::vector<ExperimentView> runs = {};
  WallTime started_at = {};  ///< The first fault's start, or the run's if trouble came earlier.

  [[nodiscard]] bool is_planned() const { return !faults.empty() || !runs.empty(); }
  /// Returns whether it has only runs, which have injected nothing so far.
  [[nodiscard]] bool lacks_faults() const { return faults.empty() && !runs.empty(); }
  /// Returns the id of the first run ("e-3.1"), else of the first fault, else "i-" and the start.
  [[nodiscard]] std::string id() const;
  /// Returns when the last fault or run ended, or nothing while one goes on.
  [[nodiscard]] std::optional<WallTime> ended_at() const;
  /// Returns the times at which faults began and ended.
  [[nodiscard]] std::vector<WallTime> changes() const;

  /// Updates the faults and runs from what chaosd lists. An open fault that is no longer listed
  /// ends at its deadline, and such a run ends now. Both keep their state.
  void update(const ClusterSnapshot& snapshot, JudgeTime now);
  /// Takes the results of the runs' checks. Those of a run that is no longer listed cannot tell.
  void update_checks(const ClusterSnapshot& snapshot);
  [[nodiscard]] bool awaits_checks() const;
};

[[nodiscard]] std::string id_of(const ExperimentView& run);
[[nodiscard]] bool belongs_to(const FaultView& fault, const ExperimentView& run);
/// Returns whether `fault` is not part of `run`, although the run has faults in the incident.
[[nodiscard]] bool is_beside(const FaultView& fault, const ExperimentView& run,
                             const Incident& incident);
/// Returns the fault with its start moved to `began`. It takes effect and expires as much later.
[[nodiscard]] FaultView starting_at(FaultView fault, WallTime began);
/// Returns the fault or run with its times moved onto the judge's time axis.
[[nodiscard]] FaultView as_of(const FaultView& listed, JudgeTime now);
[[nodiscard]] ExperimentView as_of(ExperimentView run, JudgeTime now);

}  // namespace faultline::judge
