#include <algorithm>
#include <filesystem>
#include <memory>
#include <optional>

#include "cli/commands/commands.hpp"
#include "cli/program/program.hpp"
#include "cli/view/report_text.hpp"
#include "common/base/printable.hpp"
#include "common/base/text.hpp"
#include "common/recording/line_reader.hpp"
#include "common/recording/recording.hpp"
#include "common/report/formats.hpp"
#include "common/report/sentences.hpp"
#include "common/wire/json_lenient.hpp"
#include "common/wire/json_write.hpp"
#include "judge/recorded.hpp"

namespace faultline::cli {

namespace {

using namespace std::chrono_literals;

struct Made {
  report::Report report;
  std::optional<recording::LineReader> recording;  ///< Empty unless it was made from a file.
  bool is_of_exporter = false;
  judge::JudgedLines judged = {};
};

void warn(const std::string& sentence) {
  std::fprintf(stderr, "faultline: %s\n", printable(sentence).c_str());
}

/// A report from a recording, or one that was saved as JSON.
Result<Made> read_any(const std::string& path, const std::string& id) {
  const auto wrong = [&](const Error& error) {
    return Error{ErrorCode::invalid, path + ": " + error.message};
  };
  const auto reader = recording::LineReader::open(path);
  if (!reader) return wrong(reader.error());
  const bool may_be_report = reader->may_contain(wire::key_of<&report::Report::expectations>());
  const auto text = may_be_report ? reader->document().value_or("") : "";
  // A report that is no valid JSON gets the error of a report, which names the place.
  if (report::looks_like_report(text)) {
    auto saved = report::read_report(text);
    if (!saved) return wrong(saved.error());
    if (id.empty() || id == saved->id) return Made{std::move(saved).value(), {}};
    return Error{ErrorCode::invalid, path + " is the report of " + saved->id + ", not of " + id};
  }
  Result<recording::Ending> ending = recording::Ending{};
  judge::JudgedLines judged;
  auto made =
      judge::make_report([&](const auto& on_line) { ending = reader->each(on_line); }, id, &judged);
  if (!ending) return wrong(ending.error());
  if (!made)
    return wrong({ErrorCode::invalid,
                  made.error().message + (ending->whole ? "" : "; it is truncated or damaged")});
  if (!ending->whole) warn(path + " is truncated or damaged; it was read as far as possible");
  return Made{std::move(made).value(), *reader, false, judged};
}

Result<std::string> write_as(report::Format format, const Made& made, Session& session) {
  if (format == report::Format::html && made.is_of_exporter)
    return session.exporter().report_text(made.report.id, 60s, "html");
  if (format != report::Format::html || !made.recording) return report::write(made.report, format);
  recording::Cutter cutter{report::replay_window(made.report)};
  (void)made.recording->each([&, number = std::size_t{0}](std::string_view line) mutable {
    // A snapshot replaces all before it, but not the ranges.
    if (number++ >= made.judged.first || recording::may_have_ranges(line)) cutter.feed(line);
  });
  const auto replay =
      report::replay_with(report::page_folder(), judge::with_judgement(cutter.finish()));
  return report::to_html(made.report, replay ? &*replay : nullptr);
}

/// Lists the reports, with the newest last.
std::string report_list_text(const std::vector<report::Entry>& all, Paint paint) {
  if (all.empty()) return "There are no reports yet. Every failure, fault and run gets one.\n";
  std::string text;
  for (auto one = all.rbegin(); one != all.rend(); ++one) {
    std::string result{one->result == YesNo::open ? "in progress" : kResultWords.of(one->result)};
    std::ranges::replace(result, '_', ' ');
    if (!one->experiment && one->result == YesNo::nothing_checked) result = "by hand";
    if (one->unplanned)
      result = one->result == YesNo::open ? "unplanned, in progress" : "unplanned";
    text += paint(Tone::strong, one->id) + "  " + report::date_and_time(one->started_at) + "  " +
            (one->experiment ? *one->experiment + ": " : "") + result + "\n  " +
            wrapped(one->headline, 2, Tone::plain, paint) + "\n";
  }
  return text + "\nTo see one: faultline report ID [--format html]\n";
}

int list_reports(Session& session) {
  const auto list =
      session.exporter().connection().get("/api/v1/reports", {{"reports", client::kList}}, 30s);
  if (!list) return fail(list.error());
  const auto all = wire::read_leniently<report::EntryList>(*list, wire::Texts::printable);
  session.print(report_list_text(all.reports, session.paint()), *list);
  return kOk;
}

struct Wish {
  std::string file;
  std::string id;
  std::string format;
};

/// Returns whether `word` is the id of a report, and not the name of a file.
bool is_report_id(const std::string& word) {
  std::error_code ignored;
  return (word.starts_with("f-") || word.starts_with("e-") || word.starts_with("i-")) &&
         word.find_first_not_of("0123456789abcdef-.", 2) == std::string::npos &&
         !std::filesystem::exists(word, ignored);
}

/// Returns the report that `word` names: a file, or else an incident that the exporter knows.
Result<Made> find_report(Session& session, const std::string& word, const std::string& id) {
  if (!is_report_id(word)) return read_any(word, id);
  const bool lacks_run = word.starts_with("e-") && !word.contains(".");
  const auto text = session.exporter().report_text(lacks_run ? word + ".1" : word, 10s);
  if (!text) return text.error();
  auto found = report::read_report(*text);
  if (!found) return found.error();
  return Made{std::move(found).value(), {}, true};
}

int show_report(Session& session, const Wish& wish) {
  const auto format = parse_enum<report::Format>(lower(wish.format));
  if (!wish.format.empty() && !format) {
    return fail(kUsage, "--format is " + wish.format + "; use " + names_in_words<report::Format>());
  }
  if (wish.file.empty() && wish.id.empty()) {
    return format ? fail(kUsage, "--format needs a report; `faultline report` lists them")
                  : list_reports(session);
  }
  const auto made = find_report(session, wish.file.empty() ? wish.id : wish.file, wish.id);
  if (!made) return fail(made.error());
  if (format || session.wants_json()) std::ranges::for_each(made->report.notes, warn);
  const auto text = format ? write_as(*format, *made, session)
                           : Result<std::string>{report_text(made->report, session.paint())};
  if (!text) return fail(text.error());
  session.print(*text, wire::to_json(made->report));
  return kOk;
}

int compare(Session& session, const std::vector<std::string>& files) {
  std::vector<report::Report> reports;
  for (const auto& file : files) {
    const auto made = find_report(session, file, "");
    if (!made) return fail(made.error());
    reports.push_back(made->report);
  }
  session.print(comparison_text(reports[0], reports[1], session.paint()),
                {{"reports", wire::to_json(reports)}});
  return kOk;
}

}  // namespace

void add_report(Program& program) {
  const auto wish = std::make_shared<Wish>();
  auto& command =
      program.add("report", "List the reports of failures, faults and runs, or show one",
                  [wish](Session& session) { return show_report(session, *wish); });
  program.set_needs(command, [wish] {
    return wish->file.empty() || is_report_id(wish->file) ? Needs::exporter : Needs::nothing;
  });
  command.add_option("FILE", wish->file, "A recording, a report as JSON, or the id of a report");
  command
      .add_option(
          "--id", wish->id,
          "The failure (i-…), fault (f-…) or run (e-….1) to report on; the default is the last one")
      ->type_name("ID");
  command.add_option("--format", wish->format, "json, md, junit or html, instead of a short text")
      ->type_name("FORMAT");
  command.footer("--output json: a report, or {reports: […]}, as in schema/report.schema.json.");
}

void add_compare(Program& program) {
  const auto files = std::make_shared<std::vector<std::string>>();
  auto& command = program.add("compare", "Show two reports side by side",
                              [files](Session& session) { return compare(session, *files); });
  program.set_needs(command, [files] {
    return std::ranges::any_of(*files, is_report_id) ? Needs::exporter : Needs::nothing;
  });
  command.add_option("FILE", *files, "Two ids of reports, reports as JSON, or recordings")
      ->required()
      ->expected(2);
  command.footer("--output json: {reports: [REPORT, REPORT]}.");
}

}  // namespace faultline::cli
