#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "common/base/clock.hpp"
#include "common/cluster/names.hpp"

namespace faultline {

// These types describe the alerts of the user's Prometheus. schema/stream.schema.json documents
// each field. All times are by the exporter's clock.

using AlertLabels = std::map<std::string, std::string>;

/// A match with this label asks for pages. No alert has it, because Prometheus reserves such names.
inline constexpr const char* kPagesLabel = "__pages__";

/// After a step with `alerts_decided`, the next one waits at most this long for Prometheus.
inline constexpr std::chrono::seconds kAlertsAwaitedMax{600};

/// Says what a scenario expects of the alerts that have all labels of `match`.
struct AlertExpectation {
  AlertLabels match = {};
  std::optional<std::chrono::seconds> fires_within = {};     ///< After the first fault.
  std::optional<std::chrono::seconds> resolves_within = {};  ///< After the last fault has ended.
  std::optional<bool> silent = {};
  std::optional<std::int64_t> step = {};  ///< Only this step's faults count. It counts from 1.
  std::optional<bool> pages = {};         ///< It is about the alerts that page somebody.
  FAULTLINE_FIELDS(match, kOnlyIfSet, fires_within, resolves_within, silent, step, pages);
  /// Returns the match of its AlertSelection.
  [[nodiscard]] AlertLabels selected() const;
};

FAULTLINE_ENUM(AlertState, pending, firing);

/// Stands for the alerts of one rule that became active in the same evaluation.
struct ActiveAlert {
  std::string name;
  std::string severity;
  std::string summary;  ///< The start of one alert's annotation `summary`.
  AlertState state = AlertState::pending;
  WallTime active_at;
  WallTime fires_at;     ///< The first evaluation after `hold`. It may lie in the future.
  milliseconds hold{0};  ///< The rule's `for`.
  FAULTLINE_FIELDS(name, severity, summary, state, active_at, fires_at, hold);
};

/// Describes the rules of a selection that cannot fire, because their selectors have no series.
struct BlindRules {
  std::int64_t count = 0;
  milliseconds needs{0};      ///< With series, none of them would fire for a shorter fault.
  std::string sentence = {};  ///< Names the first of them, and the labels that do exist.
  /// With series, none of them would fire sooner after a fault began.
  std::optional<milliseconds> fires_after = {};
  FAULTLINE_FIELDS(count, needs, sentence, kOnlyIfSet, fires_after);
};

/// Holds the alerts that have some labels, and the health of the rules that can produce them.
struct AlertSelection {
  AlertLabels match = {};
  std::int64_t rules = 0;
  std::string unsure_label = {};  ///< A label of `match` that none of the rules is known to give.
  std::string digest = {};        ///< Changes when the definition of one of the rules does.
  std::optional<WallTime> evaluated_at = {};  ///< The rules have been evaluated since this time.
  milliseconds interval{0};                   ///< The time between two evaluations.
  std::string failure = {};                   ///< Names a rule that fails, with its error.
  std::string stall = {};                     ///< Names a rule that is not being evaluated.
  std::vector<ActiveAlert> active = {};       ///< The newest first.
  std::optional<WallTime> cut_at = {};        ///< Alerts that are not newer may be left out.
  std::string pages = {};                     ///< Says which rules were taken for pages.
  std::optional<BlindRules> blind = {};
  std::optional<std::int64_t> unchecked = {};  ///< Counts the rules that may be blind as well.
  /// How long its alerts may keep firing after their cause has ended, up to `kAlertsAwaitedMax`.
  std::optional<milliseconds> keeps_firing = {};
  std::string node_counts = {};  ///< Names the rules that compare a count of nodes with a number.
  FAULTLINE_FIELDS(match, rules, unsure_label, digest, evaluated_at, interval, failure, stall,
                   active, cut_at, kOnlyIfSet, pages, blind, unchecked, keeps_firing, node_counts);
};

/// Holds the last good answer of Prometheus.
struct AlertsView {
  static constexpr const char* kPath = "/api/v1/alerts";
  std::optional<WallTime> read_at = {};  ///< Empty if there has been no good answer.
  std::string error = {};                ///< Why the last read failed; empty if it did not.
  std::optional<milliseconds> scrape_interval = {};
  AlertSelection all = {};
  std::vector<AlertSelection> selections = {};        ///< One for each match that a run expects.
  std::optional<milliseconds> evaluation_delay = {};  ///< How far the rules look into the past.
  FAULTLINE_FIELDS(read_at, error, scrape_interval, all, selections, kOnlyIfSet, evaluation_delay);
};

/// A span of time in which an alert was pending or firing.
struct AlertSpan {
  AlertState state = AlertState::pending;
  WallTime from;
  std::optional<WallTime> to = {};  ///< Empty if it lasted until `AlertFindings::read_until`.
  FAULTLINE_FIELDS(state, from, to);
};

/// Holds what the alerts of one name and severity did in an incident.
struct AlertHistory {
  std::string name;
  std::string severity;
  std::string summary;
  milliseconds hold{0};
  std::vector<AlertSpan> spans = {};
  std::string sentence = {};  ///< "fired after 21 s", "pending for 94 s of its 10 min".
  FAULTLINE_FIELDS(name, severity, summary, hold, spans, sentence);
};

struct TimeSpan {
  WallTime from;
  WallTime to;
  FAULTLINE_FIELDS(from, to);
};

/// Says whether an incident made an alert fire. `missed`: data was unavailable, and none fired.
/// `quiet`: none fired, and no data was seen to be unavailable. `open`: one may still fire.
FAULTLINE_ENUM(AlertOutcome, cannot_tell, open, fired, missed, quiet);

/// Compares the alerts of an incident with the times in which data was unavailable.
struct AlertFindings {
  AlertOutcome outcome = AlertOutcome::cannot_tell;
  std::string title = {};  ///< "Data was unavailable for 94 s. No alert fired."
  std::string text = {};
  std::optional<TimeSpan> delay = {};  ///< From the outage, or else the start, to the first alert.
  std::optional<milliseconds> unalerted = {};  ///< How long data was unavailable while none fired.
  std::vector<TimeSpan> outages = {};
  std::vector<AlertHistory> alerts = {};
  std::vector<TimeSpan> unseen = {};
  std::optional<WallTime> read_until = {};
  FAULTLINE_FIELDS(outcome, title, text, delay, unalerted, outages, alerts, unseen, read_until);
};

/// Says how far one entry of `expect.alerts` that names a step is decided. chaosd acts on it.
struct AlertProgress {
  std::string run;  ///< The id of the run's report.
  std::int64_t step = 0;
  bool needs_faults = true;  ///< The result may still depend on how long the faults last.
  bool needs_time = true;    ///< The next step would disturb the result, or inherit an alert.
  FAULTLINE_FIELDS(run, step, needs_faults, needs_time);
};

/// Lists the first `most` names, and counts the others: "A, B and 3 more".
[[nodiscard]] std::string first_names(std::vector<std::string> names, std::size_t most);

/// Returns whether alerts of this severity are meant to reach nobody, as `info` and `none` are.
[[nodiscard]] bool is_informational(const std::string& severity);

/// Names the alerts of a match: "InstanceDown", `an alert with severity="page"`, "an alert".
[[nodiscard]] std::string alert_words(const AlertLabels& match);

/// Returns why Prometheus' rules can never show that `expected` is met, or an empty string.
[[nodiscard]] std::string why_no_rule(const AlertExpectation& expected,
                                      const AlertSelection& selection);

}  // namespace faultline
