#include "tests/oracle/run_checks.hpp"

#include <algorithm>
#include <cstddef>
#include <functional>
#include <string>
#include <tuple>

namespace faultline::oracle {

namespace {

/// The exporter looks about once a second, and the probe counts by the second. It is not asked to
/// see what is shorter than this, or to say so if it missed no more.
constexpr milliseconds kResolution{2'000};

struct Span {
  milliseconds from;
  milliseconds to;
};

/// From the start of the run until its last fault has ended.
Span span_of_faults(const History& history) {
  Span span{history.run_begins.value_or(milliseconds::max()), milliseconds{0}};
  for (const auto& each : history.happenings) {
    if (each.by_chaosd) span = {std::min(span.from, each.at), std::max(span.to, end_of(each))};
  }
  return span;
}

/// The longest time within `span` for which something held without a pause.
milliseconds longest(const Stage& stage, Span span,
                     const std::function<bool(const Moment&)>& holds) {
  milliseconds most{0};
  milliseconds since = span.from;
  bool held = false;
  for (const auto& moment : stage.moments()) {
    if (moment.at < span.from || moment.at > span.to) continue;
    if (held) most = std::max(most, moment.at - since);
    if (!held) since = moment.at;
    held = holds(moment);
  }
  return most;
}

// Each of the next functions says why its expectation may not be called met; empty: it may.

std::string unless_seen(const Stage& stage, Span span) {
  const auto blind = longest(stage, span, &Moment::blind);
  return blind > kResolution ? "unseen: the exporter was blind for " + time_text(blind) : "";
}

std::string against_quorum(const Stage& stage, Span faults) {
  const auto lost = longest(stage, faults, [](const Moment& now) {
    return now.without_quorum > 0 && !now.only_probe_lost;
  });
  if (lost > kResolution) return "broken: ranges had no quorum for " + time_text(lost);
  return unless_seen(stage, faults);
}

bool moves_clock(const Happening& each) {
  return each.what == Mishap::clock_back || each.what == Mishap::clock_forward;
}

/// Until the end of the report, where a steady clock allows to place it.
Span span_of_report(const History& history, const Stage& stage, const report::Report& run) {
  auto span = span_of_faults(history);
  if (std::ranges::any_of(history.happenings, moves_clock)) return span;
  span.to = std::max(span.to, stage.now() - (stage.clock().wall() - run.to) - history.step);
  return span;
}

std::string against_writes(const Stage& stage, Span window) {
  const auto& writes = stage.table().writes();
  const auto lost = std::ranges::count_if(
      writes, [](const auto& write) { return write.deleted && write.acknowledged_at != 0; });
  if (lost > 0) return "broken: " + std::to_string(lost) + " acknowledged writes are gone";
  const auto unread = std::ranges::count_if(writes, [&](const auto& write) {
    const auto at = stage.since_start(write.acknowledged_at);
    return at >= window.from && at <= window.to && write.looked_for_at == 0;
  });
  return unread > 0 ? "unseen: " + std::to_string(unread) + " writes were never read back" : "";
}

/// The time counts anew when a fault of the run begins or ends.
std::string against_clients(const History& history, const Stage& stage, Span faults) {
  const auto fail = longest(stage, faults, [&](const Moment& now) {
    const bool changes = std::ranges::any_of(history.happenings, [&](const Happening& each) {
      return each.by_chaosd && (each.at == now.at || end_of(each) == now.at);
    });
    return !changes && 2 * now.probe_without_quorum >= kProbeRanges;
  });
  if (fail > *history.expect->clients_back_within + kResolution) {
    return "broken: half of the probe's ranges or more had no quorum for " + time_text(fail);
  }
  return unless_seen(stage, faults);
}

std::string against_healing(const History& history, const Stage& stage, Span faults) {
  const milliseconds limit = *history.expect->healed_within;
  const Span after{faults.to, faults.to + limit + kResolution};
  const auto all = after.to - after.from;
  if (longest(stage, after, [](const Moment& now) { return !now.whole; }) == all) {
    return "broken: replicas were missing for " + time_text(all) + " after the last fault";
  }
  const auto unsure =
      longest(stage, after, [](const Moment& now) { return now.blind || !now.whole; });
  return unsure == all ? "unseen: the exporter cannot have seen it heal in time" : "";
}

std::string objection(const std::string& name, const History& history, const Stage& stage,
                      const report::Report& run) {
  const auto faults = span_of_faults(history);
  if (name == "ranges_without_quorum") return against_quorum(stage, faults);
  if (name == "writes_lost") return against_writes(stage, span_of_report(history, stage, run));
  if (name == "clients_back_within_s") return against_clients(history, stage, faults);
  if (name == "healed_within_s") return against_healing(history, stage, faults);
  return "unknown to the oracle";
}

/// Behind one address, liveness records are the only sign of the other nodes. While those have
/// expired, a node that is well looks like one that hangs, and "cannot tell" is the right answer.
bool could_not_be_seen(const History& history, const Stage& stage, const report::Report& run) {
  const auto start = span_of_faults(history).from;
  const auto is_explained = [&](const UnseenPeriod& part) {
    const Span span{start + (part.from - run.started_at), start + (part.to - run.started_at)};
    const auto lapsed = longest(stage, span, &Moment::lapsed);
    if (part.what != UnseenPart::quorum) return part.what != UnseenPart::everything;
    return span.to - span.from - lapsed <= kResolution;
  };
  const auto is_met = [](const auto& one) {
    return one.met == true || one.name == "ranges_without_quorum";
  };
  return history.one_address &&
         std::ranges::count(run.unseen, UnseenPart::quorum, &UnseenPeriod::what) > 0 &&
         std::ranges::all_of(run.unseen, is_explained) &&
         std::ranges::all_of(run.expectations, is_met);
}

/// The limit that docs/LIMITS.md states: a node that somebody else cuts off answers the exporter,
/// and is found out only some seconds after its liveness record has expired.
bool has_short_hidden_cut(const History& history) {
  constexpr milliseconds kFoundWithin{11'000};
  return std::ranges::any_of(history.happenings, [&](const Happening& each) {
    return each.what == Mishap::isolate && !each.by_chaosd && each.lasts < kFoundWithin;
  });
}

/// Checks that the span of a report's outage contains the true time without quorum.
void check_span(const History& history, const Stage& stage, const report::Report& run,
                Findings& findings) {
  const auto* said = report::outage_span(run);
  if (said == nullptr || std::ranges::any_of(history.happenings, moves_clock)) return;
  const auto window = span_of_report(history, stage, run);
  milliseconds lost{0};
  milliseconds probe_lost{0};
  for (const auto& now : stage.moments()) {
    if (now.at >= window.from && now.at <= window.to && now.without_quorum > 0)
      (now.only_probe_lost ? probe_lost : lost) += history.step;
  }
  // Only the descriptors tell the probe's ranges from the user's.
  const bool has_descriptors =
      history.reads_placement &&
      !(history.blindness && history.blindness->source == BlindSource::descriptors);
  const auto most = lost + kResolution + (has_descriptors ? milliseconds{0} : probe_lost);
  ++findings.counts["span compared"];
  if (said->at_least > most || said->at_most.value_or(lost) < lost - history.step) {
    findings.broken.push_back("ranges had no quorum for " + time_text(lost) +
                              "; said: " + said->text);
  }
}

}  // namespace

std::optional<report::Report> closed_report(const Stage& stage) {
  if (stage.exporter() == nullptr || stage.published().empty()) return std::nullopt;
  const auto& incident = stage.published().back().snapshot->judgement.incident;
  if (incident && incident->has_report && !incident->closed_at) return std::nullopt;
  auto run = stage.exporter()->judge().report("e-1.1");
  return run && run->closed_at ? run : std::nullopt;
}

void check_result(const History& history, const Stage& stage, const report::Report& run,
                  Findings& findings) {
  const std::string result{kResultWords.of(result_of(run))};
  ++findings.counts["run " + result];
  check_span(history, stage, run, findings);
  std::string said;
  for (const auto& each : run.expectations) {
    said += "\n    " + each.name + ": " + each.sentence;
    const auto why_not = objection(each.name, history, stage, run);
    if (!why_not.empty()) ++findings.counts[each.name + " " + why_not.substr(0, why_not.find(':'))];
    if (why_not.empty() || (each.met != true && result != "passed")) continue;
    if (each.name == "ranges_without_quorum" && why_not.starts_with("broken") &&
        has_short_hidden_cut(history)) {
      ++findings.counts["known limit: false pass beside a short cut that chaosd did not make"];
    } else {
      findings.broken.push_back("false pass: " + each.name + " was " + why_not +
                                "; said: " + each.sentence);
    }
  }
  if (history.harmless) ++findings.counts["harmless run"];
  if (history.harmless && result == "cannot_tell" && could_not_be_seen(history, stage, run)) {
    ++findings.counts["harmless run, unseen behind one address"];
    return;
  }
  if (run.expectations.empty() || result == "open" || (history.harmless && result != "passed")) {
    findings.broken.push_back((history.harmless ? "a harmless run is " : "a closed run is ") +
                              result + said);
  }
}

void check_agreement(const Stage& stage, const report::Report& run, Findings& findings) {
  const auto& shown = stage.published().back().snapshot->judgement.incident;
  if (shown && shown->id == run.id) {
    ++findings.counts["stream compared"];
    const auto lost = run.writes ? std::optional{run.writes->lost} : std::nullopt;
    if (std::tie(shown->title, shown->result, shown->expectations, shown->story, shown->unseen,
                 shown->healed_at, shown->clients_back, shown->clients_affected,
                 shown->without_quorum, shown->without_quorum_max, shown->writes_lost) !=
        std::tie(run.title, run.result, run.expectations, run.story, run.unseen, run.healed_at,
                 run.times.clients_back, run.clients.affected, run.ranges.without_quorum,
                 run.ranges.without_quorum_max, lost)) {
      findings.broken.emplace_back("the stream's incident differs from its report");
    }
  }
  ++findings.counts["recording compared"];
  const auto differs = difference(run, stage.recording());
  if (!differs.empty()) findings.broken.push_back("the recording gives another report: " + differs);
}

void check_stories(const History& history, const Stage& stage, Findings& findings) {
  const IncidentView* before = nullptr;
  const std::string* boot = nullptr;
  for (const auto& each : stage.published()) {
    const auto& incident = each.snapshot->judgement.incident;
    if (!incident) continue;
    const bool goes_on = before != nullptr && before->id == incident->id &&
                         (history.records_to_disk || *boot == each.snapshot->boot);
    if (goes_on) {
      const auto changed = std::ranges::mismatch(before->story, incident->story).in1;
      if (changed != before->story.end()) {
        findings.broken.push_back("a line of the story changed at " + time_text(each.at) + ": " +
                                  changed->sentence);
        return;
      }
      if (incident->story.size() > before->story.size()) ++findings.counts["story grew"];
    }
    before = &*incident;
    boot = &each.snapshot->boot;
  }
}

}  // namespace faultline::oracle
