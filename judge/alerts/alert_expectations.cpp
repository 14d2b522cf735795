#include "judge/alerts/alert_expectations.hpp"

#include <algorithm>
#include <ranges>

#include "common/base/text.hpp"
#include "common/report/sentences.hpp"
#include "judge/words.hpp"

namespace faultline::judge {

using report::duration;

namespace {

using Watch = AlertExpectations::Watch;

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
AlertSelection without_earlier_pages(AlertSelection selection, Watch& watch) {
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

void follow_alerts(Watch& watch, const Sample& sample) {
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
bool has_settled(const Watch& watch) {
  return watch.ended_at && watch.track.has_evaluated(*watch.ended_at) &&
         !watch.track.has(AlertState::pending);
}

std::string cut_words(const Watch& watch, const std::string& what) {
  return watch.is_cut_off
             ? "the next step began before " + what + "; give this step a longer wait_s"
             : "the report ends before " + what;
}

std::string earlier_words(const AlertTrack& track) {
  if (track.earlier().empty()) return "";
  return *track.earlier().begin() + " was active before the fault, so it proves nothing";
}

std::string changed_words(const AlertTrack& track) {
  return track.have_rules_changed() ? "the rules were changed during the run" : "";
}

std::string left_out_words(const Watch& watch) {
  if (watch.left_out.empty()) return "";
  return first_names({watch.left_out.begin(), watch.left_out.end()}, 3) +
         (watch.left_out.size() == 1 ? " was" : " were") + " firing before the fault";
}

/// Names the rules without series if the result depends on them: there are no others, or one of
/// them could have fired for a fault that lasts for `time`.
std::string blind_words(const Watch& watch, milliseconds time) {
  const auto& rules = watch.track.rules();
  if (!rules || !rules->blind) return watch.hopeless;
  const bool matters = rules->blind->count >= rules->rules || rules->blind->needs <= time;
  return matters ? rules->blind->sentence : watch.hopeless;
}

/// Says when the alerts that were only pending would have fired, the earliest first.
std::string only_pending_words(const Watch& watch) {
  const auto& track = watch.track;
  constexpr std::size_t kNamedMax = 3;
  std::multimap<milliseconds, const AlertHistory*> by_time;
  for (const auto& alert : track.alerts()) {
    if (!fired_at(alert)) by_time.emplace(track.would_fire_after(alert), &alert);
  }
  std::string text;
  for (const auto& [after, alert] : by_time | std::views::take(kNamedMax)) {
    // A metric that is frozen in an outage can show it only when the nodes return.
    const bool is_late = track.start() + after - alert->hold + AlertTrack::kPauseMax >=
                         watch.faults_ended_at.value_or(WallTime::max());
    add_item(text, "; ",
             alert->name + " was " + track.pending_words(*alert) +
                 (is_late ? " from the end of the fault" : "") + ", and would have fired " +
                 duration(after) + " after the fault");
  }
  return text;
}

/// Says why no alert fired, as far as Prometheus shows it.
std::string why_not_fired(const Watch& watch) {
  const auto& track = watch.track;
  if (!track.failure().empty()) return track.failure();
  if (track.closest() != nullptr) return only_pending_words(watch);
  if (!track.rules()) return "none was seen to fire";
  return first_of({why_no_rule(watch.expected, *track.rules()), "it never became pending"});
}

Finding finding_for(const Watch& watch, const char* name, std::chrono::seconds limit,
                    const std::string& what) {
  Finding finding{{name, limit.count(), {}, {}, ""}};
  auto subject = alert_words(watch.expected.match);
  if (watch.expected.pages == true) {
    subject = limit.count() > 0 ? "A paging alert" : "No paging alert";
  } else if (!watch.expected.match.contains("alertname")) {
    subject.replace(0, 2, limit.count() > 0 ? "An" : "No");
  }
  const auto& step = watch.expected.step;
  finding.expectation.title = subject + what + (step ? " in step " + std::to_string(*step) : "");
  return finding;
}

/// Writes into `one` when the first alert fired, and returns that time, or else the greatest time.
WallTime note_first_alert(Expectation& one, const AlertTrack& track) {
  const auto firing = track.firing();
  if (firing.empty()) return WallTime::max();
  const auto after = firing.front().from - track.start();
  one.actual = in_seconds(after);
  one.sentence = firing.front().alert->name + " fired " + duration(after) + " after the fault";
  return firing.front().from;
}

Finding fires(const Watch& watch, std::chrono::seconds limit) {
  const auto& track = watch.track;
  const WallTime due = track.start() + limit;
  auto finding =
      finding_for(watch, "alerts.fires_within_s", limit, " fires within " + duration(limit));
  auto& one = finding.expectation;
  const WallTime at = note_first_alert(one, track);
  if (!one.actual) one.sentence = "did not fire: " + why_not_fired(watch);
  one.sentence += "; expected within " + duration(limit);
  if (track.start() != WallTime{}) one.due = due;
  finding.is_seen = at <= due;
  if (finding.is_seen) return finding;
  // A rule whose `for` takes all of the time is late whatever it sees, so it leaves nothing open.
  const auto blind = track.rules() ? track.rules()->blind : std::nullopt;
  const bool is_blind_late = blind && blind->fires_after.value_or(blind->needs) >= limit;
  const bool is_late = one.actual || track.seen_until() >= due + kShownWithin ||
                       (is_blind_late && blind->count >= track.rules()->rules);
  finding.lacks = first_of(
      {track.gap_in({track.start(), due}), changed_words(track),
       watch.earlier_hold < limit ? first_of({earlier_words(track), left_out_words(watch)}) : "",
       is_blind_late ? "" : blind_words(watch, limit),
       is_late ? "" : cut_words(watch, "the time limit was reached")});
  finding.broken = finding.lacks.empty();
  return finding;
}

Finding resolves(const Watch& watch, std::chrono::seconds limit) {
  const auto& track = watch.track;
  auto finding =
      finding_for(watch, "alerts.resolves_within_s", limit, " resolves within " + duration(limit));
  auto& one = finding.expectation;
  const auto expected = "; expected within " + duration(limit);
  const auto firing = track.firing();
  if (firing.empty() || !watch.faults_ended_at) {
    one.sentence = "not resolved yet" + expected;
    finding.lacks = first_of(
        {track.gap_in({track.start(), WallTime::max()}), earlier_words(track),
         firing.empty() ? "it did not fire, so it could not resolve" : "a fault did not end"});
    return finding;
  }
  const WallTime end = *watch.faults_ended_at;
  const bool is_firing = track.has(AlertState::firing);
  const WallTime resolved_at =
      is_firing ? track.seen_until() : std::ranges::max(firing, {}, &AlertTrack::Firing::to).to;
  const WallTime last = std::max(resolved_at, end);
  one.due = end + limit;
  if (!is_firing) one.actual = in_seconds(last - end);
  one.sentence = (is_firing     ? "still firing " + duration(last - end) + " after the fault ended"
                  : last == end ? "resolved before the fault ended"
                                : "resolved " + duration(last - end) + " after the fault ended") +
                 expected;
  // An alert that ends with a gap may have ended earlier, or only because Prometheus restarted.
  finding.broken = last > end + limit && track.gap_in({end + limit, last}).empty();
  const WallTime needed_from = std::min(resolved_at, end + limit) - AlertTrack::kPauseMax;
  finding.lacks =
      first_of({track.failure(), changed_words(track), track.gap_in({needed_from, WallTime::max()}),
                is_firing ? cut_words(watch, "the time limit was reached") : ""});
  finding.is_seen = !is_firing;
  return finding;
}

Finding stays_silent(const Watch& watch) {
  const auto& track = watch.track;
  const bool has_name = watch.expected.pages != true && watch.expected.match.contains("alertname");
  auto finding = finding_for(watch, "alerts.silent", {}, has_name ? " does not fire" : " fires");
  auto& one = finding.expectation;
  finding.broken = note_first_alert(one, track) != WallTime::max();
  if (finding.broken) {
    one.sentence += "; expected no alert";
    return finding;
  }
  one.sentence = "none fired";
  if (track.closest() != nullptr) one.sentence += "; " + only_pending_words(watch);
  const bool is_none_left = track.rules() && std::ssize(watch.left_out) >= track.rules()->rules;
  if (!watch.left_out.empty() && !is_none_left)
    one.sentence += "; " + left_out_words(watch) + ", which does not count";
  const auto lasted = watch.ended_at.value_or(track.seen_until()) + track.lag() - track.start();
  finding.is_seen = has_settled(watch);
  finding.lacks = first_of(
      {track.gap_in({track.start(), WallTime::max()}), changed_words(track),
       track.rules() ? why_no_rule(watch.expected, *track.rules()) : "", track.failure(),
       earlier_words(track), is_none_left ? left_out_words(watch) : "", blind_words(watch, lasted),
       finding.is_seen ? "" : cut_words(watch, "Prometheus had evaluated every alert")});
  return finding;
}

bool awaits(const Watch& watch, WallTime now) {
  const auto& expected = watch.expected;
  const auto& track = watch.track;
  if (watch.is_cut_off || (!watch.hopeless.empty() && track.alerts().empty())) return false;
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
bool needs_faults(const Watch& watch) {
  const auto& track = watch.track;
  if (!track.firing().empty() || !watch.hopeless.empty()) return false;
  if (!watch.expected.fires_within || watch.expected.resolves_within || !track.rules()) return true;
  const auto limit = *watch.expected.fires_within;
  const auto too_slow =
      std::ranges::count_if(track.alerts(), [&](auto& alert) { return alert.hold > limit; });
  return too_slow < track.rules()->rules &&
         track.seen_until() < track.start() + limit + kShownWithin;
}

/// An alert that has fired gets some time to resolve, so that it can fire for the next step too.
bool needs_time(const Watch& watch, WallTime now) {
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
      auto& watch = watches_.try_emplace({id_of(run), i}, Watch{expected, AlertTrack{*scope.start}})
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
    const Watch unbegun{expected, AlertTrack{WallTime{}}};
    const Watch& watch = known == watches_.end() ? unbegun : known->second;
    const auto first = all.size();
    if (expected.fires_within) all.push_back(fires(watch, *expected.fires_within));
    if (expected.resolves_within) all.push_back(resolves(watch, *expected.resolves_within));
    if (expected.silent == true) all.push_back(stays_silent(watch));
    for (auto j = first; known == watches_.end() && j < all.size(); ++j)
      all[j].lacks = "its faults were not injected";
  }
  return all;
}

std::string AlertExpectations::notes_on(const ExperimentView& run,
                                        const report::Cluster& cluster) const {
  std::string text;
  const auto note = [&](const std::string& sentence) {
    if (!text.contains(sentence)) add_item(text, " ", sentence);
  };
  for (const auto& [key, watch] : watches_) {
    const auto& rules = watch.track.rules();
    if (key.first != id_of(run) || !rules) continue;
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
