#pragma once

#include <optional>
#include <vector>

#include "judge/alerts/alert_track.hpp"
#include "judge/incidents/downtime.hpp"
#include "judge/incidents/incident.hpp"
#include "judge/sample.hpp"

namespace faultline::judge {

/// Holds the facts behind the outcome of an incident's alerts.
struct AlertNotice {
  const AlertTrack& track;
  const Outages& outages;
  bool is_over = false;
  bool goes_on = false;  ///< The last outage has not ended.
  bool has_gap = false;  ///< Alerts were not seen in a time that matters.
  bool has_any_fired = false;
  std::optional<AlertTrack::Firing> first = {};  ///< Of the first outage, or else of the incident.
  std::int64_t missed = 0;                       ///< The outages for which no alert fired.
  OutageTimes unalerted = outages.of_data;
};

/// Compares all alerts of an incident with its outages, whatever a scenario expects. Alerts with
/// the severity `info` or `none` are shown, but do not count as a notice of an outage.
class AlertStory {
 public:
  explicit AlertStory(WallTime started) : track_(started) {}

  /// Takes a sample and the outages until then, and returns the new lines of the story.
  std::vector<StoryLine> add(const Sample& sample, const Incident& incident,
                             const Outages& outages);
  /// Returns whether the report must wait, because Prometheus may not have noticed all yet.
  [[nodiscard]] bool is_awaited(WallTime now) const;
  /// Returns nothing if the exporter reads no alerts. `is_over`: no sample will follow. `notes` is
  /// what a run says of the rules that it is about.
  [[nodiscard]] std::optional<AlertFindings> findings(const Outages& outages, bool is_over,
                                                      const std::string& notes) const;

 private:
  AlertTrack track_;
  bool is_on_ = false;
  WallTime troubled_until_;  ///< The last end of a fault or an outage.
  std::size_t lines_count_ = 0;
};

}  // namespace faultline::judge
