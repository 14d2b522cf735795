#include "judge/incidents/expectations.hpp"

#include <algorithm>
#include <cmath>
#include <format>
#include <utility>

#include "common/cluster/measured.hpp"
#include "common/report/sentences.hpp"
#include "common/report/tables.hpp"
#include "judge/words.hpp"

namespace faultline::judge {

using report::count;
using report::duration;
using report::Report;

namespace {

void doubt_if_unseen(Finding& finding, const Report& report, UnseenPart part) {
  finding.doubt(report::is_unseen(report, part), report::why_unseen(report, part));
}

/// Returns the measurement that the expectation needs and the run did not take, or null.
const ExpectationNeed* unmeasured(std::string_view name, const Report& report) {
  const auto source = report.clients.source;
  return unmet_need(name, {.ledger = report.writes.has_value(),
                           .probe_writes = source == ClientSource::probe,
                           .clients = source != ClientSource::none});
}

Finding at_most(const char* name, std::int64_t most, Count actual, const std::string& found) {
  Finding finding{{name, most, {}, {}, ""}, actual > most};
  finding.has_figure = actual.has_value();
  if (!actual) return finding;
  finding.expectation.actual = static_cast<double>(*actual);
  finding.expectation.sentence = found + "; expected at most " + report::with_commas(most);
  return finding;
}

Finding quorum_kept(std::int64_t most, const Report& report, const Evidence& evidence) {
  const auto actual = report.ranges.without_quorum_max;
  auto finding = at_most("ranges_without_quorum", most, actual,
                         count(actual.value_or(0), "range", "ranges") + " without quorum");
  finding.is_seen = evidence.last_end.has_value();
  finding.doubt(!actual, "the number of ranges without quorum is unknown");
  doubt_if_unseen(finding, report, UnseenPart::quorum);
  finding.doubt(evidence.effect.uncounted, "some counts were only lower bounds");
  return finding;
}

Finding writes_kept(std::int64_t most, const Report& report, const Evidence& evidence) {
  const auto& writes = report.writes;
  const auto actual = writes ? Count{writes->lost} : std::nullopt;
  auto finding =
      at_most("writes_lost", most, actual,
              count(actual.value_or(0), "acknowledged write", "acknowledged writes") + " lost");
  finding.is_seen = evidence.last_end && writes && writes->read_back == true;
  finding.doubt(writes && writes->acknowledged == 0, "no write was acknowledged");
  doubt_if_unseen(finding, report, UnseenPart::writes);
  return finding;
}

/// Checks `stale_reads`. A read that misses a write is known to be stale only once a later read
/// finds that write, so all writes must have been read back.
Finding reads_fresh(std::int64_t most, const Report& report) {
  const auto& reads = report.reads;
  auto finding = at_most("stale_reads", most, reads ? Count{reads->stale} : std::nullopt,
                         reads ? stale_words(reads->stale, reads->checked) : "");
  finding.doubt(!reads, "no acknowledged write was read through another node");
  doubt_if_unseen(finding, report, UnseenPart::writes);
  return finding;
}

/// Checks a time limit. `time` is how long the event took, or how long it has been awaited so far.
Finding within(const char* name, std::chrono::seconds limit, milliseconds time, bool happened,
               const std::string& what, const std::string& since) {
  Finding finding{{name, limit.count(), {}, {}, ""}, time > limit};
  if (happened) {
    finding.expectation.actual = in_seconds(time);
    // Readers round `actual` for their own texts, which must agree with this one.
    time = milliseconds{std::llround(1'000 * in_seconds(time))};
  }
  const bool has_time = happened || finding.broken;
  finding.expectation.sentence = (happened ? "" : "not ") + what + " " +
                                 (has_time ? duration(time) + since : "yet") +
                                 "; expected within " + duration(limit);
  finding.is_seen = happened;
  if (!happened) finding.lacks = "the report ends before that time is over";
  return finding;
}

Finding clients_back(std::chrono::seconds limit, const Report& report, const Evidence& evidence) {
  constexpr auto kName = "clients_back_within_s";
  if (!report.clients.rate_before || !evidence.dip) {
    return {.expectation = {kName, limit.count(), {}, {}, ""},
            .lacks = "there are no client measurements from before and after the first fault",
            .has_figure = false};
  }
  const auto& [time, open_since] = *evidence.dip;
  auto finding =
      within(kName, limit, time, !open_since, "back at 80 % of their rate", " after a fault");
  // A dip may not have begun yet.
  finding.is_seen = !open_since && (time.count() > 0 || report.to - report.started_at > limit);
  if (open_since) finding.expectation.due = *open_since + limit;
  doubt_if_unseen(finding, report, UnseenPart::clients);
  if (report.clients.source != ClientSource::probe) return finding;
  finding.expectation.sentence.insert(0, "test writes are ");
  if (time.count() == 0 && !open_since && report.clients.failed_share_max <= 1 - kBackAt) {
    finding.expectation.sentence =
        "test writes never fell below 80 % of their rate; expected back within " + duration(limit);
  }
  if (report.clients.all) finding.expectation.sentence.insert(0, "behind a load balancer, ");
  const auto outage = evidence.outages.of_tables.longest();
  finding.doubt(!outage.at_most || outage.at_most > limit,
                "tables that get no test writes were unavailable for " + outage.text);
  return finding;
}

/// Checks `tables_back_within_s`. It is met by the upper end of the longest wait, and broken by the
/// lower end. A limit between the two cannot be decided.
Finding tables_back(std::chrono::seconds limit, const Report& report, const Evidence& evidence) {
  const Outages& outages = evidence.outages;
  const DurationSpan& wait = outages.longest_wait;
  Finding finding{{"tables_back_within_s", limit.count(), {}, {}, ""}, wait.at_least > limit};
  const auto deciding = finding.broken ? wait.at_least : wait.at_most;
  if (deciding) finding.expectation.actual = in_seconds(*deciding);
  finding.expectation.sentence =
      (outages.downtime.tables.empty() ? "no table was seen to stop, but one may have for "
                                       : "the longest wait for a table was ") +
      wait.text + (outages.all_measured ? "" : " (not all ranges were measured)") +
      "; expected within " + duration(limit);
  finding.is_seen = evidence.last_end.has_value();
  const bool is_counted = report.ranges.without_quorum_max && report.unseen.size() < kUnseenMax;
  doubt_if_unseen(finding, report, UnseenPart::everything);
  finding.doubt(!is_counted, "too little is known about the ranges' quorum");
  finding.doubt(!wait.at_most, "the start or the end of an outage was not seen");
  finding.doubt(wait.at_most > limit, "the wait may have been shorter or longer than the limit");
  return finding;
}

Finding healed(std::chrono::seconds limit, const Report& report, const Evidence& evidence) {
  const auto& window = evidence.window;
  const WallTime end = evidence.last_end.value_or(window.to);
  const auto since = window.well_since ? window.fine_since : std::nullopt;
  auto finding = within("healed_within_s", limit, std::max(since.value_or(window.to), end) - end,
                        since.has_value(), "healed", " after the last fault ended");
  if (evidence.last_end) finding.expectation.due = end + limit;
  if (report::is_unseen(report, UnseenPart::everything)) {
    finding.broken = finding.broken && window.wrong_at > end + limit;
    finding.lacks = report::why_unseen(report, UnseenPart::everything);
  }
  return finding;
}

/// Checks `rebuilt_within_s`. A node that returns before the limit has not given the cluster that
/// time, so the expectation is broken only by replicas that are seen to be missing after the limit.
Finding rebuilt(std::chrono::seconds limit, const Report& report, const Evidence& evidence) {
  const auto& [done_at, unfinished_at] = evidence.rebuild;
  const WallTime start = report.started_at;
  auto finding =
      within("rebuilt_within_s", limit, done_at.value_or(unfinished_at.value_or(start)) - start,
             done_at.has_value(), "re-replicated", " after the first fault");
  finding.expectation.sentence.insert(0, "the replicas are ");
  finding.expectation.due = start + limit;
  const auto* why_not = unfinished_at ? "the node returned before its data was re-replicated"
                                      : "no node with replicas was seen to be down";
  finding.lacks.reset();
  doubt_if_unseen(finding, report, UnseenPart::everything);
  finding.doubt(!done_at, why_not);
  // A rebuilding that was first seen after the limit may have ended before it.
  if (finding.broken && unfinished_at <= start + limit) {
    finding.broken = false;
    finding.lacks = "the range descriptors were not read between the limit and the end";
  }
  return finding;
}

/// Checks `p99_ms`. A second without a successful write has no latency, so it cannot pass.
Finding fast_enough(milliseconds limit, const Report& report, const Evidence& evidence) {
  Finding finding{{"p99_ms", limit.count(), {}, {}, ""}};
  const Effect& effect = evidence.effect;
  finding.doubt(effect.without_p99.count() > 0,
                "no write succeeded for " + duration(effect.without_p99));
  finding.doubt(!effect.p99_max_ms, "no write was measured after the first fault");
  doubt_if_unseen(finding, report, UnseenPart::clients);
  finding.has_figure = effect.p99_max_ms && unmeasured(finding.expectation.name, report) == nullptr;
  if (!finding.has_figure) return finding;
  finding.broken = *effect.p99_max_ms > static_cast<double>(limit.count());
  finding.is_seen = evidence.last_end.has_value();
  finding.expectation.actual = effect.p99_max_ms;
  finding.expectation.sentence =
      std::format("p99 of {} ms in the worst second; expected at most {} ms",
                  report::decimal(*effect.p99_max_ms), limit.count());
  return finding;
}

/// Checks `writes_failed_percent`. Later or unseen writes may lower the share, so only a limit of 0
/// can be broken before the whole run is known.
Finding few_failed(double most, const Report& report, const Evidence& evidence) {
  const auto whole = static_cast<std::int64_t>(std::ceil(most));
  Finding finding{{"writes_failed_percent", whole, {}, {}, ""}};
  if (static_cast<double>(whole) > most) finding.expectation.expected_exact = most;
  const Effect& effect = evidence.effect;
  finding.doubt(effect.tried <= 0, "no write was measured after the first fault");
  doubt_if_unseen(finding, report, UnseenPart::clients);
  finding.has_figure = effect.tried > 0 && unmeasured(finding.expectation.name, report) == nullptr;
  if (!finding.has_figure) return finding;
  const double percent =
      100 * static_cast<double>(effect.failed) / static_cast<double>(effect.tried);
  const bool is_final =
      report.state != report::State::running && !finding.lacks && !report::is_cut_short(report);
  finding.broken = percent > most && (is_final || most <= 0);
  finding.is_seen = evidence.last_end && percent <= most;
  finding.expectation.actual = round_to(percent, 3);
  finding.expectation.sentence = report::with_commas(effect.failed) + " of " +
                                 count(effect.tried, "test write", "test writes") + " failed (" +
                                 report::decimal(round_to(percent, 3)) + " %); expected at most " +
                                 report::decimal(most) + " %";
  return finding;
}

/// Withdraws a finding about test writes if their table alone had no quorum.
Finding of_users_data(Finding finding, const Report& report, const Evidence& evidence) {
  if (!evidence.effect.own_tables_lost || report::has_outage(report) ||
      report.clients.source != ClientSource::probe || !finding.broken)
    return finding;
  finding.broken = false;
  finding.lacks = "Faultline's own tables had no quorum, so test writes say nothing about yours";
  return finding;
}

Expectation decide(Finding finding, const Report& report, const Evidence& evidence) {
  Expectation& one = finding.expectation;
  auto cut = report::cut_short(report);
  // A long reason is not repeated for each expectation. The notes have it.
  constexpr std::size_t kRepeatedMax = 100;
  if (cut.size() > kRepeatedMax) cut = "the run was " + report.experiment->state;
  // Nothing excuses a lost write or a stale read. All else may be due to the disturbance.
  const bool has_no_excuse = one.name == "writes_lost" || one.name == "stale_reads";
  const bool is_excused = evidence.is_disturbed && !has_no_excuse;
  if (is_excused) finding.broken = false;
  const auto own = std::exchange(finding.lacks, std::nullopt);
  finding.doubt(report::is_cut_short(report), cut);
  finding.doubt(report.faults.empty(), "no fault was injected");
  finding.doubt(is_excused, report::disturbance_in(report));
  if (const auto* need = unmeasured(one.name, report)) finding.doubt(true, need->in_report);
  if (own) finding.doubt(true, *own);
  finding.doubt(evidence.has_fault_in_doubt, report::doubt_in(report));
  const bool is_open = report.state == report::State::running;
  one.state = finding.broken  ? YesNo::no
              : is_open       ? YesNo::open
              : finding.lacks ? YesNo::cannot_tell
                              : YesNo::yes;
  if (!finding.has_figure) {
    one.sentence = "cannot be checked: " + finding.lacks.value_or("");
  } else if (one.state == YesNo::open) {
    one.sentence += "; the run is not over";
    if (finding.is_seen && !finding.lacks) one.met_so_far = true;
  } else if (one.state == YesNo::cannot_tell) {
    one.sentence = "cannot tell: " + *finding.lacks + "; as far as observed, " + one.sentence;
  } else {
    one.met = !finding.broken;
  }
  return std::move(one);
}

YesNo result_by_expectations(const Report& report, const Evidence& evidence) {
  const auto& all = report.expectations;
  const auto any = [&](YesNo state) {
    return std::ranges::contains(all, state, &Expectation::state);
  };
  // A lost write or a stale read fails a run, unless the run allows it.
  const auto allows = [&](std::string_view name) {
    return std::ranges::contains(all, name, &Expectation::name);
  };
  const bool lost = report.writes && report.writes->lost > 0 && !allows("writes_lost");
  const bool stale = report.reads && report.reads->stale > 0 && !allows("stale_reads");
  if (lost || stale || any(YesNo::no)) return YesNo::no;
  if (report.state == report::State::running) return YesNo::open;
  if (report.experiment && (evidence.has_fault_in_doubt || evidence.is_disturbed))
    return YesNo::cannot_tell;
  if (all.empty()) return YesNo::nothing_checked;
  return any(YesNo::cannot_tell) ? YesNo::cannot_tell : YesNo::yes;
}

}  // namespace

void check_expectations(Report& report, const Expectations& expect, const Evidence& evidence) {
  const auto add = [&](Finding finding) {
    report.expectations.push_back(decide(std::move(finding), report, evidence));
  };
  const auto of_clients = [&](Finding one) {
    add(of_users_data(std::move(one), report, evidence));
  };
  if (const auto most = expect.ranges_without_quorum) add(quorum_kept(*most, report, evidence));
  if (const auto most = expect.writes_lost) add(writes_kept(*most, report, evidence));
  if (const auto most = expect.stale_reads) add(reads_fresh(*most, report));
  if (const auto time = expect.clients_back_within)
    of_clients(clients_back(*time, report, evidence));
  if (const auto time = expect.tables_back_within) add(tables_back(*time, report, evidence));
  if (const auto time = expect.healed_within) add(healed(*time, report, evidence));
  if (const auto time = expect.rebuilt_within) add(rebuilt(*time, report, evidence));
  if (const auto most = expect.p99) of_clients(fast_enough(*most, report, evidence));
  if (const auto most = expect.writes_failed_percent)
    of_clients(few_failed(*most, report, evidence));
  for (const auto& finding : evidence.alerts) add(finding);
  report.result = result_by_expectations(report, evidence);
}

}  // namespace faultline::judge
