#include "judge/alerts/alert_story.hpp"

#include <algorithm>
#include <format>
#include <ranges>

#include "common/base/text.hpp"
#include "common/report/sentences.hpp"
#include "common/report/tables.hpp"
#include "judge/words.hpp"

namespace faultline::judge {

using report::duration;

namespace {

constexpr std::size_t kAlertLinesMax = 40;  // A storm of alerts must leave room in the story.

StoryLine line_about(const AlertTrack::Change& change) {
  const auto& alert = change.alert;
  const auto name = "Alert " + report::label(alert);
  if (!change.state)
    return {change.at, LineCode::alert_resolved, Tone::none, name + " is resolved"};
  if (change.state == AlertState::firing)
    return {change.at, LineCode::alert_firing, Tone::none, name + " fires"};
  return {change.at, LineCode::alert_pending, Tone::none,
          name + " is pending, and needs " + hold_words(alert)};
}

void add_sentence(std::string& text, const std::string& more) {
  if (!more.empty()) add_item(text, " ", with_full_stop(more));
}

WallTime latest_end(const OutagePeriod& outage) { return outage.ended_by.value_or(outage.to); }

/// Says how long after the start of the outage `at` is.
std::string time_into(const OutagePeriod& outage, WallTime at) {
  const auto most = outage.began_after ? std::optional{at - *outage.began_after} : std::nullopt;
  return span_of(std::max(at, outage.from) - outage.from, most).text;
}

/// Returns the times in which alerts that count were firing, by their start.
std::vector<AlertTrack::Firing> notices_in(const AlertTrack& track) {
  auto all = track.firing();
  std::erase_if(all, [](const auto& one) { return is_informational(one.alert->severity); });
  return all;
}

/// Returns when the first alert fired that was firing during `outage`, or just after it.
std::optional<WallTime> notice_of(const OutagePeriod& outage, const std::vector<OutagePeriod>& all,
                                  const AlertTrack& track) {
  // An alert that fires once the next outage has begun is a notice of that one.
  const auto next = std::ranges::upper_bound(all, outage.from, {}, &OutagePeriod::from);
  const auto until = next == all.end() ? WallTime::max()
                                       : std::max(next->began_after.value_or(next->from),
                                                  latest_end(outage) + track.lag());
  for (const auto& span : notices_in(track)) {
    if (span.to > outage.from && span.from < until) return span.from;
  }
  return std::nullopt;
}

std::string history_words(const AlertHistory& alert, const AlertTrack& track,
                          const Outages& outages, bool is_over) {
  const auto fired = fired_at(alert);
  // A number that grows would put the whole list of alerts into every frame of the stream.
  if (!fired && !is_over && !alert.spans.empty() && !alert.spans.back().to)
    return "pending, and needs " + hold_words(alert);
  if (!fired) {
    return track.pending_words(alert) + "; it would have fired at " +
           report::offset_text(track.would_fire_after(alert));
  }
  auto text = "fired at " + report::offset_text(*fired - track.start());
  for (const auto& outage : outages.downtime.periods) {
    if (outage.from <= *fired && *fired <= outage.to)
      text += ", " + time_into(outage, *fired) + " into the outage";
  }
  return text;
}

/// Says that no alert fired. Those that were active before the start do not count.
std::string none_fired(const AlertTrack& track, std::string_view verb) {
  return std::format("No {}alert {}.", track.earlier().empty() ? "" : "new ", verb);
}

/// After a gap, an alert that was not seen may have been the first.
std::string fired_after(const std::string& time, bool has_gap) {
  return (has_gap ? "An alert fired after " : "The first alert fired after ") + time + ".";
}

void judge_outages(AlertFindings& findings, const AlertTrack& track, const Outages& outages,
                   bool is_over) {
  const auto& periods = outages.downtime.periods;
  const auto& first = periods.front();
  const WallTime end = latest_end(periods.back());
  const bool goes_on = !periods.back().ended_by && !is_over;
  findings.title = std::format("Data {} unavailable for {}. ", goes_on ? "has been" : "was",
                               outages.of_data.total().text);
  const auto notices = notices_in(track);
  OutageTimes unalerted = outages.of_data;
  for (const auto& span : notices) unalerted.remove({span.from, span.to});
  const auto gap = track.gap_in({first.began_after.value_or(first.from), end + track.lag()});
  if (gap.empty()) findings.unalerted = unalerted.total().at_least;
  const auto missed =
      std::ranges::count_if(periods, [&](auto& one) { return !notice_of(one, periods, track); });
  const auto notice = notice_of(first, periods, track);
  if (notice) findings.delay = {std::min(first.from, *notice), *notice};
  if (missed == 0) {
    findings.outcome = AlertOutcome::fired;
    findings.title += notice <= first.began_after
                          ? "An alert was already firing when the outage began."
                          : fired_after(time_into(first, *notice), !gap.empty());
    const auto* alert = std::ranges::find(notices, *notice, &AlertTrack::Firing::from)->alert;
    add_sentence(findings.text, "That was " + report::label(*alert));
    if (first.ended_by && notice > first.ended_by) {
      findings.text += " Data was available again by then.";
    } else if (findings.unalerted >= std::chrono::seconds{1}) {
      findings.text +=
          " For " + unalerted.total().text + " data was unavailable with no alert firing.";
    }
  } else if (!gap.empty() || (is_over && !track.has_evaluated(end))) {
    findings.title += "Cannot tell whether an alert fired.";
  } else if (!is_over && (goes_on || !track.has_evaluated(end))) {
    findings.outcome = AlertOutcome::open;
    findings.title += none_fired(track, "has fired yet");
  } else {
    findings.outcome = AlertOutcome::missed;
    const auto part =
        std::format("fired for {} of {}", missed, counted(std::ssize(periods), "outage"));
    const auto* all = notices.empty() ? "fired" : "fired meanwhile";
    findings.title += none_fired(track, missed == std::ssize(periods) ? all : part);
  }
}

void judge_without_outage(AlertFindings& findings, const AlertTrack& track, WallTime end,
                          bool is_over) {
  if (const auto spans = notices_in(track); !spans.empty()) {
    findings.outcome = AlertOutcome::fired;
    findings.delay = {track.start(), spans.front().from};
    findings.title = fired_after(duration(spans[0].from - track.start()), !track.gaps().empty());
  } else if (!track.gaps().empty() || (is_over && !track.has_evaluated(end))) {
    findings.title = "Cannot tell whether an alert fired.";
  } else {
    findings.outcome = is_over ? AlertOutcome::quiet : AlertOutcome::open;
    findings.title = none_fired(track, is_over ? "fired" : "has fired yet");
  }
}

void add_remarks(std::string& text, const AlertTrack& track, bool has_fired) {
  constexpr std::size_t kNamedMax = 3;
  if (!track.gaps().empty())
    add_sentence(text, capital(track.gap_in({track.start(), WallTime::max()})));
  if (const auto* closest = track.closest(); closest != nullptr && !has_fired)
    add_sentence(text, closest->name + " was " + track.pending_words(*closest));
  if (track.rules() && track.rules()->rules == 0)
    add_sentence(text, "Prometheus has no alerting rule for this cluster");
  add_sentence(text, capital(track.failure()));
  auto earlier = track.earlier() | std::views::take(kNamedMax) | std::ranges::to<std::vector>();
  if (track.earlier().size() > kNamedMax) earlier.emplace_back("others");
  const auto* verbs =
      earlier.size() == 1 ? " was active before, and does" : " were active before, and do";
  if (!earlier.empty()) add_sentence(text, listed(earlier) + verbs + " not count");
  if (track.has_more_alerts())
    add_sentence(text, "Only " + counted(std::ssize(track.alerts()), "alert") + " are shown");
}

}  // namespace

std::vector<StoryLine> AlertStory::add(const Sample& sample, const Incident& incident,
                                       const Outages& outages) {
  auto ends = incident.changes();
  if (const auto& periods = outages.downtime.periods; !periods.empty())
    ends.push_back(periods.back().ended_by.value_or(sample.has_outage() ? sample.at : WallTime{}));
  for (const WallTime end : ends) troubled_until_ = std::max(troubled_until_, end);
  const auto* view = sample.alerts.get();
  is_on_ |= view != nullptr;
  if (!is_on_) return {};
  std::vector<StoryLine> lines;
  for (const auto& change : track_.add(view, view != nullptr ? &view->all : nullptr, sample.at)) {
    if (change.state == AlertState::pending && change.alert.spans.size() > 1) continue;
    if (++lines_count_ <= kAlertLinesMax) lines.push_back(line_about(change));
  }
  return lines;
}

bool AlertStory::is_awaited(WallTime now) const {
  constexpr std::chrono::seconds kPatience{10};
  return is_on_ && !track_.has_evaluated(troubled_until_) &&
         now < troubled_until_ + track_.lag() + kPatience;
}

std::optional<AlertFindings> AlertStory::findings(const Outages& outages, bool is_over,
                                                  const std::string& notes) const {
  if (!is_on_) return std::nullopt;
  AlertFindings findings{.outages = outages.of_data.sure(), .alerts = track_.alerts()};
  if (track_.rules()) findings.read_until = track_.seen_until();
  for (const auto& gap : track_.gaps()) findings.unseen.push_back(gap.time);
  for (auto& one : findings.alerts) one.sentence = history_words(one, track_, outages, is_over);
  if (outages.downtime.periods.empty()) {
    judge_without_outage(findings, track_, troubled_until_, is_over);
  } else {
    judge_outages(findings, track_, outages, is_over);
  }
  if (findings.outcome == AlertOutcome::cannot_tell && findings.unseen.empty())
    findings.text = "The report ends before Prometheus had evaluated its rules.";
  add_remarks(findings.text, track_, findings.outcome == AlertOutcome::fired);
  add_sentence(findings.text, notes);
  const auto& rules = track_.rules();
  if (notes.empty() && findings.outcome != AlertOutcome::fired && rules && rules->blind)
    add_sentence(findings.text, "Note that " + rules->blind->sentence);
  return findings;
}

}  // namespace faultline::judge
