#include "judge/alerts/alert_story.hpp"

#include <algorithm>

#include "judge/alerts/alert_words.hpp"

namespace faultline::judge {

namespace {

constexpr std::size_t kAlertLinesMax = 40;  // A storm of alerts must leave room in the story.

WallTime latest_end(const OutagePeriod& outage) { return outage.ended_by.value_or(outage.to); }

/// Returns the first of the `notices` that was firing during `outage`, or just after it.
std::optional<AlertTrack::Firing> notice_of(const OutagePeriod& outage,
                                            const std::vector<OutagePeriod>& all,
                                            const std::vector<AlertTrack::Firing>& notices,
                                            milliseconds lag) {
  // An alert that fires once the next outage has begun is a notice of that one.
  const auto next = std::ranges::upper_bound(all, outage.from, {}, &OutagePeriod::from);
  const auto until = next == all.end() ? WallTime::max()
                                       : std::max(next->began_after.value_or(next->from),
                                                  latest_end(outage) + lag);
  for (const auto& span : notices) {
    if (span.to > outage.from && span.from < until) return span;
  }
  return std::nullopt;
}

/// Returns the outcome of an incident whose last trouble has ended at `end`.
AlertOutcome outcome_of(const AlertNotice& notice, WallTime end) {
  const bool is_evaluated = notice.track.has_evaluated(end);
  if (notice.first && notice.missed == 0) return AlertOutcome::fired;
  if (notice.has_gap || (notice.is_over && !is_evaluated)) return AlertOutcome::cannot_tell;
  if (notice.missed > 0 && is_evaluated && !notice.goes_on) return AlertOutcome::missed;
  return notice.is_over ? AlertOutcome::quiet : AlertOutcome::open;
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
  auto notices = track_.firing();
  std::erase_if(notices, [](const auto& one) { return is_informational(one.alert->severity); });
  AlertNotice notice{track_, outages, is_over};
  notice.has_any_fired = !notices.empty();
  WallTime start = track_.start();
  WallTime end = troubled_until_;
  if (const auto& all = outages.downtime.periods; !all.empty()) {
    start = all.front().from;
    end = latest_end(all.back());
    const auto notice_for = [&](auto& one) { return notice_of(one, all, notices, track_.lag()); };
    notice.goes_on = !all.back().ended_by && !is_over;
    notice.has_gap =
        !track_.has_seen({all.front().began_after.value_or(start), end + track_.lag()});
    notice.first = notice_for(all.front());
    notice.missed = std::ranges::count_if(all, [&](auto& one) { return !notice_for(one); });
    for (const auto& span : notices) notice.unalerted.remove({span.from, span.to});
    if (!notice.has_gap) findings.unalerted = notice.unalerted.total().at_least;
  } else {
    notice.has_gap = !track_.gaps().empty();
    if (!notices.empty()) notice.first = notices.front();
  }
  if (notice.first) findings.delay = {std::min(start, notice.first->from), notice.first->from};
  findings.outcome = outcome_of(notice, end);
  write_words(findings, notice, notes);
  return findings;
}

}  // namespace faultline::judge
