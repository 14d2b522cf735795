#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "judge/alerts/alert_track.hpp"
#include "judge/incidents/expectations.hpp"
#include "judge/incidents/incident.hpp"

namespace faultline::judge {

/// Checks what the runs of one incident expect of alerts.
class AlertExpectations {
 public:
  /// Follows one entry of `expect.alerts` from the first of its faults on.
  struct Watch {
    AlertExpectation expected;
    AlertTrack track;
    std::optional<WallTime> ended_at =
        {};  ///< When the last of its faults, or their outage, ended.
    std::optional<WallTime> faults_ended_at = {};
    bool is_cut_off = false;              ///< The faults of a later step have begun.
    std::set<std::string> left_out = {};  ///< The pages that were firing before the faults.
    std::string hopeless = {};            ///< Why none of the rules can fire, once that is sure.
    milliseconds earlier_hold = milliseconds::max();  ///< The least `for` of earlier alerts.
  };

  void add(const Sample& sample, const Incident& incident);
  /// Returns whether the report must wait, because Prometheus may still decide an expectation.
  [[nodiscard]] bool is_awaited(WallTime now) const;
  /// Returns a finding for each condition of the run's `expect.alerts`.
  [[nodiscard]] std::vector<Finding> findings_of(const ExperimentView& run) const;
  /// Says which alerts the run took for pages, which of its rules can see nothing, and for which
  /// size of cluster its result holds.
  [[nodiscard]] std::string notes_on(const ExperimentView& run,
                                     const report::Cluster& cluster) const;
  /// Returns how far the entries that name a step are decided, or nothing if there is none.
  [[nodiscard]] std::optional<std::vector<AlertProgress>> progress() const;

 private:
  WallTime now_;                                                  ///< The time of the last sample.
  std::map<std::pair<std::string, std::size_t>, Watch> watches_;  ///< By run and entry.
};

}  // namespace faultline::judge
