#pragma once

#include <deque>
#include <map>
#include <optional>
#include <vector>

#include "judge/incidents/incident_tracker.hpp"

namespace faultline::judge {

/// Decides where one incident ends and the next begins, and holds the trackers of those that are
/// not closed. `recent` are the latest samples, and `nodes` all nodes of the cluster.
class Incidents {
 public:
  using Recent = std::deque<Sample>;

  /// Adds a newly listed fault or run to the open incident, or begins another with it.
  void take(Incident news, const Recent& recent, const std::vector<NodeView>& nodes);
  /// Begins an unplanned incident at `since`, or continues the last one if its failure has
  /// recurred.
  void take_failure(WallTime since, const Recent& recent, const std::vector<NodeView>& nodes);
  /// Gives every tracker the sample that follows `before`.
  void add(const Sample& before, const Sample& sample, const std::vector<NodeView>& nodes);
  void add(const report::Event& event);
  /// Closes the unplanned incidents. Tests go on, because they must say that the cluster was lost.
  void leave_cluster();
  /// Removes the trackers that have closed, in order, and returns their reports.
  [[nodiscard]] std::vector<report::Report> take_closed();

  /// Returns when the oldest incident began that may still get a report.
  [[nodiscard]] std::optional<WallTime> oldest_start() const;
  [[nodiscard]] IncidentTracker* open() {
    return !trackers.empty() && trackers.back().is_open() ? &trackers.back() : nullptr;
  }

  std::deque<IncidentTracker> trackers;  ///< Oldest first. Only the last one can be open.

 private:
  /// Holds a copy of a tracker, and a time that goes with it.
  struct Copy {
    IncidentTracker tracker;
    WallTime at;
  };

  void join(IncidentTracker& current, Incident news, const Recent& recent,
            const std::vector<NodeView>& nodes);

  /// The open tracker as it was before each new trouble `at`, which may be that of the next fault.
  std::deque<Copy> before_trouble_;
  /// The last unplanned incident, kept open in case it recurs. Its own tracker was last open `at`.
  std::optional<Copy> may_recur_;
  std::map<NodeId, NodeCode> failed_;  ///< The nodes that had failed in it until then.
};

}  // namespace faultline::judge
