#pragma once

#include <optional>
#include <string>
#include <vector>

#include "common/cluster/snapshot.hpp"

namespace faultline::judge {

/// The times of chaosd on the judge's time axis, which never goes back.
struct Now {
  WallTime at;
  milliseconds shift{0};  ///< By so much the clock was set back.
  [[nodiscard]] WallTime local(WallTime time) const {
    return shift.count() > 0 || time > at ? at : time;
  }
};

/// Faults and runs of experiments that overlap in time; or none, for trouble that came by itself.
struct Incident {
  std::vector<FaultView> faults = {};  ///< By their start.
  std::vector<ExperimentView> runs = {};
  WallTime started_at = {};  ///< Of the first fault; of the run if something was wrong before that.

  [[nodiscard]] bool has_report() const { return !faults.empty() || !runs.empty(); }
  /// Of the first run, "e-3.1"; else of the first fault.
  [[nodiscard]] std::string id() const;
  [[nodiscard]] bool has(std::string_view id) const;
  /// Empty: a fault is open, or a run goes on.
  [[nodiscard]] std::optional<WallTime> ended_at() const;
  /// The same without the time in which a run only waited after its last fault.
  [[nodiscard]] std::optional<WallTime> faults_ended_at() const;
  /// When faults began and ended.
  [[nodiscard]] std::vector<WallTime> changes() const;

  /// Takes the states of its faults and runs from what chaosd lists. One that was open and is no
  /// longer listed ends at its deadline, and keeps its state.
  void update(const ClusterSnapshot& snapshot, Now now);
};

[[nodiscard]] std::string id_of(const ExperimentView& run);
[[nodiscard]] bool belongs_to(const FaultView& fault, const ExperimentView& run);
/// The run has faults in the incident, and this is not one of them.
[[nodiscard]] bool is_beside(const FaultView& fault, const ExperimentView& run,
                             const Incident& incident);
/// With its times on the judge's axis.
[[nodiscard]] FaultView as_of(FaultView fault, Now now);
[[nodiscard]] ExperimentView as_of(ExperimentView run, Now now);

}  // namespace faultline::judge
