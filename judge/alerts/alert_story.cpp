#include "judge/alerts/alert_story.hpp"

#include <algorithm>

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
  if (!more.empty()) add_item(text, " ", more + (more.ends_with('.') ? "" : "."));
}

WallTime latest_end(const OutagePeriod& outage) { return outage.ended_by.value_or(outage.to); }

/// Says how long after the start of the outage `at` is.
std::string time_into(const OutagePeriod& outage, WallTime at) {
  const auto most = outage.began_after ? std::optional{at - *outage.began_after} : std::nullopt;
  return span_of(std::max(at, outage.from) - outage.from, most).text;
}

}  // namespace

std::vector<StoryLine> AlertStory::add(const Sample& sample, const Incident& incident,
                                       const OutageTimes& outages) {
  set_outages(outages);
  for (const WallTime change : incident.changes())
    troubled_until_ = std::max(troubled_until_, change);
  if (!outages_.empty())
    troubled_until_ = std::max(
        troubled_until_,
        outages_.back().ended_by.value_or(sample.has_outage() ? sample.at : troubled_until_));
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

void AlertStory::set_outages(const OutageTimes& outages) {
  times_ = outages;
  outages_ = outages.periods();
}

std::vector<TimeSpan> AlertStory::firing() const {
  std::vector<TimeSpan> all;
  for (const auto& alert : track_.alerts()) {
    for (const auto& span : alert.spans) {
      if (span.state == AlertState::firing && !is_informational(alert.severity))
        all.push_back({span.from, span.to.value_or(WallTime::max())});
    }
  }
  std::ranges::sort(all, {}, &TimeSpan::from);
  return all;
}

std::optional<WallTime> AlertStory::notice_of(const OutagePeriod& outage) const {
  // An alert that fires once the next outage has begun is a notice of that one.
  const auto next = std::ranges::upper_bound(outages_, outage.from, {}, &OutagePeriod::from);
  const auto until = next == outages_.end() ? WallTime::max()
                                            : std::max(next->began_after.value_or(next->from),
                                                       latest_end(outage) + track_.lag());
  for (const auto& span : firing()) {
    if (span.to > outage.from && span.from < until) return span.from;
  }
  return std::nullopt;
}

DurationSpan AlertStory::unalerted() const {
  OutageTimes rest = times_;
  for (const auto& span : firing()) rest.remove(span);
  return rest.total();
}

std::string AlertStory::name_of_alert_at(WallTime fired) const {
  const auto is_it = [&](const AlertSpan& span) {
    return span.state == AlertState::firing && span.from == fired;
  };
  for (const auto& alert : track_.alerts()) {
    if (!is_informational(alert.severity) && std::ranges::any_of(alert.spans, is_it))
      return report::label(alert);
  }
  return "";
}

std::string AlertStory::sentence_of(const AlertHistory& alert, bool is_over) const {
  const auto fired = fired_at(alert);
  // A number that grows would put the whole list of alerts into every frame of the stream.
  if (!fired && !is_over && !alert.spans.empty() && !alert.spans.back().to)
    return "pending, and needs " + hold_words(alert);
  if (!fired) {
    return track_.pending_words(alert) + "; it would have fired at " +
           report::offset_text(track_.would_fire_after(alert));
  }
  auto text = "fired at " + report::offset_text(*fired - track_.start());
  for (const auto& outage : outages_) {
    if (outage.from <= *fired && *fired <= outage.to)
      text += ", " + time_into(outage, *fired) + " into the outage";
  }
  return text;
}

bool AlertStory::is_awaited(WallTime now) const {
  constexpr std::chrono::seconds kPatience{10};
  return is_on_ && !track_.has_evaluated(troubled_until_) &&
         now < troubled_until_ + track_.lag() + kPatience;
}

void AlertStory::judge_outages(AlertFindings& findings, bool is_over) const {
  const auto& first = outages_.front();
  const WallTime end = latest_end(outages_.back());
  const bool goes_on = !outages_.back().ended_by && !is_over;
  findings.title = (goes_on ? "Data has been unavailable for " : "Data was unavailable for ") +
                   times_.total().text + ".";
  const auto gap = track_.gap_in({first.began_after.value_or(first.from), end + track_.lag()});
  if (gap.empty()) findings.unalerted = unalerted().at_least;
  const auto missed =
      std::ranges::count_if(outages_, [&](const auto& one) { return !notice_of(one); });
  const auto notice = notice_of(first);
  if (notice) findings.delay = {std::min(first.from, *notice), *notice};
  const std::string alert = track_.earlier().empty() ? "alert" : "new alert";
  if (missed == 0) {
    findings.outcome = AlertOutcome::fired;
    add_sentence(findings.title,
                 notice <= first.began_after ? "An alert was already firing when the outage began"
                 : gap.empty() ? "The first alert fired after " + time_into(first, *notice)
                               : "An alert fired after " + time_into(first, *notice));
    add_sentence(findings.text, "That was " + name_of_alert_at(*notice));
    if (first.ended_by && notice > first.ended_by) {
      add_sentence(findings.text, "Data was available again by then");
    } else if (findings.unalerted >= std::chrono::seconds{1}) {
      add_sentence(findings.text,
                   "For " + unalerted().text + " data was unavailable with no alert firing");
    }
  } else if (!gap.empty() || (is_over && !track_.has_evaluated(end))) {
    add_sentence(findings.title, "Cannot tell whether an alert fired");
  } else if (!is_over && (goes_on || !track_.has_evaluated(end))) {
    findings.outcome = AlertOutcome::open;
    add_sentence(findings.title, "No " + alert + " has fired yet");
  } else {
    findings.outcome = AlertOutcome::missed;
    const auto part =
        " for " + std::to_string(missed) + " of " + counted(std::ssize(outages_), "outage");
    const bool is_all = missed == std::ssize(outages_);
    add_sentence(findings.title, "No " + alert + " fired" +
                                     (!is_all            ? part
                                      : firing().empty() ? ""
                                                         : " meanwhile"));
  }
}

void AlertStory::judge_without_outage(AlertFindings& findings, bool is_over) const {
  const std::string alert = track_.earlier().empty() ? "alert" : "new alert";
  if (const auto spans = firing(); !spans.empty()) {
    findings.outcome = AlertOutcome::fired;
    findings.delay = {track_.start(), spans.front().from};
    findings.title =
        (track_.gaps().empty() ? "The first alert fired after " : "An alert fired after ") +
        duration(spans.front().from - track_.start()) + ".";
  } else if (!track_.gaps().empty() || (is_over && !track_.has_evaluated(troubled_until_))) {
    findings.title = "Cannot tell whether an alert fired.";
  } else {
    findings.outcome = is_over ? AlertOutcome::quiet : AlertOutcome::open;
    findings.title = "No " + alert + (is_over ? " fired." : " has fired yet.");
  }
}

std::string AlertStory::remarks(bool has_fired) const {
  constexpr std::size_t kNamedMax = 3;
  std::string text;
  if (!track_.gaps().empty())
    add_sentence(text, capital(track_.gap_in({track_.start(), WallTime::max()})));
  if (const auto* closest = track_.closest(); closest != nullptr && !has_fired)
    add_sentence(text, closest->name + " was " + track_.pending_words(*closest));
  if (track_.rules() && track_.rules()->rules == 0)
    add_sentence(text, "Prometheus has no alerting rule for this cluster");
  if (!track_.failure().empty()) add_sentence(text, "The rule " + track_.failure());
  std::vector<std::string> earlier{track_.earlier().begin(), track_.earlier().end()};
  if (earlier.size() > kNamedMax) {
    earlier.resize(kNamedMax);
    earlier.emplace_back("others");
  }
  if (!earlier.empty()) {
    add_sentence(text, listed(earlier) +
                           (earlier.size() == 1 ? " was active before, and does"
                                                : " were active before, and do") +
                           " not count");
  }
  if (track_.has_more_alerts())
    add_sentence(text, "Only " + counted(std::ssize(track_.alerts()), "alert") + " are shown");
  return text;
}

std::optional<AlertFindings> AlertStory::findings(bool is_over, const std::string& notes) const {
  if (!is_on_) return std::nullopt;
  AlertFindings findings{.outages = times_.sure(), .alerts = track_.alerts()};
  if (track_.rules()) findings.read_until = track_.seen_until();
  for (const auto& gap : track_.gaps()) findings.unseen.push_back(gap.time);
  for (auto& alert : findings.alerts) alert.sentence = sentence_of(alert, is_over);
  if (outages_.empty()) {
    judge_without_outage(findings, is_over);
  } else {
    judge_outages(findings, is_over);
  }
  if (findings.outcome == AlertOutcome::cannot_tell && findings.unseen.empty())
    findings.text = "The report ends before Prometheus had evaluated its rules.";
  add_sentence(findings.text, remarks(findings.outcome == AlertOutcome::fired));
  add_sentence(findings.text, notes);
  const auto& rules = track_.rules();
  if (notes.empty() && findings.outcome != AlertOutcome::fired && rules && rules->blind)
    add_sentence(findings.text, "Note that " + rules->blind->sentence);
  return findings;
}

}  // namespace faultline::judge
