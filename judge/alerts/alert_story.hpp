#pragma once

#include <optional>
#include <vector>

#include "judge/alerts/alert_track.hpp"
#include "judge/incidents/incident.hpp"
#include "judge/incidents/outage_times.hpp"
#include "judge/sample.hpp"

namespace faultline::judge {

/// Compares all alerts of an incident with its outages, whatever a scenario expects. Alerts with
/// the severity `info` or `none` are shown, but do not count as a notice of an outage.
class AlertStory {
 public:
  explicit AlertStory(WallTime started) : track_(started) {}

  /// Takes a sample and the outages until then, and returns the new lines of the story.
  std::vector<StoryLine> add(const Sample& sample, const Incident& incident,
                             const OutageTimes& outages);
  void set_outages(const OutageTimes& outages);
  /// Returns whether the report must wait, because Prometheus may not have noticed all yet.
  [[nodiscard]] bool is_awaited(WallTime now) const;
  /// Returns nothing if the exporter reads no alerts. `is_over`: no sample will follow. `notes` is
  /// what a run says of the rules that it is about.
  [[nodiscard]] std::optional<AlertFindings> findings(bool is_over, const std::string& notes) const;

 private:
  /// Returns the spans in which alerts that count were firing, by their start.
  [[nodiscard]] std::vector<TimeSpan> firing() const;
  /// Returns when the first alert fired that was firing during `outage`, or just after it.
  [[nodiscard]] std::optional<WallTime> notice_of(const OutagePeriod& outage) const;
  [[nodiscard]] DurationSpan unalerted() const;
  [[nodiscard]] std::string name_of_alert_at(WallTime fired) const;
  [[nodiscard]] std::string sentence_of(const AlertHistory& alert, bool is_over) const;
  void judge_outages(AlertFindings& findings, bool is_over) const;
  void judge_without_outage(AlertFindings& findings, bool is_over) const;
  [[nodiscard]] std::string remarks(bool has_fired) const;

  AlertTrack track_;
  bool is_on_ = false;
  OutageTimes times_;
  std::vector<OutagePeriod> outages_;  ///< The periods of `times_`.
  WallTime troubled_until_;            ///< The last end of a fault or an outage.
  std::size_t lines_count_ = 0;
};

}  // namespace faultline::judge
