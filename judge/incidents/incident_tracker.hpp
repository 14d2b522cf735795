#pragma once

#include <deque>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "judge/alerts/alert_expectations.hpp"
#include "judge/alerts/alert_story.hpp"
#include "judge/incidents/consistency.hpp"
#include "judge/incidents/downtime.hpp"
#include "judge/incidents/effect.hpp"
#include "judge/incidents/other_causes.hpp"
#include "judge/incidents/phases.hpp"
#include "judge/incidents/rebuild_story.hpp"
#include "judge/incidents/series.hpp"
#include "judge/incidents/story.hpp"
#include "judge/incidents/window.hpp"

namespace faultline::judge {

/// Follows one incident until it has healed, the probe has read back its writes, and the checks of
/// its runs have reported.
class IncidentTracker {
 public:
  /// Starts by replaying `recent`, the latest samples, which may begin long before the incident.
  /// Here and below, `nodes` are all nodes of the cluster.
  IncidentTracker(Incident incident, const std::deque<Sample>& recent,
                  const std::vector<NodeView>& nodes);

  void add(const Sample& sample, const std::vector<NodeView>& nodes);
  void add(const report::Event& event);
  /// Ends the report's window early, at `at`.
  void interrupt(WallTime at, Ending why);
  /// Closes the incident at once, because no more samples will come.
  void abandon(Ending why);
  /// Makes the window go on although the cluster has healed, or end as usual again.
  void keep_open(bool stays_open) { window_.stays_open = stays_open; }
  [[nodiscard]] bool has_healed() const { return window_.well_since.has_value(); }
  /// Returns the nodes that have failed without a fault.
  [[nodiscard]] const auto& failed_nodes() const { return other_causes_.nodes(); }

  [[nodiscard]] Incident& incident() { return incident_; }
  [[nodiscard]] const Incident& incident() const { return incident_; }
  [[nodiscard]] const Baseline& baseline() const { return baseline_; }
  /// Returns whether the report's window has not ended yet.
  [[nodiscard]] bool is_open() const { return window_.is_open(); }
  /// Returns whether the incident's results are final.
  [[nodiscard]] bool is_closed() const { return closed_at_.has_value(); }

  /// Returns whether writes were lost, reads were stale or data was unavailable, or that is unseen.
  [[nodiscard]] bool has_findings() const;

  /// Returns the incident as a snapshot's judgement shows it.
  [[nodiscard]] IncidentView view() const;
  /// Returns a report for each run, with that run's expectations. The incident's own comes first.
  [[nodiscard]] std::vector<report::Report> reports() const;

 private:
  /// Holds a fault's effect until the next fault began. `lost_most` also stops at the fault's end.
  struct FaultEffect {
    Effect until_next;
    Count lost_before;  ///< Ranges without quorum before the fault.
    Count lost_most;
    bool was_shown = false;  ///< The database has shown the effect, at whatever time.
  };

  void measure(const Sample& sample, const std::vector<NodeView>& nodes);
  void measure_faults(const Sample& sample, const ClientRow* row, bool after_gap,
                      const std::vector<NodeView>& nodes);
  void tell(const Sample& sample, const std::vector<NodeView>& nodes);
  void close(WallTime at);
  [[nodiscard]] const Sample* before() const { return last_ ? &*last_ : nullptr; }
  /// Returns the report without its long lists. `run` is null if there is no run.
  [[nodiscard]] report::Report figures(const ExperimentView* run) const;
  [[nodiscard]] report::Report report(const ExperimentView* run) const;
  [[nodiscard]] report::Run run_of(const ExperimentView& run) const;
  /// Returns why a fault that is over says nothing about the cluster, if so.
  [[nodiscard]] std::optional<std::string> doubt_about(const FaultView& fault) const;
  [[nodiscard]] report::Fault fault_of(const FaultView& view) const;
  [[nodiscard]] std::vector<std::string> notes() const;

  Incident incident_;
  Window window_;
  Baseline baseline_;
  ClientSource source_ = ClientSource::none;
  std::optional<Sample> last_;
  std::optional<Sample> at_start_;  ///< The last sample before the first fault.
  std::optional<ClientRow> clients_;
  Count lost_;  ///< Ranges without quorum, when they were last counted.
  std::optional<WallTime> ranges_hit_at_;
  Coverage coverage_;
  Effect effect_;
  DowntimeMeter downtime_;
  Outages outages_;  ///< The result of `downtime_` as of the last sample.
  std::map<std::string, FaultEffect> fault_effects_;
  Dips dips_;
  NodeMeter node_meter_;
  WriteCheck write_check_;
  std::vector<Partition> partitions_;
  Story story_;
  Phases phases_;
  RebuildStory rebuild_;
  OtherCauses other_causes_;
  std::vector<report::Absence> absences_;
  std::map<NodeId, NodeCode> absence_codes_;
  AlertStory alerts_{incident_.started_at};
  AlertExpectations expected_alerts_;
  Charts charts_;
  std::vector<report::Event> events_;
  std::int64_t events_seen_ = 0;
  bool damaged_ = false;
  report::Cluster cluster_;
  report::Layout layout_;
  std::optional<WallTime> closed_at_;
};

}  // namespace faultline::judge
