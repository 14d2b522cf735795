#include "judge/alerts/alert_expectations.hpp"

#include <algorithm>
#include <initializer_list>

#include "judge/alerts/alert_words.hpp"

namespace faultline::judge {

namespace {

/// An evaluation that began by a deadline shows in a read at most this much later.
constexpr std::chrono::seconds kShownWithin{2};
/// A report waits this much longer for a Prometheus that does not answer or evaluate.
constexpr std::chrono::seconds kAwaitedFor{30};

/// Holds the times of the faults that an expectation is about.
struct Scope {
  std::optional<WallTime> start;
  std::optional<WallTime> end;  ///< Empty while one is open, or the run may inject another.
  bool has_later_step = false;
};

Scope scope_of(const AlertExpectation& expected, const ExperimentView& run,
               const Incident& incident) {
  Scope scope;
  bool is_open = !expected.step && !run.ended_at && run.step < run.steps_total;
  for (const auto& fault : incident.faults) {
    if (!belongs_to(fault, run)) continue;
    const auto step = fault.experiment->step;
    scope.has_later_step |= step > expected.step.value_or(step);
    if (step != expected.step.value_or(step)) continue;
    scope.start = std::min(scope.start.value_or(fault.created_at), fault.created_at);
    scope.end = std::max(scope.end, fault.ended_at);
    is_open |= !fault.ended_at;
  }
  if (is_open) scope.end.reset();
  return scope;
}

const AlertSelection* selection_in(const AlertsView* view, const AlertLabels& match) {
  if (view == nullptr) return nullptr;
  const auto found = std::ranges::find(view->selections, match, &AlertSelection::match);
  return found == view->selections.end() ? nullptr : &*found;
}

/// Leaves out the pages that were firing before the faults. A rule that was active before them
/// also starts anew for a node whose series return after the faults, which says just as little.
AlertSelection without_earlier_pages(AlertSelection selection, AlertWatch& watch) {
  const auto was_firing = [&](const ActiveAlert& alert) {
    return alert.state == AlertState::firing && alert.fires_at < watch.track.start();
  };
  auto earlier = watch.left_out;
  for (const auto& alert : selection.active) {
    if (alert.active_at < watch.track.start()) earlier.insert(alert.name);
    if (was_firing(alert) && watch.left_out.size() < AlertTrack::kAlertsMax)
      watch.left_out.insert(alert.name);
  }
  std::erase_if(selection.active, [&](const ActiveAlert& alert) {
    return was_firing(alert) || (earlier.contains(alert.name) &&
                                 alert.active_at > watch.faults_ended_at.value_or(WallTime::max()));
  });
  return selection;
}

void follow_alerts(AlertWatch& watch, const Sample& sample) {
  /// Series that a fault brings about have been scraped and looked up by then.
  constexpr std::chrono::seconds kSeriesAppearWithin{30};
  auto& track = watch.track;
  const auto* view = sample.alerts.get();
  const auto* selection = selection_in(view, watch.expected.selected());
  for (std::size_t i = 0; selection != nullptr && i < selection->active.size(); ++i) {
    if (const auto& alert = selection->active[i];
        alert.active_at < track.start() && alert.state == AlertState::firing)
      watch.earlier_hold = std::min(watch.earlier_hold, alert.hold);
  }
  AlertSelection pages;
  if (selection != nullptr && watch.expected.pages == true) {
    pages = without_earlier_pages(*selection, watch);
    selection = &pages;
  }
  (void)track.add(view, selection, sample.at);
  if (selection != nullptr && selection->blind && selection->blind->count >= selection->rules &&
      track.alerts().empty() && track.has_evaluated(track.start() + kSeriesAppearWithin))
    watch.hopeless = selection->blind->sentence;
}

/// Returns whether Prometheus has evaluated all effects of the faults, and no alert is on its way.
bool has_settled(const AlertWatch& watch) {
  return watch.ended_at && watch.track.has_evaluated(*watch.ended_at) &&
         !watch.track.has(AlertState::pending);
}

/// Returns the first doubt that applies: of those that every condition has, and then of its `own`.
AlertDoubt doubt_of(const AlertResult& result, const AlertWatch& watch,
                    std::initializer_list<std::pair<bool, AlertDoubt>> own) {
  if (!watch.track.has_seen(result.needed)) return AlertDoubt::unseen;
  if (watch.track.have_rules_changed()) return AlertDoubt::rules_changed;
  const auto* found = std::ranges::find_if(own, &std::pair<bool, AlertDoubt>::first);
  return found == own.end() ? AlertDoubt::none : found->second;
}

/// Returns whether the result depends on rules without series: there are no others, or one of them
/// could have fired for a fault that lasts for `time`.
bool is_blind(const AlertWatch& watch, milliseconds time) {
  const auto& rules = watch.track.rules();
  return watch.hopeless || (rules && rules->blind &&
                            (rules->blind->count >= rules->rules || rules->blind->needs <= time));
}

/// Notes when the first alert fired, and returns whether one did.
bool note_first_alert(AlertResult& result, const AlertTrack& track) {
  const auto firing = track.firing();
  if (firing.empty()) return false;
  result.course = AlertCourse::fired;
  result.time = firing.front().from - track.start();
  return true;
}

AlertResult fires(const AlertWatch& watch, std::chrono::seconds limit) {
  const auto& track = watch.track;
  const WallTime due = track.start() + limit;
  AlertResult result{
      AlertCondition::fires_within_s, AlertCourse::not_fired, {track.start(), due}, limit};
  if (track.start() != WallTime{}) result.due = due;
  const bool has_fired = note_first_alert(result, track);
  result.is_seen = has_fired && result.time <= limit;
  if (result.is_seen) return result;
  // A rule whose `for` takes all of the time is late whatever it sees, so it leaves nothing open.
  const auto blind = track.rules() ? track.rules()->blind : std::nullopt;
  const bool is_blind_late = blind && blind->fires_after.value_or(blind->needs) >= limit;
  const bool is_late = has_fired || track.seen_until() >= due + kShownWithin ||
                       (is_blind_late && blind->count >= track.rules()->rules);
  const bool earlier_counts = watch.earlier_hold < limit;
  result.doubt = doubt_of(result, watch,
                          {{earlier_counts && !track.earlier().empty(), AlertDoubt::active_before},
                           {earlier_counts && !watch.left_out.empty(), AlertDoubt::left_out},
                           {!is_blind_late && is_blind(watch, limit), AlertDoubt::blind},
                           {!is_late, AlertDoubt::too_early}});
  result.broken = result.doubt == AlertDoubt::none;
  return result;
}

AlertResult resolves(const AlertWatch& watch, std::chrono::seconds limit) {
  const auto& track = watch.track;
  AlertResult result{AlertCondition::resolves_within_s, AlertCourse::not_resolved, track.always(),
                     limit};
  const auto firing = track.firing();
  if (firing.empty() || !watch.faults_ended_at) {
    result.doubt = doubt_of(result, watch,
                            {{!track.earlier().empty(), AlertDoubt::active_before},
                             {firing.empty(), AlertDoubt::not_fired},
                             {true, AlertDoubt::fault_open}});
    return result;
  }
  const WallTime end = *watch.faults_ended_at;
  const bool is_firing = track.has(AlertState::firing);
  const WallTime resolved_at =
      is_firing ? track.seen_until() : std::ranges::max(firing, {}, &AlertTrack::Firing::to).to;
  result.course = is_firing ? AlertCourse::still_firing : AlertCourse::resolved;
  result.time = std::max(resolved_at, end) - end;
  result.due = end + limit;
  result.is_seen = !is_firing;
  // An alert that ends with a gap may have ended earlier, or only because Prometheus restarted.
  result.broken = result.time > limit && track.has_seen({end + limit, resolved_at});
  result.needed.from = std::min(resolved_at, end + limit) - AlertTrack::kPauseMax;
  result.doubt = doubt_of(
      result, watch,
      {{!track.failure().empty(), AlertDoubt::rule_failed}, {is_firing, AlertDoubt::too_early}});
  return result;
}

AlertResult stays_silent(const AlertWatch& watch) {
  const auto& track = watch.track;
  const auto& rules = track.rules();
  AlertResult result{AlertCondition::silent, AlertCourse::silent, track.always()};
  result.broken = note_first_alert(result, track);
  if (result.broken) return result;
  const auto lasted = watch.ended_at.value_or(track.seen_until()) + track.lag() - track.start();
  result.is_seen = has_settled(watch);
  result.doubt =
      doubt_of(result, watch,
               {{rules && (rules->rules == 0 || !rules->unsure_label.empty()), AlertDoubt::no_rule},
                {!track.failure().empty(), AlertDoubt::rule_failed},
                {!track.earlier().empty(), AlertDoubt::active_before},
                {rules && std::ssize(watch.left_out) >= rules->rules, AlertDoubt::left_out},
                {is_blind(watch, lasted), AlertDoubt::blind},
                {!result.is_seen, AlertDoubt::too_early}});
  return result;
}

bool awaits(const AlertWatch& watch, WallTime now) {
  const auto& expected = watch.expected;
  const auto& track = watch.track;
  if (watch.is_cut_off || (watch.hopeless && track.alerts().empty())) return false;
  const bool has_fired = !track.firing().empty();
  const auto is_before = [&](WallTime due) {
    return track.seen_until() < due + kShownWithin && now < due + kAwaitedFor;
  };
  if (expected.fires_within && !has_fired && is_before(track.start() + *expected.fires_within))
    return true;
  if (!watch.ended_at || !watch.faults_ended_at) return false;
  if (expected.resolves_within && track.has(AlertState::firing))
    return is_before(*watch.faults_ended_at + *expected.resolves_within);
  if (has_fired || has_settled(watch) || (expected.fires_within && !expected.resolves_within))
    return false;
  // A pending alert is waited for as long as Prometheus answers.
  const auto since =
      track.has(AlertState::pending) ? track.seen_until() : *watch.ended_at + track.lag();
  return now < since + kAwaitedFor;
}

/// The faults have served once an alert has fired, or none can fire in time any more. Silence has
/// no such time, because an alert may stay pending after the faults.
bool needs_faults(const AlertWatch& watch) {
  const auto& track = watch.track;
  if (!track.firing().empty() || watch.hopeless) return false;
  if (!watch.expected.fires_within || watch.expected.resolves_within || !track.rules()) return true;
  const auto limit = *watch.expected.fires_within;
  const auto too_slow =
      std::ranges::count_if(track.alerts(), [&](auto& alert) { return alert.hold > limit; });
  return too_slow < track.rules()->rules &&
         track.seen_until() < track.start() + limit + kShownWithin;
}

/// An alert that has fired gets some time to resolve, so that it can fire for the next step too.
bool needs_time(const AlertWatch& watch, WallTime now) {
  if (!watch.ended_at || awaits(watch, now)) return true;
  const auto& track = watch.track;
  const auto due = *watch.ended_at + track.lag() + kAwaitedFor;
  if (!track.has(AlertState::firing)) return !has_settled(watch) && now < due;
  const auto keeps_firing = track.rules() ? track.rules()->keeps_firing : std::nullopt;
  return now < due + keeps_firing.value_or(milliseconds{0});
}

}  // namespace

void AlertExpectations::add(const Sample& sample, const Incident& incident) {
  now_ = sample.at;
  for (const auto& run : incident.runs) {
    for (std::size_t i = 0; run.expect.alerts && i < run.expect.alerts->size(); ++i) {
      const auto& expected = (*run.expect.alerts)[i];
      const auto scope = scope_of(expected, run, incident);
      if (!scope.start) continue;
      auto& watch =
          watches_.try_emplace({id_of(run), i}, AlertWatch{expected, AlertTrack{*scope.start}})
              .first->second;
      watch.faults_ended_at = scope.end;
      watch.is_cut_off = scope.has_later_step;
      if (watch.is_cut_off) continue;
      // An outage that outlasts the faults is theirs. One that begins after all has settled is not:
      // the next step's outage can be seen a moment before its fault.
      const bool outage_lasts = sample.has_outage() && !has_settled(watch);
      watch.ended_at = !scope.end     ? std::nullopt
                       : outage_lasts ? std::optional{sample.at}
                                      : std::max(watch.ended_at, scope.end);
      follow_alerts(watch, sample);
    }
  }
}

bool AlertExpectations::is_awaited(WallTime now) const {
  return std::ranges::any_of(watches_, [&](const auto& one) { return awaits(one.second, now); });
}

std::vector<Finding> AlertExpectations::findings_of(const ExperimentView& run) const {
  std::vector<Finding> all;
  for (std::size_t i = 0; run.expect.alerts && i < run.expect.alerts->size(); ++i) {
    const auto& expected = (*run.expect.alerts)[i];
    const auto known = watches_.find({id_of(run), i});
    const AlertWatch unbegun{expected, AlertTrack{WallTime{}}};
    const AlertWatch& watch = known == watches_.end() ? unbegun : known->second;
    const auto add = [&](AlertResult result) {
      if (known == watches_.end()) result.doubt = AlertDoubt::not_injected;
      all.push_back(finding_of(result, watch));
    };
    if (expected.fires_within) add(fires(watch, *expected.fires_within));
    if (expected.resolves_within) add(resolves(watch, *expected.resolves_within));
    if (expected.silent == true) add(stays_silent(watch));
  }
  return all;
}

std::string AlertExpectations::notes_on(const ExperimentView& run,
                                        const report::Cluster& cluster) const {
  std::string text;
  for (const auto& [key, watch] : watches_) {
    if (key.first == id_of(run)) add_notes(text, watch, cluster);
  }
  return text;
}

std::optional<std::vector<AlertProgress>> AlertExpectations::progress() const {
  std::vector<AlertProgress> all;
  for (const auto& [key, watch] : watches_) {
    if (watch.expected.step && !watch.is_cut_off)
      all.push_back(
          {key.first, *watch.expected.step, needs_faults(watch), needs_time(watch, now_)});
  }
  return all.empty() ? std::nullopt : std::optional{all};
}

}  // namespace faultline::judge
