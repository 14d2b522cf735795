#include "common/report/formats.hpp"

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <string>

#include <gtest/gtest.h>

#include "common/base/files.hpp"
#include "common/base/gzip.hpp"
#include "common/recording/recording.hpp"
#include "judge/recorded.hpp"
#include "tests/unit/judge/story.hpp"

namespace faultline::report {
namespace {

using judge::make_report;
using nlohmann::json;

/// n2 is killed for 20 s by a run with these expectations; `back` s later clients work again.
Story run_with(const json& expect, std::int64_t back = 5, int until = 35) {
  Story story;
  story.run(0);
  story.experiment(expect);
  story.fault("f-1", "kill", 2, 0, 20)["experiment"] = {{"id", "e-3"}, {"run", 1}, {"step", 1}};
  for (auto& node : story.nodes) node.errors = 10;
  story.run(back);
  for (auto& node : story.nodes) node.errors = 0;
  story.run(20);
  story.end_fault(0, 20);
  story.experiments[0]["state"] = "done";
  story.experiments[0]["ended_at_ms"] = Story::at(20);
  story.run(until);
  return story;
}

json expectations(const json& clients_back_s) {
  return {{"ranges_without_quorum", 0},
          {"writes_lost", 0},
          {"clients_back_within_s", clients_back_s},
          {"healed_within_s", nullptr}};
}

Report report_of(const Story& story) { return make_report(story.text).value(); }

std::string read(const std::string& path) {
  const auto file = read_file(FAULTLINE_SOURCE_DIR + path);
  EXPECT_TRUE(file) << path;
  return file ? *file : "";
}

bool has(const std::string& text, std::string_view part) {
  return text.find(part) != std::string::npos;
}

TEST(ReportFormats, ARunKeepsWhatItPromised) {
  const auto report = report_of(run_with(expectations(10)));
  EXPECT_EQ(report.id, "e-3.1");
  EXPECT_EQ(report.result, YesNo::yes);
  ASSERT_EQ(report.expectations.size(), 3);
  EXPECT_EQ(report.expectations[2].sentence,
            "test writes are back at 80 % of their rate 5 s after a fault; expected within 10 s");
  const auto junit = to_junit(report);
  EXPECT_TRUE(has(junit, "tests=\"4\" failures=\"0\" errors=\"0\"")) << junit;
  EXPECT_TRUE(has(junit, "name=\"every fault is reverted\"/>")) << junit;
}

TEST(ReportFormats, ABrokenPromiseIsAFailedTestCaseThatSaysBy) {
  const auto report = report_of(run_with(expectations(3)));
  EXPECT_EQ(report.result, YesNo::no);
  const auto junit = to_junit(report);
  EXPECT_TRUE(has(junit, "tests=\"4\" failures=\"1\" errors=\"0\"")) << junit;
  EXPECT_TRUE(has(junit,
                  "name=\"clients_back_within_s\"><failure message=\"test writes are "
                  "back at 80 % of their "
                  "rate 5 s after a fault; expected within 3 s\"/>"))
      << junit;
}

TEST(ReportFormats, ARunThatWasStoppedIsNotJudgedByWhatDidNotHappen) {
  auto story = run_with(expectations(10), 5, 20);
  story.experiments[0]["state"] = "stopped";
  story.experiments[0]["reason"] = "stopped on request";
  const auto report = report_of(story.run(36));
  EXPECT_EQ(report.result, YesNo::cannot_tell);
  EXPECT_EQ(report.notes, std::vector<std::string>{"The run was stopped on request."});
  const auto junit = to_junit(report);
  EXPECT_TRUE(has(junit, "name=\"every step was run\"><error message=\"the run was stopped on"))
      << junit;
}

TEST(ReportFormats, WhatCannotBeCheckedIsNeitherMetNorPassed) {
  auto story = run_with(expectations(3));
  std::string without;
  recording::each_line(story.text, [&](std::string_view line) {
    auto frame = json::parse(line);
    for (const char* name : {"clients", "ledger"}) frame["snapshot"].erase(name);
    without += frame.dump() + "\n";
  });
  const auto report = make_report(without).value();
  EXPECT_EQ(report.expectations[0].met, true);
  EXPECT_EQ(report.expectations[1].met, std::nullopt);
  EXPECT_EQ(report.expectations[2].met, std::nullopt);
  EXPECT_EQ(report.result, YesNo::cannot_tell);
  EXPECT_TRUE(has(report.expectations[2].sentence, "enable the probe"));
  EXPECT_TRUE(has(to_junit(report), "failures=\"0\" errors=\"2\"")) << to_junit(report);
}

TEST(ReportFormats, AFaultThatIsNotRevertedIsAFailure) {
  Story story;
  story.run(0);
  story.fault("f-1", "kill", 2, 0, 20)["state"] = "revert_failed";
  story.faults[0]["reason"] = "the engine does not respond";
  const auto junit = to_junit(report_of(story.run(30)));
  EXPECT_TRUE(has(junit, "Kill n2 (f-1) is revert_failed: the engine does not respond")) << junit;
}

TEST(ReportFormats, JsonCanBeReadBackAndGivesTheSameFiles) {
  const auto report = report_of(run_with(expectations(10)).event("n2 <script>alert(1)</script>"));
  const auto again = read_report(to_json_text(report));
  ASSERT_TRUE(again) << again.error().message;
  for (const auto format : {Format::json, Format::md, Format::junit, Format::html}) {
    EXPECT_EQ(write(*again, format), write(report, format));
  }
  EXPECT_EQ(read_report("{\"v\":1}").error().code, ErrorCode::invalid);
  EXPECT_EQ(read_report("{").error().code, ErrorCode::malformed);
}

// A simulated node was killed for 20 s. After a change that is meant, run with FAULTLINE_REWRITE=1
// and read the difference.
TEST(ReportFormats, ARealRecordingGivesTheReportThatThePageReadsToo) {
  constexpr std::size_t kMuch = 16U << 20U;
  const auto lines = gunzip(read("/tests/unit/judge/data/killed-node.ndjson.gz"), kMuch).text;
  const auto report = make_report(lines);
  ASSERT_TRUE(report) << report.error().message;
  const auto text = json::parse(to_json_text(*report)).dump(1) + "\n";
  const std::string path = "/schema/fixtures/report.json";
  if (std::getenv("FAULTLINE_REWRITE") != nullptr) {
    std::ofstream{FAULTLINE_SOURCE_DIR + path} << text;
  }
  EXPECT_EQ(read(path), text);
  EXPECT_EQ(report->state, State::complete);
  EXPECT_EQ(report->clients.source, ClientSource::probe);
  EXPECT_EQ(report->notes.size(), 1) << "it does not say which writes were read back";
}

TEST(ReportFormats, WithThePageItReplaysTheRecording) {
  const auto report = report_of(run_with(expectations(10)));
  const std::string folder = testing::TempDir() + "faultline-page";
  std::filesystem::create_directories(folder + "/assets");
  std::ofstream{folder + "/assets/index-1.js"} << "run()";
  std::ofstream{folder + "/assets/index-1.css"} << "b{}";
  const auto replay = replay_with(folder, "line\n");
  ASSERT_TRUE(replay);
  const auto html = to_html(report, &*replay);
  EXPECT_TRUE(has(html, "<script type=\"module\">run()</script>"));
  EXPECT_TRUE(has(html, "href=\"#replay\""));
  EXPECT_TRUE(has(html, "data-started-at-ms=\"" + std::to_string(to_ms(report.started_at)) + "\""));
  EXPECT_TRUE(has(html_policy(&*replay), "script-src 'sha256-"));
  EXPECT_FALSE(has(html_policy(), "script-src"));
  EXPECT_FALSE(replay_with(folder, "")) << "nothing was recorded";
  EXPECT_FALSE(replay_with(folder + "/none", "line\n")) << "there is no page";
}

TEST(ReportFormats, TextFromTheClusterStaysText) {
  auto story = run_with(expectations(10));
  auto report = report_of(story);
  report.title = "a <b> & \"c\" | d\x01";
  report.events.push_back({report.started_at, "node_log", {}, "<img src=x onerror=alert(1)>", ""});
  const auto html = to_html(report);
  EXPECT_FALSE(has(html, "<img")) << html;
  EXPECT_FALSE(has(html, "<script"));
  EXPECT_TRUE(has(html, ">a &lt;b&gt; &amp; &quot;c&quot; | d\xEF\xBF\xBD</h2>"));
  EXPECT_TRUE(has(to_markdown(report), "**a \\<b\\> \\& \"c\" \\| d"));
}

}  // namespace
}  // namespace faultline::report
