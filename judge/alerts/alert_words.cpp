#include "judge/alerts/alert_words.hpp"

#include <format>
#include <ranges>

#include "common/base/duration_text.hpp"
#include "common/base/text.hpp"
#include "common/report/sentences.hpp"
#include "common/report/tables.hpp"
#include "judge/words.hpp"

namespace faultline::judge {

using report::duration;
using report::offset_text;

namespace {

constexpr std::size_t kNamedMax = 3;

std::string pending_words(const AlertTrack::Unfired& one) {
  const auto whole = std::chrono::floor<std::chrono::seconds>(one.pending_for);
  return std::format("pending for {} of its {}", duration(whole), duration_text(one.alert->hold));
}

std::string unfired_words(const AlertTrack& track) {
  std::string text;
  for (const auto& one : track.unfired() | std::views::take(kNamedMax)) {
    add_item(text, "; ",
             std::format("{} was {}, and would have fired {} after the fault", one.alert->name,
                         pending_words(one), duration(one.fires_after)));
  }
  return text;
}

/// Returns words such as "A and B were", or an empty string if there are no `names`.
std::string names_were(const std::set<std::string>& names, std::string_view what) {
  if (names.empty()) return "";
  return std::format("{} {} {}", first_names({std::from_range, names}, kNamedMax),
                     names.size() == 1 ? "was" : "were", what);
}

std::string gap_words(const AlertTrack& track, const AlertTrack::Gap* gap) {
  if (gap == nullptr) return "no alerts were read from Prometheus";
  return std::format(
      "alerts were not seen from {} to {}{}", offset_text(gap->time.from - track.start()),
      offset_text(gap->time.to - track.start()), gap->why.empty() ? "" : ": " + gap->why);
}

std::string failure_words(const AlertTrack& track) {
  return track.failure().empty() ? "" : "the rule " + track.failure();
}

std::string why_not_fired(const AlertWatch& watch) {
  const auto& track = watch.track;
  if (!track.failure().empty()) return failure_words(track);
  if (!track.unfired().empty()) return unfired_words(track);
  if (!track.rules()) return "none was seen to fire";
  const auto no_rule = why_no_rule(watch.expected, *track.rules());
  return no_rule.empty() ? "it never became pending" : no_rule;
}

std::string course_words(const AlertResult& result, const AlertWatch& watch) {
  const auto& track = watch.track;
  const auto time = duration(result.time);
  switch (result.course) {
    case AlertCourse::fired:
      return std::format("{} fired {} after the fault", track.firing().front().alert->name, time);
    case AlertCourse::not_fired: return "did not fire: " + why_not_fired(watch);
    case AlertCourse::silent:
      return joined("; ", {"none fired", unfired_words(track),
                           names_were(watch.left_out, "firing before the fault")});
    case AlertCourse::not_resolved: return "not resolved yet";
    case AlertCourse::still_firing: return "still firing " + time + " after the fault ended";
    case AlertCourse::resolved:
      return result.time.count() == 0 ? "resolved before the fault ended"
                                      : "resolved " + time + " after the fault ended";
  }
  return "";
}

std::optional<std::string> doubt_words(const AlertResult& result, const AlertWatch& watch) {
  const auto& track = watch.track;
  const auto& rules = track.rules();
  switch (result.doubt) {
    case AlertDoubt::none: break;
    case AlertDoubt::not_injected: return "its faults were not injected";
    case AlertDoubt::unseen: return gap_words(track, track.gap_in(result.needed));
    case AlertDoubt::rules_changed: return "the rules were changed during the run";
    case AlertDoubt::no_rule: return why_no_rule(watch.expected, *rules);
    case AlertDoubt::rule_failed: return failure_words(track);
    case AlertDoubt::active_before:
      return names_were(track.earlier(), "active before the fault, which proves nothing");
    case AlertDoubt::left_out: return names_were(watch.left_out, "firing before the fault");
    case AlertDoubt::blind:
      return rules->blind ? rules->blind->sentence : watch.hopeless.value_or("");
    case AlertDoubt::not_fired: return "it did not fire, so it could not resolve";
    case AlertDoubt::fault_open: return "a fault did not end";
    case AlertDoubt::too_early:
      return watch.is_cut_off ? "the next step began before the alerts were decided; give this "
                                "step a longer wait_s"
                              : "the report ends before the alerts were decided";
  }
  return std::nullopt;
}

std::string title_of(const AlertResult& result, const AlertExpectation& expected) {
  const bool is_silence = result.condition == AlertCondition::silent;
  const bool has_name = expected.pages != true && expected.match.contains("alertname");
  auto text = alert_words(expected.match);
  if (expected.pages == true) {
    text = is_silence ? "No paging alert" : "A paging alert";
  } else if (!has_name) {
    text.replace(0, 2, is_silence ? "No" : "An");
  }
  if (is_silence) {
    text += has_name ? " does not fire" : " fires";
  } else {
    const auto* verb = result.condition == AlertCondition::fires_within_s ? "fires" : "resolves";
    text += std::format(" {} within {}", verb, duration(result.limit));
  }
  return expected.step ? std::format("{} in step {}", text, *expected.step) : text;
}

/// Says when the first alert fired. After a gap, an alert that was not seen may have been earlier.
std::string fired_words(const AlertNotice& notice) {
  const WallTime at = notice.first->from;
  auto time = duration(at - notice.track.start());
  if (const auto& periods = notice.outages.downtime.periods; !periods.empty()) {
    const auto& outage = periods.front();
    if (at <= outage.began_after) return "An alert was already firing when the outage began.";
    const auto most = outage.began_after ? std::optional{at - *outage.began_after} : std::nullopt;
    time = span_of(std::max(at, outage.from) - outage.from, most).text;
  }
  return std::format("{} alert fired after {}.", notice.has_gap ? "An" : "The first", time);
}

std::string outcome_words(AlertOutcome outcome, const AlertNotice& notice) {
  if (outcome == AlertOutcome::fired) return fired_words(notice);
  if (outcome == AlertOutcome::cannot_tell) return "Cannot tell whether an alert fired.";
  const std::string none = notice.track.earlier().empty() ? "No alert" : "No new alert";
  if (outcome == AlertOutcome::open) return none + " has fired yet.";
  if (!notice.has_any_fired) return none + " fired.";
  return std::format("{} fired for {} of {}.", none, notice.missed,
                     counted(std::ssize(notice.outages.downtime.periods), "outage"));
}

std::string history_words(const AlertHistory& alert, const AlertNotice& notice) {
  if (const auto at = fired_at(alert)) return "fired at " + offset_text(*at - notice.track.start());
  // A number that grows would put the whole list of alerts into every frame of the stream.
  if (!notice.is_over && state_of(alert)) return "pending, and needs " + duration_text(alert.hold);
  const auto one = notice.track.as_unfired(alert);
  return pending_words(one) + "; it would have fired at " + offset_text(one.fires_after);
}

}  // namespace

StoryLine line_about(const AlertTrack::Change& change) {
  const auto name = "Alert " + report::label(change.alert);
  if (!change.state)
    return {change.at, LineCode::alert_resolved, Tone::none, name + " is resolved"};
  if (change.state == AlertState::firing)
    return {change.at, LineCode::alert_firing, Tone::none, name + " fires"};
  return {change.at, LineCode::alert_pending, Tone::none,
          name + " is pending, and needs " + duration_text(change.alert.hold)};
}

Finding finding_of(const AlertResult& result, const AlertWatch& watch) {
  Expectation one{std::format("alerts.{}", to_string(result.condition)),
                  result.limit.count(),
                  {},
                  {},
                  course_words(result, watch)};
  if (result.condition != AlertCondition::silent) {
    one.sentence += "; expected within " + duration(result.limit);
  } else if (result.broken) {
    one.sentence += "; expected no alert";
  }
  if (result.course == AlertCourse::fired || result.course == AlertCourse::resolved)
    one.actual = in_seconds(result.time);
  one.due = result.due;
  one.title = title_of(result, watch.expected);
  return {one, result.broken, doubt_words(result, watch), result.is_seen};
}

void add_notes(std::string& notes, const AlertWatch& watch, const report::Cluster& cluster) {
  const auto note = [&](const std::string& sentence) {
    if (!notes.contains(sentence)) add_item(notes, " ", sentence);
  };
  const auto& rules = watch.track.rules();
  if (!rules) return;
  note(rules->pages);
  if (cluster.nodes > 0)
    note("The result applies to a cluster of " + counted(cluster.nodes, "node") +
         (cluster.simulated ? "; start the demo with --nodes set to the size of your cluster."
                            : "."));
  if (!rules->node_counts.empty())
    note("The cluster's size matters to " + rules->node_counts +
         ", where the number of nodes is compared with a constant.");
  if (rules->blind) note("Note that " + rules->blind->sentence + ".");
  if (rules->unchecked && watch.ended_at)
    note("Prometheus did not say whether " + counted(*rules->unchecked, "rule") +
         " can match any series.");
}

void write_words(AlertFindings& findings, const AlertNotice& notice, const std::string& notes) {
  const auto& track = notice.track;
  const auto& rules = track.rules();
  for (auto& one : findings.alerts) one.sentence = history_words(one, notice);
  if (!findings.outages.empty()) {
    findings.title =
        std::format("Data {} unavailable for {}. ", notice.goes_on ? "has been" : "was",
                    notice.outages.of_data.total().text);
  }
  findings.title += outcome_words(findings.outcome, notice);
  const auto add = [&](const std::string& text) {
    if (!text.empty()) add_item(findings.text, " ", with_full_stop(text));
  };
  const bool has_fired = findings.outcome == AlertOutcome::fired;
  if (has_fired) add("That was " + report::label(*notice.first->alert));
  if (has_fired && findings.unalerted >= std::chrono::seconds{1})
    add("For " + notice.unalerted.total().text + " data was unavailable with no alert firing");
  if (!track.gaps().empty()) {
    add(capital(gap_words(track, &track.gaps().front())));
  } else if (findings.outcome == AlertOutcome::cannot_tell) {
    add("The report ends before Prometheus had evaluated its rules");
  }
  if (const auto unfired = track.unfired(); !has_fired && !unfired.empty())
    add(unfired.front().alert->name + " was " + pending_words(unfired.front()));
  if (rules && rules->rules == 0) add("Prometheus has no alerting rule for this cluster");
  add(capital(failure_words(track)));
  add(names_were(track.earlier(), "active before, which does not count"));
  if (track.has_more_alerts())
    add("Only " + counted(std::ssize(track.alerts()), "alert") + " are shown");
  add(notes);
  if (notes.empty() && !has_fired && rules && rules->blind)
    add("Note that " + rules->blind->sentence);
}

}  // namespace faultline::judge
