#include "common/report/formats.hpp"

#include <algorithm>
#include <array>
#include <cstdio>
#include <set>

#include "common/base/printable.hpp"
#include "common/base/text.hpp"
#include "common/report/answer.hpp"
#include "common/report/checks.hpp"
#include "common/report/document.hpp"
#include "common/report/sentences.hpp"
#include "common/report/tables.hpp"
#include "common/wire/json_read.hpp"
#include "common/wire/json_write.hpp"

namespace faultline::report {

namespace {

/// Text of a table's cell: no markup, and on one line.
std::string cell(std::string_view text) {
  std::string out;
  for (const char c : printable(text)) {
    if (std::string_view{"|\\<>*_`[]&~$"}.find(c) != std::string_view::npos) out += '\\';
    out += c;
  }
  return out;
}

std::string row(const std::vector<std::string>& cells) {
  std::string line = "|";
  for (const auto& text : cells) line += " " + cell(text) + " |";
  return line + "\n";
}

std::string markdown_table(const Table& table) {
  std::string text = "\n## " + cell(table.title) + "\n\n" + row(table.columns) + "|";
  for (std::size_t i = 0; i < table.columns.size(); ++i) text += "---|";
  text += "\n";
  for (const auto& cells : table.rows) text += row(cells);
  return text;
}

std::string seconds(milliseconds time) {
  std::array<char, 32> text{};
  std::snprintf(text.data(), text.size(), "%.3f", static_cast<double>(time.count()) / 1'000);
  return text.data();
}

/// Numbers the cases that repeat a name, because CI systems show only one of them.
std::vector<TestCase> with_own_names(std::vector<TestCase> cases) {
  std::set<std::string> taken;
  for (auto& one : cases) {
    const auto name = one.name;
    for (int number = 2; !taken.insert(one.name).second; ++number)
      one.name = name + " (" + std::to_string(number) + ")";
  }
  return cases;
}

void add_cases(std::vector<TestCase>& cases, const std::vector<Check>& checks) {
  for (const auto& one : checks) {
    const char* const problem = one.state == YesNo::yes  ? ""
                                : one.state == YesNo::no ? "failure"
                                                         : "error";
    cases.push_back({one.name, problem, one.sentence, one.sentence + "\n" + one.output});
  }
}

std::string case_content(const TestCase& test) {
  const std::string problem{test.problem};
  const std::string output = escape(test.output);
  std::string text;
  if (!problem.empty()) {
    // Some viewers show only the text of a failure, others only the output.
    text = "<" + problem + " message=\"" + escape(test.message) + "\"" +
           (output.empty() ? "/>" : ">" + output + "</" + problem + ">");
  }
  return output.empty() ? text : text + "<system-out>" + output + "</system-out>";
}

/// Indented, it is code whatever it holds.
std::string markdown_output(const Check& check) {
  if (check.output.empty()) return "";
  std::string text = "\n## The end of the output: " + cell(check.name) + "\n\n";
  for (const auto line : split(check.output, '\n')) text += "    " + printable(line) + "\n";
  return text;
}

TestCase reverted(const Report& report) {
  TestCase test{"every fault is reverted"};
  for (const auto& fault : report.faults) {
    if (!is_open(fault.state)) continue;
    test.problem = "failure";
    add_item(test.message, "; ",
             label(fault) + " (" + fault.id + ") is " + std::string{to_string(fault.state)});
    if (!fault.reason.empty()) test.message += ": " + fault.reason;
  }
  return test;
}

std::vector<TestCase> cases_of(const Report& report) {
  std::vector<TestCase> cases;
  for (const auto& one : report.expectations) {
    cases.push_back({one.title.empty() ? one.name : one.title,
                     !one.met ? "error" : (*one.met ? "" : "failure"), one.sentence});
  }
  add_cases(cases, checks_of(report));
  cases.push_back(is_unplanned(report) ? TestCase{"the incident", "skipped", report.title}
                                       : reverted(report));
  if (const auto cut = cut_short(report); !cut.empty()) {
    cases.push_back({"every step was run", "error", cut});
  }
  // The cases must come to the result, whatever has led to it.
  const auto ensure = [&](std::string_view problem, const std::string& message) {
    if (std::ranges::count(cases, problem, &TestCase::problem) > 0) return;
    cases.push_back({"the cluster keeps its promise", problem, message});
  };
  const YesNo result = result_of(report);
  if (result == YesNo::no) ensure("failure", report.summary);
  if (result == YesNo::cannot_tell) ensure("error", "cannot tell; " + report.summary);
  if (result == YesNo::open && report.experiment) ensure("error", "the run is not over");
  if (result == YesNo::nothing_checked && report.experiment) {
    ensure("skipped", result_text(result, {}));
  }
  return with_own_names(std::move(cases));
}

}  // namespace

std::string junit_of(const std::string& suite, const std::string& more, std::string_view result,
                     const std::vector<TestCase>& cases, const std::string& output) {
  const auto of = [&](std::string_view problem) {
    return std::to_string(std::ranges::count(cases, problem, &TestCase::problem));
  };
  const std::string name = escape(suite);
  const std::string counts = " tests=\"" + std::to_string(cases.size()) + "\" failures=\"" +
                             of("failure") + "\" errors=\"" + of("error") + "\"" + more;
  std::string text = "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuites" + counts +
                     ">\n<testsuite name=\"" + name + "\"" + counts + " skipped=\"" +
                     of("skipped") + "\">\n<properties><property name=\"result\" value=\"" +
                     std::string{result} + "\"/></properties>\n";
  for (const auto& one : cases) {
    text += "<testcase classname=\"" + name + "\" name=\"" + escape(one.name) + "\"";
    const std::string content = case_content(one);
    text += content.empty() ? "/>\n" : ">" + content + "</testcase>\n";
  }
  return text + "<system-out>" + escape(output) + "</system-out>\n</testsuite>\n</testsuites>\n";
}

std::string to_json_text(const Report& report) {
  auto document = wire::to_json(report);
  if (report.result) return wire::dump(document);
  // One that an earlier release has stored is served as it was, without the lists that it lacks.
  const auto leave_out = [](nlohmann::json& object, const auto& part) {
    wire::each_field(part, [&](const std::string& name, const auto&, bool only_if_set) {
      if (only_if_set && object[name].empty()) object.erase(name);
    });
  };
  leave_out(document, report);
  leave_out(document[wire::key_of<&Report::ranges>()], report.ranges);
  return wire::dump(document);
}

std::string to_json_text(const std::vector<Entry>& entries) {
  return wire::dump(wire::to_json(EntryList{entries}));
}

bool looks_like_report(std::string_view text) {
  const auto& own_key = wire::key_of<&Report::expectations>();
  if (!text.contains(wire::dump(own_key))) return false;
  if (const auto document = wire::parse_json(text)) return document->contains(own_key);
  return !text.contains(wire::dump(wire::key_of<&wire::FrameHead::boot>()));
}

Result<Report> read_report(std::string_view text) {
  const auto object = wire::parse_json(text);
  if (!object) return object.error();
  if (wire::ObjectReader{*object, ""}.maybe_integer("v") != Report::kVersion &&
      object->contains("v")) {
    return Error{ErrorCode::invalid, "this report has another version; update faultline", "/v"};
  }
  return wire::read<Report>(*object);
}

Entry entry_of(const Report& report) {
  Entry entry{report.id, report.title, report.state, report.started_at, report.started_at};
  entry.result = result_of(report);
  entry.result_note = result_note(report);
  entry.headline = answer_of(report).headline;
  if (report.experiment) entry.experiment = report.experiment->name;
  if (is_unplanned(report)) {
    entry.unplanned = true;
    entry.ended_at = report.healed_at ? report.healed_at : report.closed_at;
  }
  for (const auto& fault : report.faults) {
    if (!fault.ended_at) {
      entry.ended_at.reset();
      break;
    }
    entry.ended_at = std::max(entry.ended_at, fault.ended_at);
  }
  return entry;
}

std::string to_markdown(const Report& report) {
  const auto answer = answer_of(report);
  const auto screen = first_screen_of(report, answer);
  std::string text = "# " + cell(answer.headline) + "\n\n**" + result_text(report) + "**\n\n" +
                     cell(origin_of(report)) + "\n\n";
  for (const auto& [title, sentences] : screen.sections)
    text += "**" + title + ":** " + cell(sentences) + "\n\n";
  for (const auto& figure : screen.figures)
    text += "- **" + cell(figure.value) + "** " + cell(figure.label) + "\n";
  text += "\n## Details for engineers\n\n**" + cell(report.title) + ".** " + cell(report.summary) +
          "\n\n";
  if (const auto& alerts = report.alerts)
    text += "**" + cell(alerts->title) + "**" +
            (alerts->text.empty() ? "" : " " + cell(alerts->text)) + "\n\n";
  if (report.phases) text += cell(phases_line(report.phases)) + "\n\n";
  if (report.downtime) text += cell(report.downtime->basis) + "\n\n";
  for (const auto& finding : findings_of(report)) text += cell(finding) + "\n\n";
  for (const auto& figure : figures_of(report)) {
    text += "- **" + cell(figure.text()) + "** " + cell(figure.label) + "\n";
  }
  auto tables = tables_of(report);
  if (!answer.losses.rows.empty()) tables.insert(tables.begin(), answer.losses);
  for (const auto& table : tables) text += markdown_table(table);
  for (const auto& check : checks_of(report)) text += markdown_output(check);
  return text;
}

std::string to_markdown(const Unreported& run) {
  return "# " + cell(run.scenario) + " has no report\n\n**" + result_text(run) + "** " +
         cell(run.why) + "\n" + (run.checks.empty() ? "" : markdown_table(check_table(run.checks)));
}

std::string to_markdown(const Document& document) {
  std::string text = "# " + cell(document.title) + "\n\n**" + cell(document.result_words) +
                     "**\n\n" + cell(document.origin) + "\n";
  for (const auto& one : document.paragraphs) text += "\n" + cell(one) + "\n";
  for (const auto& table : document.tables) text += markdown_table(table);
  return text;
}

std::string to_junit(const Report& report, std::string suite) {
  if (suite.empty()) suite = report.experiment ? report.experiment->name : report.id;
  const YesNo result = result_of(report);
  std::string output = result_text(report) + "\n" + report.title + ". " + report.summary;
  if (report.alerts) output += "\n" + report.alerts->title + " " + report.alerts->text;
  if (report.phases) output += "\n" + phases_line(report.phases);
  if (report.downtime) output += "\n" + report.downtime->basis;
  for (const auto& finding : findings_of(report)) output += "\n" + finding;
  for (const auto& one : report.expectations) {
    output += "\n" + promise_text(one) + ": " + state_text(one) + "; " + one.sentence;
  }
  for (const auto& line : report.story) {
    output += "\n" + offset_text(line.at - report.started_at) + " " + line.sentence;
  }
  return junit_of(suite,
                  " time=\"" + seconds(report.to - report.started_at) + "\" timestamp=\"" +
                      iso_time(report.started_at) + "\"",
                  kResultWords.of(result), cases_of(report), output);
}

std::string to_junit(const Unreported& run) {
  const bool is_skipped = run.result == YesNo::nothing_checked;
  const char* const problem = is_skipped                ? "skipped"
                              : run.result == YesNo::no ? "failure"
                                                        : "error";
  std::vector<TestCase> cases{{"the scenario runs", problem, run.why}};
  add_cases(cases, run.checks);
  return junit_of(run.scenario, "", is_skipped ? "skipped" : kResultWords.of(run.result),
                  with_own_names(cases), result_text(run) + "\n" + run.why);
}

std::string_view content_type(Format format) {
  switch (format) {
    case Format::json: return "application/json";
    case Format::md: return "text/markdown; charset=utf-8";
    case Format::junit: return "application/xml; charset=utf-8";
    case Format::html: return "text/html; charset=utf-8";
  }
  return {};
}

std::string write(const Report& report, Format format) {
  switch (format) {
    case Format::json: return to_json_text(report);
    case Format::md: return to_markdown(report);
    case Format::junit: return to_junit(report);
    case Format::html: return to_html(report);
  }
  return {};
}

}  // namespace faultline::report
