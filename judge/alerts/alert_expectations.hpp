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

/// Follows one entry of `expect.alerts` from the first of its faults on.
struct AlertWatch {
  AlertExpectation expected;
  AlertTrack track;
  std::optional<WallTime> ended_at = {};  ///< When the last of its faults, or their outage, ended.
  std::optional<WallTime> faults_ended_at = {};
  bool is_cut_off = false;                   ///< The faults of a later step have begun.
  std::set<std::string> left_out = {};       ///< The pages that were firing before the faults.
  std::optional<std::string> hopeless = {};  ///< Why none of the rules can fire, once that is sure.
  milliseconds earlier_hold = milliseconds::max();  ///< The least `for` of earlier alerts.
};

FAULTLINE_ENUM(AlertCondition, fires_within_s, resolves_within_s, silent);
/// Says what the alerts did, as far as a condition is about it.
FAULTLINE_ENUM(AlertCourse, fired, not_fired, silent, not_resolved, still_firing, resolved);
/// Says why a condition cannot be called met.
FAULTLINE_ENUM(AlertDoubt, none, not_injected, unseen, rules_changed, no_rule, rule_failed,
               active_before, left_out, blind, not_fired, fault_open, too_early);

/// Holds what was found for one condition.
struct AlertResult {
  AlertCondition condition;
  AlertCourse course;
  TimeSpan needed;  ///< Alerts must have been seen for all of this time.
  std::chrono::seconds limit{0};
  milliseconds time{0};  ///< Until an alert fired, or for which one outlasted the faults.
  std::optional<WallTime> due = {};
  bool is_seen = false;  ///< This and the next are as in `Finding`.
  bool broken = false;
  AlertDoubt doubt = AlertDoubt::none;
};

/// Checks what the runs of one incident expect of alerts.
class AlertExpectations {
 public:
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
  WallTime now_;  ///< The time of the last sample.
  std::map<std::pair<std::string, std::size_t>, AlertWatch> watches_;  ///< By run and entry.
};

}  // namespace faultline::judge
