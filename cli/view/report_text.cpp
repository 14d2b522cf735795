#include "cli/view/report_text.hpp"

#include <algorithm>
#include <optional>
#include <ranges>
#include <set>
#include <span>
#include <utility>

#include "cli/view/words.hpp"
#include "common/base/printable.hpp"
#include "common/base/text.hpp"
#include "common/report/answer.hpp"
#include "common/report/checks.hpp"
#include "common/report/sentences.hpp"
#include "common/report/tables.hpp"

namespace faultline::cli {

namespace {

std::string padded(std::string text, std::size_t width) {
  text.resize(std::max(text.size() + 1, width), ' ');
  return text;
}

std::string result_line(YesNo result, const std::string& words, Paint paint) {
  const Tone tone = result == YesNo::yes  ? Tone::good
                    : result == YesNo::no ? Tone::bad
                                          : Tone::warning;
  return paint(tone, words) + "\n";
}

/// Returns an expectation's line, with or without the sentence on what happened.
std::string expectation_line(const Expectation& one, Paint paint, bool has_sentence = true) {
  const Tone tone = !one.met ? Tone::warning : (*one.met ? Tone::good : Tone::bad);
  return "  " + paint(tone, padded(report::state_text(one), 13)) +
         printable(report::promise_text(one) + " (" + one.name + ")" +
                   (has_sentence ? ": " + one.sentence : "")) +
         "\n";
}

std::string expectation_lines(const std::vector<Expectation>& all, Paint paint) {
  std::string text;
  for (const auto& one : all) text += expectation_line(one, paint);
  return text;
}

std::string check_line(const report::Check& one, Paint paint) {
  const Tone tone = one.state == YesNo::yes  ? Tone::good
                    : one.state == YesNo::no ? Tone::bad
                                             : Tone::warning;
  return "  " + paint(tone, padded(report::state_text(one), 13)) +
         printable(one.name + ": " + one.sentence) + "\n";
}

/// Returns the end of the output of a check that has failed.
std::string failed_output(const report::Check& one, Paint paint) {
  constexpr std::size_t kLinesMost = 10;
  if (one.state != YesNo::no || one.output.empty()) return "";
  const auto lines = split(one.output, '\n');
  std::string text;
  for (const auto line : std::span{lines}.last(std::min(kLinesMost, lines.size())))
    text += padded("", 15) + paint(Tone::faint, "| " + std::string{line}) + "\n";
  return text;
}

/// Returns the reasons for which a run can say nothing, whatever it expects.
std::vector<std::string> doubts_of(const report::Report& report) {
  std::vector<std::string> all{report::disturbance_in(report), report::doubt_in(report),
                               report::cut_short(report)};
  for (const auto& one : report.unseen) all.push_back(one.sentence);
  std::erase(all, "");
  return all;
}

/// One line of a verdict. If there are too many, those with the highest rank are left out.
struct VerdictLine {
  enum Rank : unsigned char { always, bad, doubt, undecided, good, aside } rank;
  std::string text;
};

std::vector<VerdictLine> verdict_lines(const report::Report& report, Paint paint) {
  using enum VerdictLine::Rank;
  const auto answer = report::answer_of(report);
  std::vector<VerdictLine> lines{
      {always, result_line(report::result_of(report), report::result_text(report), paint)}};
  const auto add = [&](VerdictLine::Rank rank, Tone tone, const std::string& text) {
    if (!text.empty()) lines.push_back({rank, paint(tone, text) + "\n"});
  };
  if (!report.faults.empty() || !report.experiment)
    add(always, Tone::strong, answer.headline + ".");
  add(always, Tone::plain, report.title + ".");
  add(aside, Tone::warning, answer.warning);
  if (report.alerts) add(always, Tone::plain, report.alerts->title + " " + report.alerts->text);
  const auto doubts = doubts_of(report);
  for (const auto& one : doubts) add(doubt, Tone::warning, report::capital(one) + ".");
  const auto repeats_doubt = [&](const std::string& sentence) {
    return std::ranges::any_of(doubts, [&](const auto& one) { return sentence.contains(one); });
  };
  for (const auto& one : report.expectations) {
    lines.push_back({!one.met ? undecided : (*one.met ? good : bad),
                     expectation_line(one, paint, one.met || !repeats_doubt(one.sentence))});
  }
  for (const auto& one : report::checks_of(report)) {
    const auto other = one.state == YesNo::no ? bad : undecided;
    lines.push_back({one.state == YesNo::yes ? good : other, check_line(one, paint)});
  }
  return lines;
}

std::string alert_lines(const std::optional<AlertFindings>& findings, Paint paint) {
  if (!findings) return "";
  const auto outcome = findings->outcome;
  const Tone tone = outcome == AlertOutcome::missed        ? Tone::bad
                    : outcome == AlertOutcome::cannot_tell ? Tone::warning
                                                           : Tone::strong;
  std::string text = paint(tone, findings->title) + "\n";
  if (!findings->text.empty()) text += printable(findings->text) + "\n";
  for (const auto& alert : findings->alerts)
    text +=
        "  " + padded("alert", 13) + printable(report::label(alert) + ": " + alert.sentence) + "\n";
  return text;
}

std::string story_lines(std::span<const StoryLine> story, WallTime started_at, Paint paint) {
  std::string text;
  for (const auto& line : story) {
    text += "  " + paint(Tone::faint, padded(report::offset_text(line.at - started_at), 13)) +
            printable(line.sentence) + "\n";
  }
  return text;
}

template <class Value, class Write>
std::string or_unknown(const std::optional<Value>& value, Write write, bool at_least = false) {
  if (!value || (at_least && *value == Value{})) return "unknown";
  return (at_least ? "at least " : "") + write(*value);
}

using ComparedRows = std::vector<std::pair<std::string, std::string>>;

/// Returns what was tested, and on which cluster.
ComparedRows set_up_of(const report::Report& one) {
  std::set<std::string> faults;
  for (const auto& fault : one.faults) faults.insert(report::label(fault));
  std::set<std::string> localities;
  for (const auto& node : one.layout.value_or(report::Layout{}).nodes)
    localities.insert(node.locality);
  const auto replicas = report::replicas_text(one);
  constexpr std::size_t kNamedMax = 3;
  return {
      {"scenario", one.experiment ? printable(report::first_words(one.experiment->name)) : "none"},
      {"faults", faults.empty() || faults.size() > kNamedMax
                     ? std::to_string(one.faults.size())
                     : printable(listed(std::vector(faults.begin(), faults.end())))},
      {"nodes", std::to_string(one.cluster.nodes)},
      {"localities", localities.empty() ? "unknown" : std::to_string(localities.size())},
      {"each range has", replicas.empty() ? "unknown" : replicas},
      {"version", printable(report::short_version(one.cluster.version.value_or("unknown")))}};
}

/// `by_phases`: both reports have them.
ComparedRows compared(const report::Report& one, bool by_phases) {
  const auto figures = report::figures_of(one);
  const auto figure = [&](std::size_t i) {
    return figures[i].value == "?" ? "unknown" : figures[i].text();
  };
  ComparedRows rows = set_up_of(one);
  rows.emplace_back("result", kResultWords.of(report::result_of(one)));
  if (by_phases) {
    for (const auto& phase : *one.phases)
      rows.emplace_back(printable(lower(phase.name)), printable(phase.text));
  } else {
    const auto& times = one.times;
    rows.insert(rows.end(),
                {{"noticed by the cluster after", or_unknown(times.detected, report::duration)},
                 {"clients back after", or_unknown(times.clients_back, report::duration)},
                 {"quorum restored after", or_unknown(times.quorum, report::duration)},
                 {"fully replicated after",
                  or_unknown(times.replicated, report::duration, !one.unseen.empty())}});
  }
  const auto& clients = one.clients;
  const auto worst = clients.all ? clients.all->failed_share_max : clients.failed_share_max;
  rows.insert(rows.end(),
              {{"clients measured by", std::string{to_string(clients.source)}},
               {"failed in the worst second", or_unknown(worst, report::percent)},
               {"p99 latency before", or_unknown(clients.p99_before_ms, report::latency)},
               {"p99 latency at worst", or_unknown(clients.p99_max_ms, report::latency)},
               {"ranges without quorum", figure(2)},
               {"data unavailable for", figure(3)},
               {"acknowledged writes lost", one.writes ? figure(4) : "unknown"}});
  return rows;
}

}  // namespace

std::string report_text(const report::Report& report, Paint paint) {
  std::string text = result_line(report::result_of(report), report::result_text(report), paint) +
                     paint(Tone::strong, report.title) + "\n" + printable(report.summary) + "\n";
  const auto answer = report::answer_of(report);
  if (!report.faults.empty() || !report.experiment)
    text += paint(Tone::strong, answer.headline + ".") + "\n";
  if (is_unplanned(report)) {
    for (const auto& [title, sentences] : report::first_screen_of(report, answer).sections)
      text += title + ": " + printable(sentences) + "\n";
  } else if (!answer.warning.empty()) {
    text += paint(Tone::warning, answer.warning) + "\n";
  }
  text += alert_lines(report.alerts, paint);
  if (report.phases) text += printable(report::phases_line(report.phases)) + "\n";
  if (report.downtime) text += printable(report.downtime->basis) + "\n";
  for (const auto& one : report::findings_of(report)) text += paint(Tone::warning, one) + "\n";
  text += expectation_lines(report.expectations, paint) +
          user_checks_text(report::checks_of(report), paint) + "\n";
  for (const auto& figure : report::figures_of(report)) {
    text += "  " + padded(figure.text(), 13) + figure.label + "\n";
  }
  if (report.story.empty()) return text;
  return text + "\n" + story_lines(report.story, report.started_at, paint);
}

std::string verdict_text(const report::Report& report, Paint paint) {
  // With the line on details, one on the report's file and an error, these make 15.
  constexpr std::size_t kLinesMost = 12;
  std::string text;
  for (const auto& one : report::checks_of(report)) {
    if (const auto output = failed_output(one, paint); !output.empty())
      text += "The end of the output of " + printable(one.name) + ":\n" + output + "\n";
  }
  auto lines = verdict_lines(report, paint);
  std::int64_t left_out = 0;
  for (; lines.size() > kLinesMost; ++left_out)
    lines.erase(
        std::ranges::max_element(lines.rbegin(), lines.rend(), {}, &VerdictLine::rank).base() - 1);
  for (const auto& line : lines) text += line.text;
  return text + (left_out > 0 ? counted(left_out, "more line") + ", and the details" : "Details") +
         ": faultline report " + printable(report.id) + "\n";
}

std::string user_checks_text(const std::vector<report::Check>& checks, Paint paint) {
  std::string text;
  for (const auto& one : checks) text += check_line(one, paint) + failed_output(one, paint);
  return text;
}

std::string incident_text(const IncidentView& incident, Paint paint) {
  std::string text = "Incident, " + printable(incident.id) + " at " +
                     clock_text(incident.started_at) + ": " + paint(Tone::strong, incident.title) +
                     "\n" + printable(incident.summary) + "\n" +
                     alert_lines(incident.alerts, paint);
  if (incident.phases) text += printable(report::phases_line(incident.phases)) + "\n";
  if (!incident.expectations.empty()) {
    auto words = report::result_text(incident.result, incident.expectations);
    if (!incident.result_note.empty()) words += " " + incident.result_note;
    text += result_line(incident.result, words, paint);
  }
  for (const auto& one : incident.unseen) {
    text += paint(Tone::warning, "Missing: " + one.sentence + ".") + "\n";
  }
  const auto row = [&](const char* label, const auto& value, auto write, bool at_least) {
    text += "  " + padded(label, 32) + or_unknown(value, write, at_least) + "\n";
  };
  const bool partly = incident.at_least;
  const auto lost = [&](std::int64_t number) {
    return number > 0 || incident.writes_checked ? report::with_commas(number)
                                                 : "0 found; not all are verified";
  };
  const auto outage = incident.downtime ? incident.downtime->unavailable : std::nullopt;
  if (outage) {
    const bool is_seen = !incident.downtime->periods.empty();
    text += "  " + padded(is_seen ? "data unavailable for" : "data perhaps unavailable for", 32) +
            printable(outage->text) + "\n";
  }
  // The clients of an unavailable table wait, and the figures of clients need not show them.
  const bool has_probe = incident.writes_lost.has_value();
  const char* const clients = has_probe ? "test writes failed for" : "statements failed for";
  if (incident.all_clients) {
    const auto by_side = [](const AllClients& all) { return printable(all.sentence); };
    row(clients, incident.all_clients, by_side, partly);
  } else if (has_probe ||
             (incident.clients_affected && (!partly || incident.clients_affected->count() > 0))) {
    row(clients, incident.clients_affected, report::duration, partly);
  }
  row("ranges without quorum, at worst", incident.without_quorum_max, report::with_commas, partly);
  if (!outage) row("quorum lost for", incident.without_quorum, report::duration, partly);
  if (has_probe) row("test writes lost", incident.writes_lost, lost, false);
  constexpr std::size_t kLinesMost = 10;
  const auto end = std::span{incident.story}.last(std::min(kLinesMost, incident.story.size()));
  return text + expectation_lines(incident.expectations, paint) +
         story_lines(end, incident.started_at, paint) +
         (incident.unplanned ? "Details: faultline report " + printable(incident.id) + "\n" : "");
}

std::string comparison_text(const report::Report& first, const report::Report& second,
                            Paint paint) {
  std::vector<std::vector<Cell>> rows{{{""}, {first.id}, {second.id}}};
  const bool by_phases =
      first.phases && second.phases && first.phases->size() == second.phases->size();
  const auto others = compared(second, by_phases);
  for (const auto& [label, value] : compared(first, by_phases)) {
    rows.push_back({{label}, {value}, {others[rows.size() - 1].second}});
  }
  std::string differences;
  for (const auto& [one, other] : std::views::zip(set_up_of(first), set_up_of(second))) {
    if (one != other)
      add_item(differences, "; ", one.first + " " + one.second + ", then " + other.second);
  }
  return printable(first.id + ": " + first.title) + "\n" +
         printable(second.id + ": " + second.title) + "\n" +
         (differences.empty() ? ""
                              : paint(Tone::strong, "What differed: " + differences + ".") + "\n") +
         "\n" + table(rows, paint);
}

std::string merged_junit(const std::vector<std::string>& documents) {
  std::string text = "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuites>\n";
  for (const auto& document : documents) {
    const auto begin = document.find("<testsuite ");
    const auto end = document.rfind("</testsuites>");
    if (begin != std::string::npos && end != std::string::npos && begin < end) {
      text += document.substr(begin, end - begin);
    }
  }
  return text + "</testsuites>\n";
}

}  // namespace faultline::cli
