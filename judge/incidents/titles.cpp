#include "judge/incidents/titles.hpp"

#include <algorithm>
#include <array>
#include <format>
#include <ranges>
#include <set>

#include "common/base/text.hpp"
#include "common/cluster/node_status.hpp"
#include "common/report/sentences.hpp"
#include "judge/incidents/coverage.hpp"
#include "judge/words.hpp"

namespace faultline::judge {

using report::count;
using report::duration;
using report::Report;
using report::with_commas;

namespace {

std::string number_word(std::size_t number) {
  constexpr std::array<std::string_view, 10> kWords{"no",   "one", "two",   "three", "four",
                                                    "five", "six", "seven", "eight", "nine"};
  return number < kWords.size() ? std::string{kWords.at(number)} : std::to_string(number);
}

/// Returns whether there was a moment at which all of the faults were in effect.
bool all_at_once(const FaultGroup& faults) {
  const WallTime last_start = faults.back()->created_at;
  return std::ranges::all_of(faults, [&](const FaultView* fault) {
    return !fault->ended_at || *fault->ended_at > last_start;
  });
}

std::string both_causes(const std::string& first, const std::string& second,
                        const char* link = " and ") {
  return first + link + lower(second.substr(0, 1)) + second.substr(1);
}

std::string one_cause(const FaultView& fault) {
  return std::string{row_of(fault.kind).words.subject} + " " + report::node_name(fault) +
         (fault.killed == true ? ", which ended as a kill," : "");
}

/// Names faults as a title's subject: "Killing n2", "Losing two nodes", "Partitioning region us".
std::string faults_as_cause(const FaultGroup& faults, const std::vector<NodeView>& all) {
  const FaultView& first = *faults.front();
  if (faults.size() == 1) return one_cause(first);
  const auto later = std::ranges::find_if(faults.begin() + 1, faults.end(), [&](auto* fault) {
    return fault->created_at >= first.ended_at.value_or(WallTime::max());
  });
  if (later != faults.end() && all_at_once({later, faults.end()}))
    return both_causes(faults_as_cause({faults.begin(), later}, all),
                       faults_as_cause({later, faults.end()}, all), " and then ");
  const bool same = std::ranges::count(faults, first.kind, &FaultView::kind) == std::ssize(faults);
  if (!same && faults.size() == 2) return both_causes(one_cause(first), one_cause(*faults.back()));
  std::set<NodeId> nodes;
  for (const auto* fault : faults) nodes.insert(fault->node_id.value_or(NodeId{}));
  const bool at_once = all_at_once(faults);
  const bool is_loss = at_once && std::ranges::all_of(faults, stops_node, &FaultView::kind);
  if (nodes.size() < 2 || nodes.contains(NodeId{}) || !(same || is_loss))
    return capital(number_word(faults.size())) + " faults";
  const auto place = named_nodes({std::from_range, nodes}, all);
  return std::format("{} {}{}", is_loss ? "Losing" : row_of(first.kind).words.subject,
                     place.is_one ? place.name : number_word(nodes.size()) + " nodes",
                     at_once ? "" : " in turn");
}

/// Returns the start of a title: "Killing n2 and pausing n1", "Killing n2 while n1 was paused".
std::string cause_of(const Report& report, const Incident& incident, const OtherCauses& others) {
  if (!incident.is_planned()) return "An unplanned failure";
  if (incident.lacks_faults()) return "Scenario " + incident.runs.front().name;
  const FaultGroup faults{std::from_range,
                          incident.faults | std::views::transform([](auto& one) { return &one; })};
  std::vector<NodeView> nodes;
  for (const auto& one : report.layout->nodes) {
    nodes.emplace_back().id = one.node_id;
    nodes.back().locality = one.locality;
  }
  std::string text = faults_as_cause(faults, nodes);
  const auto since = others.since();
  if (!since) return text;
  const bool overlaps = std::ranges::any_of(incident.faults, [&](const FaultView& fault) {
    return fault.ended_at.value_or(*since) + kTogether > *since;
  });
  return overlaps ? text + " while " + others.words()
                  : text + " (after which " + others.words() + ")";
}

std::string other_causes_sentence(const Report& report) {
  if (is_unplanned(report)) return sentence(report.layout->other_causes);
  const auto text = report::disturbance_in(report);
  return text.empty() ? ""
                      : sentence(text) + " The figures show the effect of all causes together.";
}

std::string lasted(milliseconds time, bool partly) {
  return (partly ? " for at least " : " for ") + duration(time);
}

/// Returns how long some clients failed, on whichever side of a partition.
milliseconds failed_for(const Effect& effect) {
  const auto all = effect.all_clients.result();
  return all ? all->affected : effect.affected;
}

/// Says what share failed in the worst second, such as "up to 50 % of the probe's writes". For a
/// partition it is the median, which is the share of the minority.
std::string share_words(const Effect& effect, ClientSource source) {
  const std::string of_all = " of " + client_words(source);
  if (const auto all = effect.all_clients.result())
    return report::percent(all->failed_share) + of_all;
  const auto worst = report::percent(effect.failed_share_max.value_or(0));
  const bool even = worst == report::percent(effect.failed_share().value_or(0));
  return (even ? "" : "up to ") + worst + of_all;
}

/// Counts the ranges without quorum. `time` is " for 29 to 33 s", or empty.
std::string quorum_words(const Effect& effect, const std::string& time) {
  const auto most = effect.without_quorum_max.value_or(0);
  const std::string least = effect.at_least ? "at least " : "";
  if (!effect.count_varied) {
    return least + count(most, "range", "ranges") + " without quorum" + time;
  }
  return "some ranges without quorum" + time + " (" + least + with_commas(most) + " at the worst)";
}

/// Says what the faults did, as a sentence without its subject. The user's tables come first.
std::string did(const Report& report, const Effect& effect, bool partly) {
  const auto& clients = report.clients;
  const auto* span = report::outage_span(report);
  const auto outage = span != nullptr ? " for " + span->text : "";
  if (const auto& tables = report.ranges.tables; !tables.empty()) {
    const bool may_be_more = tables.size() == Effect::kTablesMax && effect.count_varied;
    const auto number = std::max(effect.tables_max, std::ssize(tables));
    return (may_be_more ? "made at least " : "made ") + table_words(tables, number) +
           " unavailable" + outage +
           (effect.without_quorum_max > 0 ? ", with " + quorum_words(effect, "") : "");
  }
  if (effect.without_quorum_max > 0) return "left " + quorum_words(effect, outage);
  if (span != nullptr)
    return (has_outage(report) ? "made" : "may have made") + (" data unavailable" + outage);
  if (effect.own_tables_lost && !partly) return "made only Faultline's own tables unavailable";
  if (const auto time = failed_for(effect); time.count() > 0) {
    return "stopped " + share_words(effect, clients.source) + lasted(time, partly);
  }
  ClientHits hits;
  for (const auto& fault : report.faults) {
    hits.connections += fault.hits.value_or(ClientHits{}).connections;
    hits.commits += fault.hits.value_or(ClientHits{}).commits;
  }
  if (hits.connections > 0) return report::describe(hits);
  if (partly) return "was only partly observed";
  if (report.downtime && report.downtime->paused)
    return "paused tables for " + report.downtime->paused->text;
  if (!report::doubt_in(report).empty()) return "had no effect that was visible in the database";
  constexpr double kSlower = 2;
  constexpr double kLeastMs = 10;  // Below this latency, a ratio is noise.
  if (clients.p99_before_ms &&
      clients.p99_max_ms >= std::max(kLeastMs, kSlower * *clients.p99_before_ms)) {
    return "raised the p99 latency of " + client_words(clients.source) + " from " +
           report::latency(*clients.p99_before_ms) + " to " + report::latency(*clients.p99_max_ms);
  }
  if (clients.failed_share && effect.without_quorum_max) return "did not affect clients";
  if (effect.without_quorum_max) return "caused no loss of quorum";
  return "was recorded, but its effect is unknown";
}

std::string now_sentence(const Report& report, const Effect& effect) {
  if (report.state == report::State::running) return "In progress: " + report.reason + ".";
  if (report.state == report::State::incomplete) return "Incomplete: " + report.reason + ".";
  const auto& system = report.ranges.system;
  return (system.empty() ? "" : "The loss of quorum stopped " + listed(system) + ". ") +
         (effect.lacks
              ? "Every range has quorum again. Full replication needs " + *effect.lacks + "."
              : "Every range has quorum and is fully replicated again.");
}

std::string sides_sentence(const Report& report) {
  const auto& all = report.clients.all;
  if (!all || all->affected.count() == 0 || report.state == report::State::running) return "";
  return "Test writes failed for " + all->sentence + ".";
}

/// Waits until the times are final, so that a summary does not change with every second.
std::string outage_sentence(const Report& report, const Downtime& downtime) {
  const auto goes_on = [](const auto& span) { return span && !span->at_most; };
  const bool waits = report.state == report::State::running &&
                     (goes_on(downtime.unavailable) || goes_on(downtime.paused));
  return waits ? "" : downtime.sentence;
}

std::string probe_limit_sentence(const Report& report, const Effect& effect,
                                 const Outages& outages) {
  if (std::ranges::any_of(report.faults, spares_node, &report::Fault::kind))
    return "Client faults do not affect test writes, so only your own checks show their effect.";
  if (effect.own_tables_lost && !report::has_outage(report))
    return "Faultline's own tables had no quorum, so the test writes say nothing about your "
           "tables.";
  const bool understates = report.clients.source == ClientSource::probe &&
                           outages.of_tables.total().at_least > failed_for(effect) + kGoodNewsAfter;
  if (!understates) return "";
  return "Test writes go only to Faultline's own table, so they do not show the entire outage.";
}

std::string loss_sentence(const Report& report) {
  const auto& writes = report.writes;
  if (!writes) return "";
  const auto lost =
      count(writes->lost, "acknowledged test write was", "acknowledged test writes were");
  if (writes->lost > 0) return lost + " lost.";
  if (report.state == report::State::running) return "";
  if (writes->acknowledged == 0) return "No write was acknowledged.";
  if (writes->read_back != true) return "Cannot tell whether writes were lost.";
  return "None of " + with_commas(writes->acknowledged) + " acknowledged test writes was lost.";
}

}  // namespace

std::string effect_text(const Effect& effect, const OutageTimes& outages, ClientSource source,
                        bool partly) {
  std::string text;
  if (const auto time = failed_for(effect); time.count() > 0) {
    text = share_words(effect, source) + " failed" + lasted(time, partly);
  } else if (effect.failed_share()) {
    // Clients avoid a node that is down, so writes through it do not count.
    text = source == ClientSource::probe ? "no test writes through other nodes failed"
                                         : "no statements failed";
  }
  if (effect.without_quorum_max || effect.silent_at) {
    const auto time = " for " + outages.total().text;
    add_item(text, "; ",
             effect.without_quorum_max > 0 ? quorum_words(effect, time)
             : effect.silent_at            ? "tables did not respond" + time
             : effect.own_tables_lost      ? "only Faultline's own tables had no quorum"
                                           : "every range had quorum");
  }
  if (text.empty()) return "unknown";
  return partly ? "as far as observed, " + text : text;
}

void write_title(Report& report, const Incident& incident, const OtherCauses& others,
                 const Effect& effect, const Outages& outages) {
  const auto cause = cause_of(report, incident, others);
  report.summary =
      joined(" ", {now_sentence(report, effect), outage_sentence(report, outages.downtime),
                   sentence(report::doubt_in(report)), other_causes_sentence(report),
                   sides_sentence(report), probe_limit_sentence(report, effect, outages),
                   loss_sentence(report)});
  if (report.state == report::State::running) {
    report.title = cause + ": in progress";
  } else if (incident.lacks_faults()) {
    const auto& run = incident.runs.front();
    report.title = cause + " injected no fault";
    const auto why =
        run.reason.empty() ? "It shows nothing of what the cluster survives" : run.reason;
    report.summary = joined(" ", {why + ".", outages.downtime.sentence});
  } else {
    report.title = cause + " " + did(report, effect, is_partly_seen(report.unseen));
    if (const auto exits = report::shutdowns_in(report); !exits.empty())
      report.title += ", and " + exits;
  }
}

}  // namespace faultline::judge
