#include "common/report/report.hpp"

#include <algorithm>
#include <string>

#include <gtest/gtest.h>

#include "common/recording/recording.hpp"
#include "common/report/formats.hpp"
#include "common/report/sentences.hpp"
#include "judge/recorded.hpp"
#include "tests/unit/judge/story.hpp"

namespace faultline::report {
namespace {

using judge::make_report;
using std::chrono::seconds;

Report report_of(const std::string& text, std::string_view id = {}) {
  auto report = make_report(text, id);
  EXPECT_TRUE(report) << report.error().message;
  return report ? std::move(report).value() : Report{};
}

void set_live(Story& story, std::size_t node, bool live) {
  story.nodes[node].live = live;
  story.nodes[node].errors = live ? 0 : story.nodes[node].rate;
}

/// n2 is killed at 0 s for 60 s. Half of the others' writes fail for 4 s; ranges miss a replica
/// until 2 s after its return.
Story one_killed() {
  Story story;
  story.run(0);
  story.fault("f-1", "kill", 2, 0, 60);
  set_live(story, 1, false);
  story.nodes[0].errors = story.nodes[2].errors = 5;
  story.verdict = "degraded";
  story.underreplicated = 59;
  story.run(4);
  story.nodes[0].errors = story.nodes[2].errors = 0;
  story.run(60);
  story.end_fault(0, 60);
  set_live(story, 1, true);
  story.run(61);
  story.underreplicated = 0;
  story.verdict = "available";
  return story;
}

TEST(Sentences, ANameOrAnAddressKeepsItsCase) {
  for (const auto* text : {"n2 is down", "localhost:26257: wrong password", "db.example refuses"})
    EXPECT_EQ(report::capital(text), text);
  EXPECT_EQ(report::capital("done."), "Done.");
  EXPECT_EQ(report::capital("settling: n2 is not live"), "Settling: n2 is not live");
}

TEST(Report, QuorumIsBackWhenTheDescriptorsSaySoIfTheGaugesAgreeLater) {
  const auto quorum_back = [](bool descriptors_valid) {
    Story story;
    story.run(0).fault("f-1", "kill", 2, 0, 20);
    story.verdict = "unavailable";
    story.without_quorum = 4;
    story.run(20).end_fault(0, 20);
    story.verdict = "settling";
    story.computed = {{"valid", descriptors_valid}, {"ranges_unavailable", 0}};
    story.run(29);
    story.verdict = "available";
    story.without_quorum = 0;
    return report_of(story.run(45).text);
  };
  EXPECT_EQ(quorum_back(true).times.quorum, seconds{21});
  EXPECT_NE(quorum_back(true).faults.at(0).effect.find("quorum for 19 to 27 s"), std::string::npos);
  EXPECT_EQ(quorum_back(false).times.quorum, seconds{30});
}

TEST(Report, OneKilledNodeIsMeasuredFromItsStartUntilEverythingHasHealed) {
  const auto report = report_of(one_killed().run(75).text);
  EXPECT_EQ(report.id, "f-1");
  EXPECT_EQ(report.state, State::complete) << report.reason;
  EXPECT_EQ(report.title, "Killing n2 stopped 50 % of test writes for 4 s");
  EXPECT_EQ(report.from, from_ms(Story::at(-30)));
  EXPECT_EQ(report.healed_at, from_ms(Story::at(62)));
  EXPECT_EQ(report.to, from_ms(Story::at(72)));
  EXPECT_EQ(report.times.detected, seconds{1});
  EXPECT_EQ(report.times.clients_back, seconds{4});
  EXPECT_EQ(report.times.quorum, seconds{0});
  EXPECT_EQ(report.times.replicated, seconds{62});
  EXPECT_EQ(report.ranges.underreplicated_max, 59);
  ASSERT_TRUE(report.writes);
  EXPECT_EQ(report.writes->lost, 0);
  EXPECT_EQ(report.notes, std::vector<std::string>{});
}

/// Half of the writes fail until 4 s, some until 6 s, and half of them again until 7 s.
TEST(Report, ClientsThatFailAgainSoonWereNotBack) {
  Story story;
  story.run(0);
  story.fault("f-1", "kill", 2, 0, 60);
  set_live(story, 1, false);
  for (const auto& [until, errors] : {std::pair{4, 5}, {6, 1}, {7, 5}, {60, 0}}) {
    story.nodes[0].errors = story.nodes[2].errors = errors;
    story.run(until);
  }
  EXPECT_EQ(report_of(story.text).times.clients_back, seconds{7});
}

TEST(Report, AFaultThatEndedBeforeTheRecordingBeganHasNone) {
  Story story;
  story.fault("f-1", "kill", 2, -90, -80);
  story.end_fault(0, -80);
  story.run(0);
  story.fault("f-2", "kill", 3, 0, 10);
  story.run(5);
  EXPECT_EQ(make_report(story.text, "f-1").error().code, ErrorCode::not_found);
  EXPECT_TRUE(make_report(story.text, "f-2"));
}

TEST(Report, WritesThroughTheKilledNodeCountForThatNodeOnly) {
  const auto report = report_of(one_killed().run(75).text);
  ASSERT_EQ(report.clients.nodes.size(), 3);
  const auto& killed = report.clients.nodes[1];
  EXPECT_EQ(killed.errors, 600);
  EXPECT_EQ(killed.longest_gap, seconds{60});
  EXPECT_EQ(report.clients.nodes[0].errors, 20);
  EXPECT_EQ(report.clients.nodes[0].longest_gap, seconds{0});
  EXPECT_EQ(report.clients.rate_before, 30);
}

TEST(Report, ALongerRecordingGivesTheSameBytes) {
  const auto exact = one_killed().run(73).text;
  auto story = one_killed();
  story.run(90);
  story.fault("f-2", "stop", 1, 90, 100);
  story.run(95);
  recording::Cutter cutter{{from_ms(Story::at(-30)), from_ms(Story::at(80))}};
  recording::each_line(story.text, [&](std::string_view line) { cutter.feed(line); });
  const auto wanted = report_of(exact);
  for (const auto format : {Format::json, Format::md, Format::junit, Format::html}) {
    EXPECT_EQ(write(report_of(story.text, "f-1"), format), write(wanted, format));
  }
  EXPECT_EQ(to_json_text(report_of(cutter.finish(), "f-1")), to_json_text(wanted));
}

TEST(Report, FaultsThatOverlapAreOneReportUnderEachId) {
  Story story;
  story.run(0);
  story.fault("f-1", "kill", 2, 0, 60);
  set_live(story, 1, false);
  story.run(6);
  story.fault("f-2", "kill", 3, 6, 36);
  set_live(story, 2, false);
  story.nodes[0].errors = 1;
  story.without_quorum = 4;
  story.verdict = "unavailable";
  story.run(36);
  story.end_fault(1, 36);
  set_live(story, 2, true);
  story.nodes[0].errors = 0;
  story.without_quorum = 0;
  story.verdict = "degraded";
  story.run(60);
  story.end_fault(0, 60);
  set_live(story, 1, true);
  story.verdict = "available";
  story.run(75);
  const auto report = report_of(story.text, "f-2");
  EXPECT_EQ(report.title, "Losing two nodes left 4 ranges without quorum for 29 to 43 s");
  ASSERT_EQ(report.faults.size(), 2);
  EXPECT_EQ(report.faults[0].effect,
            "no test writes through other nodes failed; every range had quorum");
  EXPECT_EQ(report.faults[1].effect,
            "10 % of test writes failed for 30 s; 4 ranges without quorum for 29 to 37 s");
  EXPECT_EQ(report.times.quorum, seconds{37});
  EXPECT_EQ(to_json_text(report), to_json_text(report_of(story.text, "f-1")));
  EXPECT_EQ(make_report(story.text, "f-3").error().code, ErrorCode::not_found);
}

TEST(Report, AFaultAfterTheFirstHasEndedIsAnotherReport) {
  auto story = one_killed();
  story.run(80);
  story.fault("f-2", "pause", 3, 80, 100);
  story.run(85);
  const auto running = report_of(story.text);
  EXPECT_EQ(running.id, "f-2");
  EXPECT_EQ(running.state, State::running);
  EXPECT_EQ(running.reason, "pause of n3 is active");
  EXPECT_EQ(running.title, "Pausing n3: in progress");
  EXPECT_EQ(report_of(story.text, "f-1").state, State::complete);
}

TEST(Report, TheNextFaultEndsAReportThatHasNotHealed) {
  Story story;
  story.run(0);
  story.fault("f-1", "kill", 2, 0, 10);
  story.underreplicated = 7;
  story.verdict = "degraded";
  story.run(10);
  story.end_fault(0, 10);
  story.run(19);
  story.fault("f-2", "kill", 3, 20, 30);
  story.run(25);
  const auto report = report_of(story.text, "f-1");
  EXPECT_EQ(report.state, State::incomplete);
  EXPECT_EQ(report.reason,
            "another fault began before everything had healed: 7 ranges are under-replicated");
  EXPECT_EQ(report.to, from_ms(Story::at(20)));
}

TEST(Report, WhatDoesNotHealIsIncompleteAfterTenMinutes) {
  Story story;
  story.run(0);
  story.fault("f-1", "kill", 2, 0, 10);
  story.underreplicated = 7;
  story.verdict = "degraded";
  story.run(10);
  story.end_fault(0, 10);
  EXPECT_EQ(report_of(story.run(15).skip(600).run(605).text).state, State::running);
  const auto report = report_of(story.run(615).text);
  EXPECT_EQ(report.state, State::incomplete);
  EXPECT_EQ(report.to, from_ms(Story::at(610)));
  EXPECT_EQ(report.times.replicated, std::nullopt);
}

TEST(Report, WithoutClientFiguresTheyAreUnknownAndNotZero) {
  auto story = one_killed();
  story.run(75);
  std::string without;
  recording::each_line(story.text, [&](std::string_view line) {
    auto frame = nlohmann::json::parse(line);
    for (const char* name : {"clients", "ledger"}) frame["snapshot"].erase(name);
    without += frame.dump() + "\n";
  });
  const auto report = report_of(without);
  EXPECT_EQ(report.clients.source, ClientSource::none);
  EXPECT_EQ(report.clients.failed_share, std::nullopt);
  EXPECT_EQ(report.clients.affected, std::nullopt);
  EXPECT_EQ(report.times.clients_back, std::nullopt);
  EXPECT_FALSE(report.writes);
  EXPECT_EQ(report.title, "Killing n2 caused no loss of quorum");
  EXPECT_EQ(report.summary.find("test writes"), std::string::npos) << report.summary;
}

TEST(Report, WithoutAProbeTheNodesOwnCountsAreUsedAndNamedSo) {
  Story story;
  story.probe = false;
  story.traffic = true;
  story.run(0);
  story.fault("f-1", "disk.stall", 2, 0, 10);
  for (auto& node : story.nodes) node.rate = 1;  // They wait: nothing fails.
  story.run(9);
  for (auto& node : story.nodes) node.rate = 10;
  story.run(10).end_fault(0, 10);
  const auto report = report_of(story.run(30).text);
  EXPECT_EQ(report.clients.source, ClientSource::cluster);
  EXPECT_EQ(report.title, "Stalling the disk of n2 stopped 90 % of statements for 9 s");
}

/// The process of n2 ends 20 s into a fault of 30 s.
Report after_exit_under(const std::string& kind) {
  Story story;
  story.run(0).fault("f-1", kind, 2, 0, 30);
  set_live(story.run(5), 1, false);
  story.run(19).nodes[1].more = {{"container", {{"state", "exited"}}}};
  story.run(30).end_fault(0, 30);
  story.nodes[1] = {};
  return report_of(story.run(60).text);
}

TEST(Report, LeadsWithANodeThatShutDownUnlessTheFaultStoppedIt) {
  const auto stalled = after_exit_under("disk.stall");
  EXPECT_EQ(entry_of(stalled).headline,
            "n2 shut down after 20 s; the cluster survived the disk stall on n2");
  EXPECT_TRUE(stalled.title.ends_with(", and n2 shut down after 20 s")) << stalled.title;
  EXPECT_EQ(entry_of(after_exit_under("kill")).headline,
            "The cluster survived the loss of node n2");
}

TEST(Report, AnEarlierFaultIsNotTheNormalState) {
  Story story;
  const auto writes_fail = [&](double errors) {
    for (auto& node : story.nodes) node.errors = errors;
  };
  story.run(-26).fault("f-1", "kill", 2, -26, -8);
  writes_fail(8);
  story.run(-8).end_fault(0, -8);
  writes_fail(0);
  story.run(0).fault("f-2", "pause", 2, 0, 10);
  writes_fail(5);
  story.run(10).end_fault(1, 10);
  writes_fail(0);
  const auto report = make_report(story.run(30).text, "f-2");
  ASSERT_TRUE(report);
  EXPECT_EQ(report->clients.failed_share, 0.5);
  EXPECT_EQ(report->clients.rate_before, 30);
}

TEST(Report, AnExporterThatStoodStillDidNotMeasureClients) {
  Story story;
  story.run(0);
  story.fault("f-1", "pause", 2, 0, 20);
  story.run(20).end_fault(0, 20);
  std::string text;
  recording::each_line(story.run(40).text, [&](std::string_view line) {
    auto frame = nlohmann::json::parse(line);
    auto& snapshot = frame["snapshot"];
    const auto second = (snapshot["timestamp"].get<std::int64_t>() - Story::at(0)) / 1'000;
    if (second > 5 && second < 14) return;  // Paused meanwhile.
    if (second == 14) snapshot["clients"].update({{"period_ms", 9'000}, {"rate", 0.1}});
    text += frame.dump() + "\n";
  });
  const auto report = report_of(text);
  EXPECT_EQ(report.clients.failed_share, 0);
  EXPECT_EQ(report.title, "Pausing n2 was only partly observed");
}

TEST(Report, ANodeThatWasKnownIsNotForgottenByTheNextExporter) {
  auto story = one_killed();
  story.run(75).boot = "b2";
  story.faults[0]["node_id"] = nullptr;
  EXPECT_EQ(report_of(story.run(80).text).title, "Killing n2 stopped 50 % of test writes for 4 s");
}

TEST(Report, LostTimeIsAGapInEverySeriesAndANote) {
  Story story;
  story.run(0).fault("f-1", "kill", 2, 0, 60);
  story.run(20).skip(35).run(40).boot = "b2";
  const auto report = report_of(story.skip(43).run(50).text);
  EXPECT_EQ(report.notes,
            (std::vector<std::string>{
                "Nothing was observed from +20 s to +35 s: the exporter recorded nothing.",
                "Nothing was observed from +40 s to +43 s: the exporter was restarted."}));
  ASSERT_FALSE(report.series.empty());
  for (const auto& series : report.series) {
    const auto gap = std::find_if(series.points.begin(), series.points.end(),
                                  [](const Point& point) { return !point.value; });
    ASSERT_NE(gap, series.points.end()) << series.name;
    EXPECT_LE(gap->at, from_ms(Story::at(21))) << series.name;
  }
}

TEST(Report, ADamagedLineIsLeftOutAndSaid) {
  auto story = one_killed();
  const auto report = report_of(story.run(65).damaged_line().run(75).text);
  EXPECT_EQ(report.state, State::complete);
  EXPECT_EQ(report.notes,
            std::vector<std::string>{"A part of the recording is damaged and was left out."});
}

TEST(Report, ARecordingThatBeginsDuringTheFaultSaysWhatCannotBeCompared) {
  auto story = one_killed();
  story.run(75);
  recording::Cutter cutter{{from_ms(Story::at(5)), from_ms(Story::at(75))}};
  recording::each_line(story.text, [&](std::string_view line) { cutter.feed(line); });
  const auto report = report_of(cutter.finish());
  ASSERT_EQ(report.notes.size(), 1);
  EXPECT_EQ(report.notes[0],
            "Nothing was observed from +0 s to +5 s: the recording begins after the first fault.");
  EXPECT_EQ(report.times.clients_back, std::nullopt);
  EXPECT_EQ(report.state, State::complete);
}

TEST(Report, ForecastAndOutcomeAreCompared) {
  auto story = one_killed();
  story.faults[0]["forecast"] = {{"quorum_lost", 3}, {"lease_lost", 20}, {"under_replicated", 59}};
  const auto report = report_of(story.run(75).text);
  EXPECT_EQ(report.faults[0].forecast.expected, 3);
  EXPECT_EQ(report.faults[0].forecast.actual, 0);
  EXPECT_EQ(report.faults[0].forecast.result, "better");
}

}  // namespace
}  // namespace faultline::report
