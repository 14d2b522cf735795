#pragma once

#include <deque>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "common/report/formats.hpp"
#include "judge/consistency.hpp"
#include "judge/effect.hpp"
#include "judge/other_causes.hpp"
#include "judge/phases.hpp"
#include "judge/series.hpp"
#include "judge/story.hpp"
#include "judge/window.hpp"
#include "judge/write_check.hpp"

namespace faultline::judge {

/// A sample with the events that came with it.
struct Moment {
  Sample sample;
  std::vector<report::Event> events = {};
};

/// Follows one incident: until it has healed, and then until its writes have been read back.
class IncidentTracker {
 public:
  /// `recent`: what was seen until now, which may begin long before the incident. `nodes`, here and
  /// below: those of the cluster.
  IncidentTracker(Incident incident, const std::deque<Moment>& recent,
                  const std::vector<NodeView>& nodes);

  void add(const Sample& sample, const std::vector<NodeView>& nodes);
  void add(const report::Event& event);
  /// Another incident begins at `at`.
  void interrupt(WallTime at);

  [[nodiscard]] Incident& incident() { return incident_; }
  [[nodiscard]] const Incident& incident() const { return incident_; }
  [[nodiscard]] const Baseline& baseline() const { return baseline_; }
  /// Its window has not ended.
  [[nodiscard]] bool is_open() const { return window_.is_open(); }
  /// Nothing changes any more.
  [[nodiscard]] bool is_closed() const { return closed_at_.has_value(); }

  /// Writes were lost, reads were stale or ranges had no quorum; or that was not seen.
  [[nodiscard]] bool has_findings() const;

  [[nodiscard]] IncidentView view() const;
  /// One for each of its runs, with the expectations of that run; the incident's own is the first.
  [[nodiscard]] std::vector<report::Report> reports() const;
  /// The one of those with this fault or run, which the incident has.
  [[nodiscard]] report::Report report_of(std::string_view id) const;
  /// The same reports as a list has them.
  [[nodiscard]] std::vector<report::Entry> entries() const;

 private:
  /// What followed a fault: until the next one began, and also until its own end.
  struct FaultEffect {
    Effect until_next;
    Count lost_before;  ///< Ranges without quorum.
    Count lost_most;
  };

  void measure(const Sample& sample, const std::vector<NodeView>& nodes);
  void measure_faults(const Sample& sample, const ClientRow* row, bool after_gap);
  void tell(const Sample& sample, const std::vector<NodeView>& nodes);
  void close(WallTime at);
  /// One for each report.
  [[nodiscard]] std::vector<const ExperimentView*> runs() const;
  /// The report without its long lists. `run`: null if there is none.
  [[nodiscard]] report::Report figures(const ExperimentView* run) const;
  [[nodiscard]] report::Report report(const ExperimentView* run) const;
  [[nodiscard]] report::Fault fault_of(const FaultView& view) const;
  [[nodiscard]] std::vector<std::string> notes() const;

  Incident incident_;
  Window window_;
  Baseline baseline_;
  ClientSource source_ = ClientSource::none;
  std::optional<Sample> last_;
  std::optional<Sample> at_start_;  ///< The last one before the first fault.
  std::optional<ClientRow> clients_;
  Count lost_;  ///< Ranges without quorum, when they were last counted.
  std::optional<WallTime> not_live_at_;
  std::optional<WallTime> ranges_hit_at_;
  Coverage coverage_;
  Effect effect_;
  std::map<std::string, FaultEffect> fault_effects_;
  Dips dips_;
  NodeMeter node_meter_;
  WriteCheck write_check_;
  Consistency consistency_;
  Story story_;
  Phases phases_;
  OtherCauses other_causes_;
  std::string place_;  ///< See `Causes`.
  Charts charts_;
  std::vector<report::Event> events_;
  std::int64_t events_seen_ = 0;
  bool damaged_ = false;
  report::Cluster cluster_;
  Count ranges_;
  std::optional<WallTime> closed_at_;
};

}  // namespace faultline::judge
