#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/result.hpp"
#include "common/recording/recording.hpp"
#include "common/report/report.hpp"

namespace faultline::report {

// A report as text. Pure: the same report gives the same bytes.

/// As in schema/report.schema.json, on one line.
[[nodiscard]] std::string to_json_text(const Report& report);
/// Whether a file is meant to be a report and not a recording, even if its JSON is damaged.
[[nodiscard]] bool looks_like_report(std::string_view text);
/// What `to_json_text` has written. Fails with `malformed` or `invalid`.
[[nodiscard]] Result<Report> read_report(std::string_view json);

[[nodiscard]] std::string to_markdown(const Report& report);
/// One test case per expectation, and one for "every fault is reverted". What is not met is a
/// failure, what cannot be told an error. `suite` replaces the scenario's title.
[[nodiscard]] std::string to_junit(const Report& report, std::string suite = "");

/// One test case of JUnit.
struct TestCase {
  std::string name;
  std::string_view problem = {};  ///< The element: "failure", "error" or "skipped".
  std::string message = {};
  std::string output = {};
};

/// Returns one suite as JUnit XML. `more` has further attributes of the suite.
[[nodiscard]] std::string junit_of(const std::string& suite, const std::string& more,
                                   std::string_view result, const std::vector<TestCase>& cases,
                                   const std::string& output);

/// What an HTML report needs to replay the run: the built page (dashboard/) and the recording.
struct Replay {
  std::string script;
  std::string style;
  std::string lines;  ///< Of `replay_window`.
};

/// Replays `lines` with the page in `folder`, which holds one script and one style sheet in
/// assets/. Empty without them, or without lines.
[[nodiscard]] std::optional<Replay> replay_with(const std::string& folder, std::string lines);

/// The page that is installed with this program: ../share/faultline/page from its folder.
[[nodiscard]] std::string page_folder();

/// The part of a recording that a report replays.
[[nodiscard]] recording::Window replay_window(const Report& report);

/// One file that needs no other and no network. With `replay` it also carries the page and replays
/// the recording; without it there is no script.
[[nodiscard]] std::string to_html(const Report& report, const Replay* replay = nullptr);
/// The Content-Security-Policy in that file, for whoever serves it.
[[nodiscard]] std::string html_policy(const Replay* replay = nullptr);

FAULTLINE_ENUM(Format, json, md, junit, html);
[[nodiscard]] std::string_view content_type(Format format);
[[nodiscard]] std::string write(const Report& report, Format format);

/// A report in a list.
struct Entry {
  std::string id;
  std::string title;
  State state = State::running;
  WallTime started_at;
  std::optional<WallTime> ended_at;            ///< Of the last fault, or of an unplanned incident.
  std::optional<std::string> experiment = {};  ///< Its name, if the report is of a run.
  YesNo result = YesNo::open;
  std::string headline = {};  ///< Whether the cluster survived, and what was lost.
  std::string result_note = {};
  std::optional<bool> unplanned = {};
  static constexpr auto kYesNo = kResultWords;
  FAULTLINE_FIELDS(id, title, state, started_at, ended_at, experiment, result, headline, kOnlyIfSet,
                   result_note, unplanned);
};
[[nodiscard]] Entry entry_of(const Report& report);
/// As ReportList in the schema.
struct EntryList {
  std::vector<Entry> reports;
  FAULTLINE_FIELDS(reports);
};
[[nodiscard]] std::string to_json_text(const std::vector<Entry>& entries);

}  // namespace faultline::report
