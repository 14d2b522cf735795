#pragma once

#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "judge/alert_track.hpp"
#include "judge/expectations.hpp"
#include "judge/incident.hpp"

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
    bool is_cut_off = false;  ///< The faults of a later step have begun.
  };

  void add(const Sample& sample, const Incident& incident);
  /// Returns whether the report must wait, because Prometheus may still decide an expectation.
  [[nodiscard]] bool is_awaited(WallTime now) const;
  /// Returns a finding for each condition of the run's `expect.alerts`.
  [[nodiscard]] std::vector<Finding> findings_of(const ExperimentView& run) const;

 private:
  std::map<std::pair<std::string, std::size_t>, Watch> watches_;  ///< By run and entry.
};

}  // namespace faultline::judge
