#include "judge/alerts/alert_track.hpp"

#include <algorithm>
#include <utility>

#include "common/report/sentences.hpp"
#include "common/report/tables.hpp"

namespace faultline::judge {

namespace {

constexpr milliseconds kScrapeMax{120'000};
/// Prometheus' default is assumed of a server that does not show its configuration, such as Thanos.
constexpr milliseconds kScrapeByDefault{60'000};

bool is_of(const ActiveAlert& active, const AlertHistory& alert) {
  return active.name == alert.name && active.severity == alert.severity;
}

std::optional<AlertState> state_of(const AlertHistory& alert) {
  if (alert.spans.empty() || alert.spans.back().to) return std::nullopt;
  return alert.spans.back().state;
}

}  // namespace

std::string hold_words(const AlertHistory& alert) {
  const auto hours = std::chrono::floor<std::chrono::hours>(alert.hold);
  const bool has_whole_hours = hours.count() > 0 && hours == alert.hold;
  return has_whole_hours ? std::to_string(hours.count()) + " h" : report::duration(alert.hold);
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
      has_more_ |= history_of(active) == nullptr;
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
  scrape_interval_ = view->scrape_interval;
  evaluation_delay_ = view->evaluation_delay.value_or(milliseconds{0});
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

/// Returns null if there is no room. An alert that fires takes the place of one that matters less.
AlertHistory* AlertTrack::history_of(const ActiveAlert& active) {
  const auto known = std::ranges::find_if(alerts_, [&](auto& one) { return is_of(active, one); });
  if (known != alerts_.end()) return &*known;
  if (alerts_.size() >= kAlertsMax) {
    has_more_ = true;
    const auto lesser = std::ranges::find_if(alerts_, [](const AlertHistory& one) {
      return !fired_at(one) || is_informational(one.severity);
    });
    const bool matters = active.state == AlertState::firing && !is_informational(active.severity);
    if (!matters || lesser == alerts_.end()) return nullptr;
    alerts_.erase(lesser);
  }
  return &alerts_.emplace_back(
      AlertHistory{active.name, active.severity, active.summary, active.hold});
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

std::string AlertTrack::gap_in(TimeSpan period) const {
  for (const auto& [time, why] : gaps_) {
    if (time.to < period.from || time.from > period.to) continue;
    return "alerts were not seen from " + report::offset_text(time.from - start_) + " to " +
           report::offset_text(time.to - start_) + (why.empty() ? "" : ": " + why);
  }
  return rules_ ? "" : "no alerts were read from Prometheus";
}

bool AlertTrack::has(AlertState state) const {
  return std::ranges::count(alerts_, state, state_of) > 0;
}

milliseconds AlertTrack::lag() const {
  if (!rules_) return {};
  const auto scrape = scrape_interval_.value_or(std::max(rules_->interval, kScrapeByDefault));
  return std::min(scrape, kScrapeMax) + 2 * rules_->interval + evaluation_delay_;
}

bool AlertTrack::has_evaluated(WallTime at) const {
  // Evaluations are an interval apart, so the one that is due by `lag()` begins after this time.
  return rules_ && (rules_->rules == 0 || rules_->evaluated_at >= at + lag() - rules_->interval);
}

milliseconds AlertTrack::longest_pending(const AlertHistory& alert) const {
  milliseconds longest{0};
  for (const auto& span : alert.spans)
    longest = std::max(longest, span.to.value_or(seen_until_) - span.from);
  return longest;
}

std::string AlertTrack::pending_words(const AlertHistory& alert) const {
  const auto whole = std::chrono::floor<std::chrono::seconds>(longest_pending(alert));
  return "pending for " + report::duration(whole) + " of its " + hold_words(alert);
}

milliseconds AlertTrack::would_fire_after(const AlertHistory& alert) const {
  const auto longest = std::ranges::max_element(alert.spans, {}, [&](const AlertSpan& span) {
    return span.to.value_or(seen_until_) - span.from;
  });
  return (longest == alert.spans.end() ? start_ : longest->from) + alert.hold - start_;
}

const AlertHistory* AlertTrack::closest() const {
  const AlertHistory* best = nullptr;
  for (const auto& alert : alerts_) {
    if (fired_at(alert)) continue;
    if (best == nullptr ||
        alert.hold - longest_pending(alert) < best->hold - longest_pending(*best))
      best = &alert;
  }
  return best;
}

}  // namespace faultline::judge
