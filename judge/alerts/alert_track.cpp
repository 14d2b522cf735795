#include "judge/alerts/alert_track.hpp"

#include <algorithm>
#include <utility>

namespace faultline::judge {

namespace {

constexpr milliseconds kScrapeMax{120'000};
/// Prometheus' default is assumed of a server that does not show its configuration, such as Thanos.
constexpr milliseconds kScrapeByDefault{60'000};

bool is_of(const ActiveAlert& active, const AlertHistory& alert) {
  return active.name == alert.name && active.severity == alert.severity;
}

}  // namespace

std::optional<AlertState> state_of(const AlertHistory& alert) {
  if (alert.spans.empty() || alert.spans.back().to) return std::nullopt;
  return alert.spans.back().state;
}

std::optional<WallTime> fired_at(const AlertHistory& alert) {
  const auto first = std::ranges::find(alert.spans, AlertState::firing, &AlertSpan::state);
  return first == alert.spans.end() ? std::nullopt : std::optional{first->from};
}

std::vector<AlertTrack::Change> AlertTrack::add(const AlertsView* view,
                                                const AlertSelection* selection, WallTime now) {
  const bool is_new = view != nullptr && selection != nullptr && view->read_at > seen_until_;
  const WallTime until = is_new ? *view->read_at : now;
  const bool has_error = view != nullptr && !view->error.empty();
  // A failed read may be all that shows of a restart, in which Prometheus forgets pending alerts.
  const bool had_error = std::exchange(has_failed_, has_error);
  const auto pause_max = std::max(kPauseMax, rules_ ? rules_->interval : kPauseMax);
  if (has_error || had_error || until - seen_until_ > pause_max)
    add_gap(until, has_error ? view->error : "");
  if (!is_new) return {};
  if (!selection->stall.empty()) add_gap(until, selection->stall);
  if (failure_.empty()) failure_ = selection->failure;
  have_rules_changed_ |= rules_ && rules_->digest != selection->digest;
  for (const auto& active : selection->active) {
    if (active.active_at >= start_) {
      add_history(active);
    } else if (active.state == AlertState::firing && !is_informational(active.severity) &&
               earlier_.size() < kAlertsMax) {
      earlier_.insert(active.name);
    }
  }
  has_more_ |= selection->cut_at >= start_;
  std::vector<Change> changes;
  for (auto& alert : alerts_) follow(alert, *selection, until, changes);
  std::ranges::stable_sort(changes, {}, &Change::at);
  seen_until_ = until;
  const auto scrape =
      view->scrape_interval.value_or(std::max(selection->interval, kScrapeByDefault));
  lag_ = std::min(scrape, kScrapeMax) + 2 * selection->interval +
         view->evaluation_delay.value_or(milliseconds{0});
  rules_ = *selection;
  rules_->active.clear();
  return changes;
}

void AlertTrack::add_gap(WallTime to, const std::string& why) {
  if (gaps_.empty() || (gaps_.back().time.to < seen_until_ && gaps_.size() < kSpansMax))
    gaps_.push_back({{seen_until_, to}, why});
  gaps_.back().time.to = to;
  if (gaps_.back().why.empty()) gaps_.back().why = why;
}

/// Adds nothing if there is no room. An alert that fires takes the place of one that matters less.
void AlertTrack::add_history(const ActiveAlert& active) {
  if (std::ranges::any_of(alerts_, [&](auto& one) { return is_of(active, one); })) return;
  if (alerts_.size() >= kAlertsMax) {
    has_more_ = true;
    const auto lesser = std::ranges::find_if(alerts_, [](const AlertHistory& one) {
      return !fired_at(one) || is_informational(one.severity);
    });
    const bool matters = active.state == AlertState::firing && !is_informational(active.severity);
    if (!matters || lesser == alerts_.end()) return;
    alerts_.erase(lesser);
  }
  alerts_.push_back({active.name, active.severity, active.summary, active.hold});
}

/// Prometheus says when an alert became active, and its rule says when it then fired. Neither can
/// be earlier than a read that showed otherwise. An end has the time of the read that shows it.
void AlertTrack::follow(AlertHistory& alert, const AlertSelection& selection, WallTime read_at,
                        std::vector<Change>& changes) const {
  constexpr milliseconds kEvaluationTakes{1'000};
  std::optional<WallTime> active_at;
  std::optional<WallTime> fires_at;
  for (const auto& one : selection.active) {
    if (!is_of(one, alert) || one.active_at < start_) continue;
    alert.hold = one.hold;
    active_at = std::min(active_at.value_or(read_at), one.active_at);
    if (one.state == AlertState::firing)
      fires_at = std::min(fires_at.value_or(read_at), one.fires_at);
  }
  const auto was = state_of(alert);
  const auto state = fires_at    ? std::optional{AlertState::firing}
                     : active_at ? std::optional{AlertState::pending}
                                 : std::nullopt;
  // An alert is not over because the list is too long for it, or Prometheus has just started.
  const bool may_be_hidden = selection.cut_at >= start_ || !selection.stall.empty();
  if (state == was || (state < was && may_be_hidden)) return;
  auto& spans = alert.spans;
  const auto enter = [&](std::optional<AlertState> next, WallTime at) {
    if (!spans.empty()) at = std::max(at, spans.back().to.value_or(spans.back().from));
    if (state_of(alert)) spans.back().to = at;
    // The first spans and the latest are the ones that expectations need.
    if (spans.size() >= kSpansMax) spans.erase(spans.begin() + kSpansMax / 2);
    if (next) spans.push_back({*next, at});
    if (next || was == AlertState::firing) changes.push_back({at, next, alert});
  };
  if (was == AlertState::firing || !state) enter(std::nullopt, read_at);
  if (fires_at) fires_at = std::max(*fires_at, seen_until_ - kEvaluationTakes);
  if (active_at && was != AlertState::pending && (!fires_at || alert.hold.count() > 0))
    enter(AlertState::pending, *active_at);
  if (fires_at) enter(AlertState::firing, std::max(*fires_at, *active_at));
}

const AlertTrack::Gap* AlertTrack::gap_in(TimeSpan period) const {
  const auto gap = std::ranges::find_if(gaps_, [&](const Gap& one) {
    return one.time.to >= period.from && one.time.from <= period.to;
  });
  return gap == gaps_.end() ? nullptr : &*gap;
}

std::vector<AlertTrack::Firing> AlertTrack::firing() const {
  std::vector<Firing> all;
  for (const auto& alert : alerts_) {
    for (const auto& [state, from, to] : alert.spans) {
      if (state == AlertState::firing) all.push_back({from, to.value_or(WallTime::max()), &alert});
    }
  }
  std::ranges::stable_sort(all, {}, &Firing::from);
  return all;
}

bool AlertTrack::has(AlertState state) const {
  return std::ranges::contains(alerts_, state, state_of);
}

bool AlertTrack::has_evaluated(WallTime at) const {
  // Evaluations are an interval apart, so the one that is due by `lag()` begins after this time.
  return rules_ && (rules_->rules == 0 || rules_->evaluated_at >= at + lag() - rules_->interval);
}

AlertTrack::Unfired AlertTrack::as_unfired(const AlertHistory& alert) const {
  if (alert.spans.empty()) return {&alert, {}, alert.hold};
  const auto length = [&](const AlertSpan& one) { return one.to.value_or(seen_until_) - one.from; };
  const auto longest = std::ranges::max(alert.spans, {}, length);
  return {&alert, length(longest), longest.from + alert.hold - start_};
}

std::vector<AlertTrack::Unfired> AlertTrack::unfired() const {
  std::vector<Unfired> all;
  for (const auto& alert : alerts_) {
    if (!fired_at(alert)) all.push_back(as_unfired(alert));
  }
  std::ranges::stable_sort(all, {}, &Unfired::fires_after);
  return all;
}

}  // namespace faultline::judge
