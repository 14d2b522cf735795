#include "judge/incidents/downtime.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "common/cluster/fault_kinds.hpp"
#include "common/cluster/timings.hpp"
#include "judge/words.hpp"

namespace faultline::judge {

namespace {

/// A count of ranges rests on liveness records or gauges, which can be this old.
constexpr milliseconds kCountLagsBy = timings::kRecordExpiredAfter;
/// A node that is cut off still responds. Its record must expire, and stay so for longer than a
/// lapse of all records, before it counts as lost.
constexpr milliseconds kLossShowsWithin = kCountLagsBy + timings::kLivenessLapseMax;
/// A range whose leaseholder is lost has another once the lease has expired. The lease of the
/// liveness range may have to move first.
constexpr milliseconds kLeasePauseMax = timings::kRecordHoldsMax + timings::kLivenessLapseMax;
/// A range that has quorum again still has to elect a leader and to acquire a lease.
constexpr milliseconds kServesAgainWithin = timings::kRecordHolds;
/// A statement that waits is tried again after up to this long. See `DefaultRetryOptions` in
/// CockroachDB's pkg/base/config.go.
constexpr milliseconds kRetriedWithin{1'000};
constexpr std::size_t kTablesFollowedMax = 100;

bool goes_on(const std::vector<OutagePeriod>& periods) {
  return !periods.empty() && !periods.back().ended_by;
}

/// Gives the period that goes on `at` as its latest possible end.
void end_by(std::vector<OutagePeriod>& periods, WallTime at) {
  if (goes_on(periods)) periods.back().ended_by = at;
}

/// Returns whether every range of the user's tables is asked. A range that waits for its turn in an
/// outage counts too, because the age of the checks is allowed for separately.
bool measures_everything(const Sample& sample) {
  const auto& checks = sample.checks;
  return checks && checks->tables_total > 0 && checks->ranges_measured == checks->ranges_total;
}

bool measures_table(const Sample& sample, const std::string& name) {
  return sample.checks && std::ranges::any_of(sample.checks->tables, [&](const auto& check) {
           return check.name == name && check.state != TableState::unknown &&
                  check.ranges_asked >= check.ranges;
         });
}

/// Returns the tables that are computed to have no quorum. `outage` lists the silent ones too.
std::set<std::string> tables_without_quorum(const Sample& sample) {
  if (sample.without_quorum <= 0) return {};
  std::set<std::string> names{sample.outage.tables.begin(), sample.outage.tables.end()};
  if (!sample.checks) return names;
  for (const auto& check : sample.checks->tables) {
    if (check.has_quorum == false) {
      names.insert(check.name);
    } else if (check.state == TableState::silent) {
      names.erase(check.name);
    }
  }
  return names;
}

/// Returns whether every table that the sample does not name has quorum.
bool names_all_tables(const Sample& sample) {
  const auto& outage = sample.outage;
  return sample.seems_to_have_quorum() || (sample.without_quorum > 0 && !sample.at_least &&
                                           outage.tables_unavailable == std::ssize(outage.tables));
}

std::string downtime_sentence(const Downtime& downtime) {
  std::string text;
  if (const auto& time = downtime.unavailable; time && downtime.periods.empty()) {
    text = report::possible_outage_words(*time) + ".";
  } else if (time) {
    text = (downtime.periods.back().ended_by ? "Data was" : "Data has been") +
           (" unavailable for " + time->text) + (downtime.periods.size() > 1 ? " in all." : ".");
  }
  if (!downtime.paused) return text;
  const auto paused = std::ranges::count_if(
      downtime.tables, [](const TableDowntime& table) { return table.paused.has_value(); });
  return text + (text.empty() ? "" : " Apart from that, ") +
         report::count(paused, "table paused for ", "tables paused, the longest for ") +
         downtime.paused->text + (text.empty() ? ", which does not count as an outage." : ".");
}

}  // namespace

void DowntimeMeter::add_earlier(const Sample& sample) {
  was_lost_before_ |= sample.without_quorum > 0;
  note_quorum(sample);
  named_at_ = quorum_at_;
}

void DowntimeMeter::add(const Sample& sample, const Incident& incident, bool after_gap,
                        bool has_other_cause) {
  has_other_cause_ = has_other_cause;
  all_measured_ &= measures_everything(sample);
  follow_faults(sample, incident);
  follow_quorum(sample, after_gap);
  follow_checks(sample, incident.started_at);
  note_quorum(sample);
}

void DowntimeMeter::note_quorum(const Sample& sample) {
  if (names_all_tables(sample)) named_at_ = sample.at;
  if (!sample.seems_to_have_quorum()) return;
  quorum_at_ = sample.at;
  was_lost_before_ = false;
}

void DowntimeMeter::follow_faults(const Sample& sample, const Incident& incident) {
  for (const auto& fault : incident.faults) {
    if (fault.created_at > sample.at || spares_node(fault.kind)) continue;
    // A node that still runs can count as up for longer than one that has stopped.
    const bool stops = row_of(fault.kind).effect == NodeEffect::stops;
    const Cause fresh{fault.created_at, stops ? kCountLagsBy : timings::kReturnTakesMax,
                      fault.created_at};
    auto& cause = causes_.try_emplace(fault.id.value, fresh).first->second;
    if (fault.state <= FaultState::active && sample.at <= fault.expires_at)
      cause.held_until = sample.at;
  }
}

/// Returns when a loss of quorum can have begun, if the count at `quorum_at` did not show it yet.
/// That is the start of the first fault which that count may have missed. If no fault explains the
/// loss, its cause may be of the kind that shows latest.
WallTime DowntimeMeter::earliest_start(WallTime quorum_at, WallTime lost_at) const {
  std::optional<WallTime> first;
  for (const auto& [id, cause] : causes_) {
    if (cause.began_at <= lost_at && cause.began_at >= quorum_at - cause.shows_within &&
        cause.held_until >= quorum_at - kCountLagsBy)
      first = std::min(first.value_or(cause.began_at), cause.began_at);
  }
  if (first && !has_other_cause_ && !was_lost_before_) return *first;
  return std::min(first.value_or(quorum_at), quorum_at - kLossShowsWithin);
}

/// Returns until when the sample proves the loss that it counts. A node votes again some seconds
/// before it counts as up, so the count is current only while nothing can have returned.
WallTime DowntimeMeter::surely_lost_until(const Sample& sample) const {
  const WallTime oldest = sample.at - kCountLagsBy;
  std::optional<WallTime> held_until;
  for (const auto& [id, cause] : causes_) {
    if (cause.held_until >= oldest)
      held_until = std::min(held_until.value_or(sample.at), cause.held_until);
  }
  if (held_until && !has_other_cause_) return *held_until;
  const auto is_stopped = [](const auto& node) {
    return node.second == NodeCode::down || node.second == NodeCode::paused;
  };
  const bool none_runs = !sample.gone.empty() && std::ranges::all_of(sample.gone, is_stopped);
  return none_runs && !sample.at_least ? held_until.value_or(sample.at) : oldest;
}

void DowntimeMeter::follow_quorum(const Sample& sample, bool after_gap) {
  const WallTime sure_until = surely_lost_until(sample);
  const auto note_loss = [&](Periods& periods, std::optional<WallTime> quorum_at) {
    if (!goes_on(periods)) {
      if (quorum_at) quorum_at = earliest_start(*quorum_at, sample.at);
      periods.push_back({quorum_at, sample.at, sample.at});
    } else if (is_interrupted_ && sample.without_quorum) {
      end_by(periods, sample.at);
      periods.push_back({sample.at, sample.at, sample.at});
    }
    periods.back().to = std::max(periods.back().to, sure_until);
  };
  // Where a check will show when the range serves again, no time has to be allowed for that.
  const auto note_return = [&](Periods& periods, bool is_measured) {
    end_by(periods, sample.at + (is_measured ? kRetriedWithin : kServesAgainWithin));
  };
  is_interrupted_ |= after_gap;
  if (sample.without_quorum > 0) note_loss(ranges_, quorum_at_);
  if (sample.none_responds && !sample.without_quorum) note_loss(silences_, quorum_at_);
  if (sample.seems_to_have_quorum()) {
    for (auto* periods : {&ranges_, &silences_}) note_return(*periods, measures_everything(sample));
  }
  const auto lost = tables_without_quorum(sample);
  for (const auto& name : lost) {
    if (tables_.size() < kTablesFollowedMax) tables_.try_emplace(name);
  }
  for (auto& [name, table] : tables_) {
    if (lost.contains(name)) {
      note_loss(table.lost, named_at_);
    } else if (goes_on(table.lost) && names_all_tables(sample)) {
      note_return(table.lost, measures_table(sample, name));
    }
  }
  is_interrupted_ = !sample.without_quorum;
}

void DowntimeMeter::follow_checks(const Sample& sample, WallTime started) {
  if (!sample.checks) return;
  const TableChecks& checks = *sample.checks;
  was_steady_ &= !most_ || checks.ranges_measured == most_->ranges_measured;
  if (!most_ || checks.ranges_measured >= most_->ranges_measured) most_ = sample.checks;
  // It may begin with the name of a table, which gets no capital letter.
  if (!checks.disagreement.empty()) disagreement_ = with_full_stop(checks.disagreement);
  for (const auto& [id, cause] : causes_) {
    const WallTime asked_at = std::max(checks.checked_at.value_or(started), cause.began_at);
    if (asked_at <= cause.held_until)
      unasked_longest_ = std::max(unasked_longest_, sample.at - asked_at);
  }
  for (const auto& checked : checks.tables) follow_silence(checked, sample.at, started);
}

void DowntimeMeter::follow_silence(const CheckedTable& checked, WallTime now, WallTime started) {
  const auto& silence = checked.silence;
  if (!silence || silence->back_at.value_or(WallTime::max()) <= started) {
    // An exporter that was restarted has forgotten the silence.
    const auto known = tables_.find(checked.name);
    if (known == tables_.end() || checked.state != TableState::answers) return;
    end_by(known->second.silent, now);
    end_by(known->second.paused, now);
    return;
  }
  // A table at rest is asked rarely, so its last answer can be much older than the fault.
  std::optional<WallTime> cause_at;
  for (const auto& [id, cause] : causes_) {
    if (cause.began_at <= silence->since && cause.held_until >= silence->answered_at)
      cause_at = std::min(cause_at.value_or(cause.began_at), cause.began_at);
  }
  OutagePeriod period{silence->answered_at, silence->since, silence->failed_at};
  if (!has_other_cause_) period.began_after = std::max(period.began_after, cause_at);
  if (silence->back_at) period.ended_by = *silence->back_at + kRetriedWithin;

  Table& table = tables_[checked.name];
  // This report of a silence replaces the previous one, which may have called it a pause.
  for (Periods* periods : {&table.silent, &table.paused}) {
    if (!periods->empty() && periods->back().from == period.from) periods->pop_back();
    end_by(*periods, period.from);
  }
  const bool is_outage =
      silence->is_outage || OutageTimes{table.lost}.may_overlap({period.from, period.to});
  (is_outage ? table.silent : table.paused).push_back(period);
}

std::string DowntimeMeter::basis() const {
  const std::string computed = "computed from replica placement.";
  if (!most_) return "Outages are " + computed;
  if (most_->ranges_measured == 0) {
    return "No table was measured, so outages are " + computed +
           (most_->problem.empty() ? "" : " " + sentence(most_->problem));
  }
  return sentence(most_->sentence + (was_steady_ ? "" : ", but not all the time")) + " Quorum is " +
         computed;
}

Outages DowntimeMeter::result(const std::vector<UnseenPeriod>& unseen, bool bounds_unseen) const {
  Outages all{{.basis = basis(), .disagreement = disagreement_}, OutageTimes{ranges_}, {}, {}};
  all.all_measured = all_measured_ && most_;
  OutageTimes unknown;
  bool is_possible = !silences_.empty();
  for (const auto& [from, to, what, why] : unseen) {
    if (what != UnseenPart::quorum && what != UnseenPart::everything) continue;
    is_possible |= bounds_unseen;
    unknown.add_unseen(
        {earliest_start(from, from), all.all_measured ? to : to + kServesAgainWithin});
  }
  for (const auto time : OutageTimes{silences_}.possible()) unknown.add_unseen(time);
  all.of_data.add(unknown);
  // A lease can move unnoticed between two checks, and in a range that is not measured. Such a
  // range may also have waited for any other that had no quorum.
  all.longest_wait = longer_of(
      span_of({}, all.all_measured ? std::min(unasked_longest_, kLeasePauseMax) : kLeasePauseMax),
      span_of({}, (all.all_measured ? unknown : all.of_data).longest().at_most));
  Downtime& downtime = all.downtime;
  for (const auto& [name, table] : tables_) {
    OutageTimes times{table.silent};
    const OutageTimes lost{table.lost};
    const OutageTimes pauses{table.paused};
    TableDowntime row{name, {}, {}, times.any() || (!lost.any() && pauses.any()), lost.any()};
    times.add(lost);
    all.of_tables.add(times);
    times.add(unknown);
    if (times.any()) row.unavailable = times.total();
    if (pauses.any()) {
      row.paused = pauses.longest();
      downtime.paused = longer_of(downtime.paused.value_or(*row.paused), *row.paused);
    }
    times.add(pauses);
    all.longest_wait = longer_of(all.longest_wait, times.longest());
    downtime.tables.push_back(std::move(row));
  }
  all.of_data.add(all.of_tables);
  if (all.of_data.any() || is_possible) downtime.unavailable = all.of_data.total();
  downtime.periods = all.of_data.periods();
  downtime.sentence = downtime_sentence(downtime);
  return all;
}

}  // namespace faultline::judge
