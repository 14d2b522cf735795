#include "common/report/tables.hpp"

#include <algorithm>
#include <chrono>
#include <map>
#include <type_traits>

#include "common/base/text.hpp"
#include "common/report/checks.hpp"
#include "common/report/sentences.hpp"

namespace faultline::report {

namespace {

constexpr auto kUnknown = "unknown";

std::string whole(const std::optional<std::int64_t>& number) {
  return number ? with_commas(*number) : kUnknown;
}
std::string time_or_unknown(const std::optional<milliseconds>& time) {
  return time ? duration(*time) : kUnknown;
}
std::string latency_or_unknown(const std::optional<double>& ms) {
  return ms ? latency(*ms) : kUnknown;
}

std::string forecast_text(const Forecast& forecast) {
  if (!forecast.expected) return "no forecast";
  const std::string expected =
      count(*forecast.expected, "range", "ranges") + " without quorum expected";
  if (!forecast.actual) return expected + ", outcome unknown";
  return (forecast.result == "unknown" ? "" : forecast.result + ": ") + expected + ", " +
         with_commas(*forecast.actual) + " seen";
}

/// Says what the faults did until the next one began, and how that compares with their forecast.
std::string effects_text(const Report& report, const std::vector<FaultId>& ids) {
  std::string text;
  for (const auto& fault : report.faults) {
    const auto own = capital(fault.effect) + ". " + capital(forecast_text(fault.forecast)) + ".";
    if (std::ranges::count(ids, fault.id, &FaultId::value) > 0 && !text.contains(own))
      add_item(text, " ", own);
  }
  return text;
}

Table expectation_table(const Report& report) {
  Table table{"Expectations", {"Expectation", "Result", "What happened"}, {}};
  for (const auto& one : report.expectations) {
    table.rows.push_back({promise_text(one), state_text(one), one.sentence});
  }
  return table;
}

Table alert_table(const Report& report) {
  Table table{"Your alerts", {"Alert", "What it did", "Pending", "Firing", "Summary"}, {}};
  if (!report.alerts) return table;
  const auto times = [&](const AlertHistory& alert, AlertState state) {
    std::string text;
    for (const auto& span : alert.spans) {
      if (span.state != state) continue;
      add_item(text, ", ",
               offset_text(span.from - report.started_at) + " to " +
                   (span.to ? offset_text(*span.to - report.started_at) : "the end"));
    }
    return text;
  };
  for (const auto& alert : report.alerts->alerts) {
    table.rows.push_back({label(alert), alert.sentence, times(alert, AlertState::pending),
                          times(alert, AlertState::firing), alert.summary});
  }
  return table;
}

Table downtime_table(const Report& report) {
  Table table{"Your tables", {"Table", "Unavailable for", "Longest pause", "How we know"}, {}};
  if (!report.downtime) return table;
  for (const auto& one : report.downtime->tables) {
    std::string how = one.measured ? "Measured: no response." : "";
    if (one.computed) how += std::string{how.empty() ? "" : " "} + "Computed: no quorum.";
    table.rows.push_back({one.name, one.unavailable ? one.unavailable->text : "",
                          one.paused ? one.paused->text : "", how});
  }
  return table;
}

/// Explains why quorum is seen to be back later than the certain end of the outage.
std::string lateness(const Report& report, const StoryLine& line) {
  if (line.code != LineCode::quorum_back || !report.downtime) return "";
  WallTime end = line.at;
  for (const auto& outage : report.downtime->periods) {
    if (outage.from <= line.at) end = std::min(outage.to, line.at);
  }
  if (line.at - end < std::chrono::seconds{1}) return "";
  return " (this is seen late: the outage may have ended at " +
         offset_text(end - report.started_at) + ")";
}

/// Returns the one table of events. Reports of the first releases have the exporter's events in
/// place of a story.
Table story_table(const Report& report) {
  auto lines = report.story;
  if (lines.empty()) {
    for (const auto& fault : report.faults) {
      lines.push_back(
          {fault.started_at, LineCode::fault_began, {}, label(fault), {}, {FaultId{fault.id}}});
    }
    for (const auto& event : report.events)
      lines.push_back({event.at, LineCode::unseen, {}, event.sentence});
    std::ranges::stable_sort(lines, {}, &StoryLine::at);
  }
  const bool by_clock = is_unplanned(report);
  Table table{"Timeline", {"At", "What happened", by_clock ? "Time" : "Until the next fault"}, {}};
  for (const auto& line : lines) {
    const auto effects =
        line.code == LineCode::fault_began ? effects_text(report, line.faults) : "";
    table.rows.push_back({offset_text(line.at - report.started_at),
                          line.sentence + lateness(report, line),
                          by_clock ? time_of_day(line.at) : effects});
  }
  return table;
}

Table absence_table(const Report& report) {
  Table table{"Nodes that were out of service", {"Node", "State", "Seen from", "Until", "For"}, {}};
  for (const auto& [node, state, from, to] : report.absences.value_or(std::vector<Absence>{})) {
    table.rows.push_back({node_name(node), state, time_of_day(from),
                          to ? time_of_day(*to) : "the end",
                          (to ? "" : "at least ") + duration(to.value_or(report.to) - from)});
  }
  return table;
}

/// Lists the localities, so that it stays short in a large cluster.
Table layout_table(const Report& report) {
  Table table{"The cluster at the start", {"Locality", "Nodes", "Replicas"}, {}};
  if (!report.layout) return table;
  std::map<std::string, std::pair<std::vector<NodeId>, std::optional<std::int64_t>>> places;
  for (const auto& node : report.layout->nodes) {
    auto& [nodes, replicas] =
        places.try_emplace(node.locality, std::vector<NodeId>{}, 0).first->second;
    nodes.push_back(node.node_id);
    const auto own = std::clamp<std::int64_t>(node.replicas.value_or(0), 0, 1'000'000'000);
    replicas = replicas && node.replicas ? std::optional{*replicas + own} : std::nullopt;
  }
  for (const auto& [locality, place] : places)
    table.rows.push_back(
        {locality.empty() ? "none" : locality, node_names(place.first), whole(place.second)});
  return table;
}

Table partition_table(const Report& report) {
  Table table{"Each side of the partition",
              {"At", "Side", "What it did", "Failed writes", "Stale reads"},
              {}};
  const auto part = [](std::int64_t some, std::int64_t all) {
    return all > 0 ? with_commas(some) + " of " + with_commas(all) : "none checked";
  };
  for (const auto& one : report.partitions) {
    for (const auto& side : one.sides) {
      const auto failed = side.writes_failed.value_or(0);
      table.rows.push_back({offset_text(one.since - report.started_at), side.name, side.sentence,
                            part(failed, failed + side.writes_succeeded.value_or(0)),
                            part(side.stale_reads.value_or(0), side.reads_checked.value_or(0))});
    }
  }
  return table;
}

Table phase_table(const std::vector<RecoveryPhase>& phases) {
  Table table{"What the phases mean", {"Phase", "At", "Meaning"}, {}};
  for (const auto& one : in_order_of_time(phases))
    table.rows.push_back({one.name, one.text, one.meaning});
  return table;
}

/// Reports of earlier releases have no phases.
Table time_table(const Report& report) {
  if (report.phases) return phase_table(*report.phases);
  // `always` is what 0 means, if every second was seen.
  const auto until = [&](std::optional<milliseconds> time, UnseenPart part, const char* always) {
    if (!time) return std::string{report.state == State::running ? "not yet" : "not seen"};
    if (time->count() > 0) return duration(*time);
    return std::string{is_unseen(report, part) ? kUnknown : always};
  };
  const auto& times = report.times;
  const std::string who = report.clients.source == ClientSource::probe ? "test writes" : "clients";
  const auto back = until(times.clients_back, UnseenPart::clients, "it never fell below that");
  return {
      "Time until",
      {"", "After the first fault"},
      {{"the cluster noticed", until(times.detected, UnseenPart::everything, "0 s")},
       {who + " had 80 % of their earlier rate", report.clients.rate_before ? back : kUnknown},
       {"every range had quorum", until(times.quorum, UnseenPart::quorum, "quorum was never lost")},
       {"every range was fully replicated",
        until(times.replicated, UnseenPart::quorum, "none was missing")}}};
}

Table client_table(const Report& report) {
  const auto& clients = report.clients;
  Table table{clients.source == ClientSource::probe
                  ? "Test writes through each node, including nodes that were down"
                  : "What clients saw: statements, as the nodes count them",
              {"Node", "Errors", "Longest gap", "p99 before", "p99, worst second",
               "p99 without the worst 5 % of seconds", "Ratio"},
              {}};
  if (clients.source == ClientSource::none) return table;
  for (const auto& node : clients.nodes) {
    const auto ratio = node.p99_ratio ? "×" + short_number(*node.p99_ratio) : kUnknown;
    table.rows.push_back({node_name(node.node_id), whole(node.errors),
                          time_or_unknown(node.longest_gap), latency_or_unknown(node.p99_before_ms),
                          node.p99_during_ms && !node.p99_worst_ms
                              ? "not recorded"
                              : latency_or_unknown(node.p99_worst_ms),
                          latency_or_unknown(node.p99_during_ms), ratio});
  }
  return table;
}

const UnseenPeriod* first_unseen(const Report& report, UnseenPart part) {
  for (const auto& one : report.unseen) {
    if (one.what == part || one.what == UnseenPart::everything) return &one;
  }
  return nullptr;
}

}  // namespace

std::string why_unseen(const Report& report, UnseenPart part) {
  const auto* period = first_unseen(report, part);
  if (period == nullptr) return "";
  return period->sentence.empty() ? "some of that time was not observed" : period->sentence;
}

bool is_unseen(const Report& report, UnseenPart part) {
  return first_unseen(report, part) != nullptr;
}

std::string outage_label(const Report& report) {
  return has_outage(report) ? "with data unavailable" : "in which data may have been unavailable";
}

std::string outage_time(const Report& report) {
  if (const auto* span = outage_span(report)) return span->text;
  const auto& seen = report.ranges.without_quorum;
  return seen ? "at least " + duration(*seen) : "";
}

std::string result_text(YesNo result, const std::vector<Expectation>& all) {
  const auto share = [&](std::optional<bool> met, const char* what) -> std::string {
    const auto number = std::ranges::count(all, met, &Expectation::met);
    if (number == 0) return ".";
    return ": " + std::to_string(number) + " of " + counted(std::ssize(all), "expectation") + what;
  };
  switch (result) {
    case YesNo::yes: return "Passed" + share(true, " met.");
    case YesNo::no: return "Failed" + share(false, " not met.");
    case YesNo::cannot_tell: return "Cannot tell" + share(std::nullopt, " not checked.");
    case YesNo::nothing_checked: return "Nothing was checked: there are no expectations.";
    case YesNo::assumed:
    case YesNo::open: break;
  }
  return "No result yet.";
}

std::vector<std::string> findings_of(const Report& report) {
  std::vector<std::string> all;
  for (const auto& one : report.unseen) all.push_back("Missing: " + one.sentence + ".");
  if (const auto& tables = report.ranges.tables; !tables.empty()) {
    all.push_back((std::ssize(tables) < kTablesListedMax
                       ? "Tables that were unavailable: "
                       : "Among the tables that were unavailable: ") +
                  listed(tables) + ".");
  }
  if (report.downtime && !report.downtime->disagreement.empty())
    all.push_back(report.downtime->disagreement);
  for (const auto& note : report.notes) {
    // The notes have the missing seconds too, with a capital letter.
    const auto repeats = [&](const UnseenPeriod& one) {
      return lower(note).contains(lower(one.sentence));
    };
    if (std::ranges::none_of(report.unseen, repeats)) all.push_back(note);
  }
  return all;
}

std::string promise_text(const Expectation& expectation) {
  if (!expectation.title.empty()) return expectation.title;
  const auto& name = expectation.name;
  const auto most = expectation.expected;
  const auto within = " within " + duration(std::chrono::seconds{most});
  if (name == "clients_back_within_s") return "Clients are back" + within;
  if (name == "tables_back_within_s") return "Every table is back" + within;
  if (name == "healed_within_s") return "The cluster heals" + within;
  if (name == "rebuilt_within_s") return "Re-replication finishes" + within;
  if (name == "ranges_without_quorum") {
    return most == 0 ? "Every range keeps quorum"
                     : "At most " + count(most, "range loses", "ranges lose") + " quorum";
  }
  if (name == "stale_reads") {
    return most == 0 ? "No read returns stale data"
                     : "At most " + count(most, "read returns", "reads return") + " stale data";
  }
  if (name == "p99_ms")
    return "The p99 latency of test writes stays within " + with_commas(most) + " ms";
  if (name == "writes_failed_percent") {
    const auto limit = decimal(expectation.expected_exact.value_or(static_cast<double>(most)));
    return most == 0 ? "No test write fails" : "At most " + limit + " % of test writes fail";
  }
  if (name != "writes_lost") return name;
  return most == 0 ? "No acknowledged write is lost"
                   : "At most " + count(most, "write is", "writes are") + " lost";
}

std::string state_text(const Expectation& expectation) {
  if (expectation.met) return *expectation.met ? "met" : "not met";
  return expectation.state == YesNo::open ? "open" : "cannot tell";
}

std::string offset_text(milliseconds since) {
  const auto text = duration(std::chrono::abs(since));
  return text == "0 s" ? text : (since.count() > 0 ? "+" : "-") + text;
}

std::vector<RecoveryPhase> in_order_of_time(std::vector<RecoveryPhase> phases) {
  std::ranges::stable_sort(
      phases, {}, [](const RecoveryPhase& one) { return one.after.value_or(milliseconds::max()); });
  return phases;
}

std::string phases_line(const std::optional<std::vector<RecoveryPhase>>& phases) {
  std::string line;
  if (!phases) return line;
  for (const auto& one : in_order_of_time(*phases))
    add_item(line, "; ", one.name + ": " + one.text);
  return line;
}

std::vector<Figure> figures_of(const Report& report) {
  // What was not seen may have been worse, so a figure is a lower bound, and 0 says nothing.
  const auto figure = [](const auto& value, auto text, const std::string& label, bool partly) {
    const bool known = value && !(partly && *value == std::decay_t<decltype(*value)>{});
    return known ? Figure{text(*value), label, partly} : Figure{"?", label};
  };
  const auto& clients = report.clients;
  const auto& ranges = report.ranges;
  const bool is_probe = clients.source == ClientSource::probe;
  const bool clients_unseen = is_unseen(report, UnseenPart::clients);
  const bool quorum_unseen = is_unseen(report, UnseenPart::quorum);
  const std::string of_all = ranges.total ? "of " + with_commas(*ranges.total) + " " : "";
  const auto* outage = outage_span(report);
  std::vector<Figure> all{
      figure(clients.all ? clients.all->failed_share : clients.failed_share_max, percent,
             is_probe ? "of test writes failed" : "of statements failed", clients_unseen),
      figure(clients.all ? clients.all->affected : clients.affected, duration,
             is_probe ? "of failed test writes" : "clients affected", clients_unseen),
      figure(ranges.without_quorum_max, with_commas, of_all + "ranges without quorum, at worst",
             quorum_unseen),
      outage != nullptr ? Figure{outage->text, outage_label(report)}
                        : figure(ranges.without_quorum, duration, "of lost quorum", quorum_unseen)};
  if (const auto& writes = report.writes) {
    all.push_back(figure(std::optional{writes->lost}, with_commas, "test writes lost",
                         writes->read_back == false));
  }
  if (report.reads) {
    all.push_back({with_commas(report.reads->stale),
                   "of " + with_commas(report.reads->checked) + " checked reads were stale"});
  }
  if (!report.phases) {
    all.push_back(
        figure(report.times.replicated, duration, "until fully replicated", quorum_unseen));
  }
  if (clients.failed_share > 0)
    all.front().label += clients.all ? " while affected" : " in the worst second";
  all.front().at_least = false;  // A share of what was seen is no bound.
  return all;
}

std::vector<Table> tables_of(const Report& report) {
  std::vector<Table> all;
  for (auto& table :
       {expectation_table(report), check_table(checks_of(report)), absence_table(report),
        alert_table(report), downtime_table(report), story_table(report), partition_table(report),
        time_table(report), client_table(report), layout_table(report)}) {
    if (!table.rows.empty()) all.push_back(table);
  }
  return all;
}

std::string short_version(const std::string& version) {
  const auto begin = version.find(" v");
  if (begin == std::string::npos) return version.substr(0, version.find(' '));
  return version.substr(begin + 1, version.find(' ', begin + 1) - begin - 1);
}

std::string replicas_text(const Report& report) {
  if (!report.layout || !report.layout->replicas_min) return "";
  const auto least = *report.layout->replicas_min;
  const auto most = report.layout->replicas_max.value_or(least);
  return (most > least ? with_commas(least) + " to " : "") + count(most, "replica", "replicas");
}

std::string origin_of(const Report& report) {
  std::string text = "Faultline · " + date_and_time(report.started_at);
  if (report.experiment) text += " · " + first_words(report.experiment->name);
  text += " · " + count(report.cluster.nodes, "node", "nodes");
  if (report.cluster.simulated) text += ", simulated";
  if (const auto replicas = replicas_text(report); !replicas.empty()) text += " · " + replicas;
  if (report.cluster.version) text += " · CockroachDB " + short_version(*report.cluster.version);
  return text;
}

std::string escape(std::string_view text) {
  std::string out;
  out.reserve(text.size());
  for (const char c : text) {
    switch (c) {
      case '&': out += "&amp;"; break;
      case '<': out += "&lt;"; break;
      case '>': out += "&gt;"; break;
      case '"': out += "&quot;"; break;
      case '\'': out += "&#39;"; break;
      default:
        if (static_cast<unsigned char>(c) < 0x20 && c != '\n' && c != '\t') {
          out += "\xEF\xBF\xBD";
        } else {
          out += c;
        }
    }
  }
  for (const char* const no_character : {"\xEF\xBF\xBE", "\xEF\xBF\xBF"}) {
    for (auto at = out.find(no_character); at != std::string::npos;
         at = out.find(no_character, at)) {
      out[at + 2] = '\xBD';
    }
  }
  return out;
}

}  // namespace faultline::report
