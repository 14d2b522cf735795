#include "judge/incidents/incident_tracker.hpp"

#include <algorithm>
#include <format>
#include <set>
#include <utility>

#include "common/base/maps.hpp"
#include "common/base/text.hpp"
#include "common/cluster/timings.hpp"
#include "common/report/checks.hpp"
#include "common/report/sentences.hpp"
#include "judge/incidents/absences.hpp"
#include "judge/incidents/expectations.hpp"
#include "judge/incidents/titles.hpp"
#include "judge/words.hpp"

namespace faultline::judge {

namespace {

constexpr std::int64_t kEventsMax = 300;

/// Faults with the same kind and the same name of their node are told only once.
using FaultSubject = std::pair<FaultKind, std::string>;
FaultSubject subject_of(const FaultView& fault) { return {fault.kind, report::node_name(fault)}; }

/// Returns the start of the next fault that did not begin together with `fault`.
WallTime next_after(const FaultView& fault, const Incident& incident) {
  for (const auto& other : incident.faults) {
    if (other.created_at > fault.created_at + kTogether) return other.created_at;
  }
  return WallTime::max();
}

/// Returns when the faults of the report ended, or nothing while the incident goes on.
std::optional<WallTime> last_end_of(const ExperimentView* run, const Incident& incident) {
  std::optional<WallTime> last;
  for (const auto& fault : incident.faults) {
    if (run == nullptr || !is_beside(fault, *run, incident)) last = std::max(last, fault.ended_at);
  }
  return last && incident.ended_at() ? last : incident.ended_at();
}

/// Grades a forecast, which counts only the additional ranges that lose quorum. Faults that begin
/// together have one effect, so a mismatch is "unknown" if their forecasts differ.
std::string grade(const FaultView& fault, const report::Forecast& score, const Incident& incident) {
  if (!score.expected || !score.actual || fault.state == FaultState::failed) return "unknown";
  if (score.actual == score.expected) return "as forecast";
  const bool mixed = std::ranges::any_of(incident.faults, [&](const FaultView& other) {
    return std::chrono::abs(other.created_at - fault.created_at) <= 2 * kTogether &&
           (!other.forecast || other.forecast->quorum_lost != score.expected);
  });
  return mixed ? "unknown" : (score.actual > score.expected ? "worse" : "better");
}

std::vector<report::Check> checks_of(const ExperimentView& run) {
  std::vector<report::Check> all;
  for (const auto& one : run.checks.value_or(std::vector<RunCheck>{})) {
    const char* const sentence = one.state == YesNo::open ? "it has not reported yet"
                                 : one.state == YesNo::cannot_tell
                                     ? "it has reported no result"
                                     : "the details are in the output of faultline run";
    all.push_back({one.name, one.kind, one.state, sentence, "", one.spans, one.longest_gap});
  }
  return all;
}

/// Returns whether to wait on for an application whose rate has stayed low. That is no sign of an
/// unhealed cluster, because it may just have less to do.
bool awaits_application(const Incident& incident, WallTime now) {
  std::chrono::seconds longest{60};
  for (const auto& run : incident.runs)
    longest = std::max(longest, run.expect.clients_back_within.value_or(longest) + kWellFor);
  return !incident.faults.empty() && now < incident.ended_at().value_or(now) + longest;
}

}  // namespace

IncidentTracker::IncidentTracker(Incident incident, const std::deque<Sample>& recent,
                                 const std::vector<NodeView>& nodes)
    : incident_(std::move(incident)), coverage_(incident_.started_at) {
  const WallTime started = incident_.started_at;
  window_.from = window_.to = std::max(started - kBefore, recent.front().at);
  // `first` gives the state at the window's start. Its load and events are older, so are skipped.
  auto first = recent.begin();
  while (first + 1 != recent.end() && (first + 1)->at <= window_.from) ++first;
  std::vector<const Sample*> earlier;
  for (auto moment = first + 1; moment != recent.end(); ++moment) {
    if (moment->load && moment->load->at <= started) earlier.push_back(&*moment);
  }
  // An application's load may drop at any time, so without a fault only the probe has a baseline.
  const bool by_probe = !earlier.empty() && earlier.back()->load->source == ClientSource::probe;
  if (incident_.is_planned() || by_probe) baseline_ = baseline_of(earlier);
  Sample oldest = *first;
  oldest.load.reset();
  add(oldest, nodes);
  for (auto moment = first + 1; moment != recent.end(); ++moment) {
    add(*moment, nodes);
    for (const auto& event : moment->events) add(event);
  }
}

void IncidentTracker::add(const Sample& sample, const std::vector<NodeView>& nodes) {
  if (is_closed()) return;
  if (is_open()) window_.check_end(sample, incident_);
  write_check_.add(before(), sample, incident_.started_at, is_open());
  if (is_open()) measure(sample, nodes);
  if (const auto& writes = write_check_.writes())
    story_.add_findings(sample.at, writes->lost, write_check_.reads().stale);
  if (is_open() && sample.at >= incident_.started_at) follow_partitions(partitions_, sample);
  last_ = sample;
  if (!is_open() && write_check_.is_done(window_.to, sample.at) && !incident_.awaits_checks())
    close(sample.at);
}

void IncidentTracker::add(const report::Event& event) {
  if (is_open() && ++events_seen_ <= kEventsMax) events_.push_back(event);
}

void IncidentTracker::interrupt(WallTime at, Ending why) {
  if (is_open()) window_.end(std::max({at, incident_.started_at, window_.to}), why);
}

void IncidentTracker::abandon(Ending why) {
  interrupt(window_.to, why);
  if (!is_closed()) close(window_.to);
}

bool IncidentTracker::has_findings() const {
  const auto all = figures(nullptr);
  const auto is_of_clients = [](const UnseenPeriod& one) {
    return one.what == UnseenPart::clients;
  };
  return (all.writes && all.writes->lost > 0) || (all.reads && all.reads->stale > 0) ||
         report::has_outage(all) || !std::ranges::all_of(all.unseen, is_of_clients);
}

void IncidentTracker::measure(const Sample& sample, const std::vector<NodeView>& nodes) {
  const WallTime started = incident_.started_at;
  const bool begun = sample.at > started || (sample.at == started && !incident_.is_planned());
  const bool after_gap = begun && coverage_.add(before(), sample, incident_);
  damaged_ |= sample.damaged;
  if (sample.cluster.nodes > 0) cluster_ = sample.cluster;
  if (!begun || layout_.nodes.empty()) layout_ = sample.layout;
  if (after_gap || (clients_ && sample.at - clients_->at > kGap)) clients_.reset();
  if (sample.load) clients_ = compare(*sample.load, baseline_);
  // The probe is always a client. The nodes' own counts matter only if they show real clients.
  const bool has_clients = sample.load && (sample.load->source == ClientSource::probe ||
                                           baseline_.total || clients_->is_below());
  if (has_clients) source_ = sample.load->source;
  charts_.add(sample, after_gap || (last_ && sample.at - last_->at > kGap));
  if (sample.load) charts_.add(*clients_);
  if (!begun) {
    at_start_ = sample;
    downtime_.add_earlier(sample);
    if (sample.without_quorum) lost_ = sample.without_quorum;
    window_.add(sample, incident_, false, false);
    return;
  }
  // No client was affected before the start, although the period began earlier.
  if (sample.load && clients_->at > started) clients_->from = std::max(clients_->from, started);
  const ClientRow* row = has_clients && sample.load->at > started ? &*clients_ : nullptr;
  effect_.add(sample, after_gap);
  if (row != nullptr) {
    coverage_.add(*row);
    effect_.add(*row);
    dips_.add(*row);
    phases_.add(*row);
    const auto ended = incident_.ended_at();
    node_meter_.add(*sample.load,
                    incident_.is_planned() ? !ended || row->at <= *ended : !sample.gone.empty());
  }
  measure_faults(sample, row, after_gap, nodes);
  tell(sample, nodes);
  downtime_.add(sample, incident_, after_gap, other_causes_.since().has_value());
  outages_ = downtime_.result(coverage_.unseen(), false);
  for (auto& line : alerts_.add(sample, incident_, outages_)) story_.append(std::move(line));
  expected_alerts_.add(sample, incident_);
  // Nothing more can be learnt of a run that has ended early.
  const bool is_cut_short = std::ranges::any_of(incident_.runs, [](const ExperimentView& run) {
    return run.ended_at && run.state != "done";
  });
  const bool is_below = clients_ && clients_->is_below();
  window_.awaited.reset();
  if (is_below && awaits_application(incident_, sample.at))
    window_.awaited = ObstacleCode::awaits_clients;
  if (alerts_.is_awaited(sample.at) || (!is_cut_short && expected_alerts_.is_awaited(sample.at)))
    window_.awaited = ObstacleCode::awaits_alerts;
  window_.add(sample, incident_, is_below && source_ == ClientSource::probe, after_gap);
}

void IncidentTracker::tell(const Sample& sample, const std::vector<NodeView>& nodes) {
  if (at_start_ && last_->at == at_start_->at) {
    story_.begin_after(*at_start_);
    phases_.begin_after(*at_start_);
    rebuild_.begin_after(*at_start_);
  }
  phases_.add(sample);
  story_.add_faults(incident_, sample.at, nodes);
  story_.add_shutdowns(incident_, sample.at, nodes);
  story_.add_unseen(coverage_.unseen());
  if (incident_.lacks_faults()) return;
  for (auto& line : other_causes_.add(before(), sample, incident_)) {
    if (incident_.is_planned()) story_.append(std::move(line));
  }
  if (!incident_.is_planned()) follow_absences(absences_, absence_codes_, sample);
  const bool has_row = clients_ && clients_->at > incident_.started_at;
  story_.add(sample, effect_, has_row ? &*clients_ : nullptr, nodes);
  if (has_row) story_.add_slowness(*clients_, baseline_, incident_);
  for (auto& line : rebuild_.add(sample, nodes)) story_.append(std::move(line));
}

void IncidentTracker::measure_faults(const Sample& sample, const ClientRow* row, bool after_gap,
                                     const std::vector<NodeView>& nodes) {
  if (at_start_ && !ranges_hit_at_ && has_more_ranges_hit(*at_start_, sample))
    ranges_hit_at_ = sample.at;
  for (const auto& fault : incident_.faults) {
    if (sample.at < fault.created_at) continue;
    auto& own =
        fault_effects_.try_emplace(fault.id.value, FaultEffect{{}, lost_, {}}).first->second;
    const auto until = fault.ended_at.value_or(sample.at) + timings::kGaugesCountedEvery;
    own.was_shown = own.was_shown || (sample.at <= until && shows_effect(sample, fault, nodes));
    if (sample.at > next_after(fault, incident_)) continue;
    own.until_next.add(sample, after_gap);
    if (row != nullptr && row->at > fault.created_at) own.until_next.add(*row);
    if (!fault.ended_at || sample.at <= *fault.ended_at) {
      own.lost_most = std::max(own.lost_most, sample.without_quorum);
    }
  }
  if (sample.without_quorum) lost_ = sample.without_quorum;
}

void IncidentTracker::close(WallTime at) {
  closed_at_ = at;
  coverage_.finish(window_.to, window_.well_since.value_or(window_.to), source_);
  // A test can be repeated, but a post-mortem needs a bound.
  outages_ = downtime_.result(coverage_.unseen(), !incident_.is_planned());
  write_check_.finish(incident_.started_at, window_.to, coverage_);
  if (!incident_.is_planned()) return;  // It may go on, and no line of its story may then be gone.
  story_.add_unseen(coverage_.unseen());
  const auto& writes = write_check_.writes();
  if (writes && writes->read_back == true && writes->lost == 0 && writes->acknowledged > 0) {
    story_.append(line_with_count(window_.to, LineCode::writes_proven, Tone::none,
                                  writes->acknowledged, "No acknowledged test write was lost"));
  }
}

std::optional<std::string> IncidentTracker::doubt_about(const FaultView& fault) const {
  if (is_open() || !fault.active_at || !fault.ended_at) return std::nullopt;
  const FaultRow& row = row_of(fault.kind);
  const auto name = "the " + report::describe(fault);
  const auto planned = fault.expires_at - fault.created_at;
  const auto left = std::max(fault.expires_at - *fault.active_at, milliseconds{0});
  // A drain is part of its fault, although the fault is active only after it.
  if (!row.drains && left * 3 < planned) {
    return name + " took so long to inject that it was active for only " + report::duration(left) +
           " of its " + report::duration(planned);
  }
  // An application need not use every node, so one hit counts for all faults of the kind. A
  // session that was not in use, such as a forgotten psql, shows nothing about the application.
  const auto has_hit = [&](const FaultView& one) {
    return one.kind == fault.kind && one.hits && one.hits->connections > one.hits->idle.value_or(0);
  };
  if (spares_node(fault.kind) && std::ranges::none_of(incident_.faults, has_hit))
    return std::format("no {} was seen to hit a client of the application", to_string(fault.kind));
  // A stall need not show before the liveness record of the node has expired.
  const bool must_show = row.effect == NodeEffect::stops || row.effect == NodeEffect::cuts ||
                         (row.effect == NodeEffect::stalls && left > timings::kRecordExpiredAfter);
  const bool was_shown = value_at(fault_effects_, fault.id.value).value_or(FaultEffect{}).was_shown;
  if (was_shown || !must_show || is_partly_seen(coverage_.unseen())) return std::nullopt;
  return name +
         " had no effect that was visible in the database: the node stayed live, and neither lost "
         "a connection nor failed a write";
}

report::Fault IncidentTracker::fault_of(const FaultView& view) const {
  const auto own = value_at(fault_effects_, view.id.value).value_or(FaultEffect{});
  report::Forecast score;
  if (view.forecast) score.expected = view.forecast->quorum_lost;
  if (own.lost_most) {
    score.actual = std::max<std::int64_t>(0, *own.lost_most - own.lost_before.value_or(0));
  }
  const bool partly = is_partly_seen(coverage_.unseen());
  // The forecast could not know of another cause, so it is not graded as worse.
  const auto other = other_causes_.since();
  const bool has_other_cause = other && *other <= view.ended_at.value_or(*other);
  const bool is_in_doubt =
      score.actual > score.expected ? has_other_cause : partly || effect_.own_tables_lost;
  if (!is_in_doubt) score.result = grade(view, score, incident_);
  // A fault whose end was never seen is still open as far as the recording shows.
  const auto ended = faultline::is_open(view.state) ? std::nullopt : view.ended_at;
  auto outages = outages_.of_data;
  outages.remove({WallTime::min(), view.created_at});
  outages.remove({next_after(view, incident_), WallTime::max()});
  return {view.id.value,
          view.kind,
          view.target,
          view.node_id,
          view.created_at,
          view.expires_at,
          ended,
          view.state,
          view.reason,
          view.hits ? report::describe(*view.hits)
                    : effect_text(own.until_next, outages, source_, partly),
          score,
          view.simulated,
          doubt_about(view).value_or(""),
          view.hits,
          {},
          view.active_at,
          view.peers,
          view.parameters};
}

report::Run IncidentTracker::run_of(const ExperimentView& run) const {
  const auto stage = is_closed()    ? report::Stage::judged
                     : !is_open()   ? report::Stage::checking
                     : run.ended_at ? report::Stage::healing
                                    : report::Stage::running;
  return {run.id, run.name, run.run, run.state, run.reason, stage};
}

report::Report IncidentTracker::figures(const ExperimentView* run) const {
  const WallTime started = incident_.started_at;
  report::Report all;
  all.id = run != nullptr ? id_of(*run) : incident_.id();
  all.state = is_closed() ? window_.state : report::State::running;
  all.reason = is_open() || is_closed()    ? window_.reason
               : incident_.awaits_checks() ? "waiting for your checks"
                                           : "verifying the test writes";
  all.cluster = cluster_;
  all.from = window_.from;
  all.to = std::max(window_.to, window_.from);
  all.started_at = started;
  if (!is_open()) all.healed_at = window_.well_since;
  all.closed_at = closed_at_;
  if (run != nullptr) all.experiment = run_of(*run);
  auto& others = all.layout.emplace(layout_).other_causes = other_causes_.words();
  std::set<FaultSubject> foreign;
  bool has_doubt = false;
  for (const auto& fault : incident_.faults) {
    all.faults.push_back(fault_of(fault));
    has_doubt |= doubt_about(fault).has_value();
    if (run == nullptr || !is_beside(fault, *run, incident_)) continue;
    all.faults.back().foreign = true;
    if (fault.state != FaultState::failed && foreign.insert(subject_of(fault)).second)
      add_item(others, " and ", "somebody injected the " + report::describe(fault));
  }
  all.unseen = coverage_.unseen();
  // A time of 0 says that nothing went wrong, which needs the whole incident to have been seen.
  const bool partly = is_partly_seen(all.unseen);
  const auto back_after = [&](std::optional<WallTime> at,
                              Count most) -> std::optional<milliseconds> {
    if (!at || (partly && most <= 0)) return std::nullopt;
    return most > 0 ? *at - started : milliseconds{0};
  };
  all.times.quorum = back_after(effect_.quorum_since, effect_.without_quorum_max);
  all.times.replicated = back_after(effect_.replicated_since, effect_.underreplicated_max);
  const auto dip = baseline_.total ? dips_.longest(started, incident_.changes()) : std::nullopt;
  if (dip && !dip->open_since && !partly) all.times.clients_back = dip->time;
  // The exporter counts a node's replicas as missing before the cluster calls the node not live.
  if (const auto at = phases_.noticed_at() ? phases_.noticed_at() : ranges_hit_at_)
    all.times.detected = *at - started;
  all.clients = {source_, effect_.failed_share(), effect_.failed_share_max, {},
                 {},      baseline_.p99_ms,       effect_.p99_max_ms,       {}};
  if (effect_.failed_share()) all.clients.affected = effect_.affected;
  all.clients.all = effect_.all_clients.result();
  if (baseline_.total) all.clients.rate_before = round_to(*baseline_.total, 1);
  all.ranges = {effect_.ranges,
                effect_.without_quorum_max,
                effect_.underreplicated_max,
                {},
                {effect_.tables.begin(), effect_.tables.end()},
                {effect_.system.begin(), effect_.system.end()}};
  if (effect_.without_quorum_max) all.ranges.without_quorum = effect_.without_quorum;
  all.downtime = outages_.downtime;
  all.writes = write_check_.writes();
  if (write_check_.reads().checked > 0) all.reads = write_check_.reads();
  all.partitions = partitions_;
  all.story = story_.lines();
  const auto of_rules = run != nullptr ? expected_alerts_.notes_on(*run, cluster_) : "";
  all.alerts = alerts_.findings(outages_, !is_open(), of_rules);
  if (!incident_.lacks_faults()) all.phases = phases_.of(all, effect_);
  check_expectations(
      all, run != nullptr ? run->expect : Expectations{},
      {window_, dip, last_end_of(run, incident_), effect_, outages_,
       other_causes_.since() || !foreign.empty(), has_doubt, rebuild_.result_for(incident_, run),
       run != nullptr ? expected_alerts_.findings_of(*run) : std::vector<Finding>{}});
  if (run != nullptr) report::add_checks(all, checks_of(*run));
  write_title(all, incident_, other_causes_, effect_, outages_);
  return all;
}

IncidentView IncidentTracker::view() const {
  auto all = figures(incident_.runs.empty() ? nullptr : &incident_.runs.front());
  auto note = report::result_note(all);
  if (all.downtime) all.downtime->tables.clear();
  return {
      all.id,
      true,
      all.started_at,
      window_.well_since,
      closed_at_,
      all.title,
      all.summary,
      all.clients.affected,
      all.times.clients_back,
      all.clients.failed_share_max,
      all.clients.p99_before_ms,
      all.ranges.without_quorum,
      all.ranges.without_quorum_max,
      all.writes ? Count{all.writes->lost} : std::nullopt,
      is_partly_seen(all.unseen) || effect_.at_least,
      report::result_of(all),
      std::move(all.expectations),
      std::move(all.unseen),
      std::move(all.story),
      all.writes ? Count{all.reads.value_or(report::Reads{}).checked} : std::nullopt,
      all.reads ? Count{all.reads->stale} : std::nullopt,
      all.writes && all.writes->read_back == true ? Count{all.writes->acknowledged} : std::nullopt,
      std::move(all.phases),
      std::move(all.clients.all),
      std::move(all.alerts),
      std::move(all.downtime),
      std::move(note),
      expected_alerts_.progress(),
      incident_.is_planned() ? std::nullopt : std::optional{true},
      incident_.runs.empty() ? std::nullopt : std::optional{true}};
}

std::vector<std::string> IncidentTracker::notes() const {
  std::vector<std::string> all;
  for (const auto& unseen : coverage_.unseen()) all.push_back(sentence(unseen.sentence));
  if (damaged_) all.emplace_back("A part of the recording is damaged and was left out.");
  std::set<FaultSubject> told;
  for (const auto& fault : incident_.faults) {
    const auto name = report::describe(fault);
    const bool is_of_clients = spares_node(fault.kind);
    const auto subject = is_of_clients ? FaultSubject{} : subject_of(fault);
    if (fault.simulated == true && told.insert(subject).second)
      all.push_back(is_of_clients ? "The faults of clients were simulated."
                                  : "The " + name + " was simulated.");
    if (!fault.degraded.empty())
      all.push_back(sentence("the " + name + " was degraded: " + fault.degraded));
    if (fault.ended_at && !fault.unconfirmed.empty())
      all.push_back(sentence("after the " + name + ": " + fault.unconfirmed));
    if (fault.ended_at && faultline::is_open(fault.state)) {
      all.push_back("The recording does not show how the " + name + " ended.");
    }
  }
  if (events_seen_ > std::ssize(events_)) {
    all.push_back(std::format("Only the first {} of {} events are listed.", kEventsMax,
                              report::with_commas(events_seen_)));
  }
  return all;
}

std::vector<report::Report> IncidentTracker::reports() const {
  std::vector<report::Report> all;
  all.reserve(incident_.runs.size());
  for (const auto& run : incident_.runs) all.push_back(report(&run));
  if (all.empty()) all.push_back(report(nullptr));
  return all;
}

report::Report IncidentTracker::report(const ExperimentView* run) const {
  auto all = figures(run);
  all.clients.nodes = node_meter_.nodes(baseline_);
  all.series = charts_.series();
  all.events = events_;
  std::ranges::stable_sort(all.events, {}, &report::Event::at);
  all.notes = notes();
  if (run != nullptr && all.experiment) all.experiment->scenario = run->scenario;
  // Only the nodes that have failed by themselves count, and not those that others took with them.
  const auto is_victim = [&](const auto& one) { return !other_causes_.includes(one.node_id); };
  if (!incident_.is_planned()) std::erase_if(all.absences.emplace(absences_), is_victim);
  for (auto& node : all.layout->nodes) {
    if (other_causes_.includes(node.node_id)) node.failed = true;
  }
  if (report::is_cut_short(all)) all.notes.push_back(sentence(report::cut_short(all)));
  return all;
}

}  // namespace faultline::judge
