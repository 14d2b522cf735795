#include "common/report/answer.hpp"

#include <gmock/gmock.h>

namespace faultline::report {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

/// Returns the report of a run that lost the smaller of two regions.
Report lost_region() {
  Report made;
  made.state = State::complete;
  made.ranges.without_quorum_max = 0;
  auto& layout = made.layout.emplace();
  for (int id = 1; id <= 5; ++id) {
    layout.nodes.push_back({NodeId{id}, id <= 3 ? "region=eu" : "region=us", 30});
    if (id <= 3) continue;
    auto& fault = made.faults.emplace_back();
    fault.kind = FaultKind::kill;
    fault.node_id = NodeId{id};
    fault.state = FaultState::reverted;
    fault.ended_at = from_ms(30'000);
  }
  layout.losses = {{SurvivalLevel::region, "eu", false, "All tables would stop."},
                   {SurvivalLevel::region, "us", true, ""}};
  return made;
}

std::vector<std::string> loss_rows(const Answer& answer) {
  std::vector<std::string> rows;
  rows.reserve(answer.losses.size());
  for (const auto& row : answer.losses)
    rows.push_back(row.place + ": " + row.result() + ", " + row.source());
  return rows;
}

TEST(ReportAnswer, APassWarnsOfTheRegionThatWouldNotBeSurvived) {
  const auto answer = answer_of(lost_region());
  EXPECT_EQ(answer.headline, "The cluster survived the loss of region us (n4 and n5)");
  EXPECT_EQ(answer.warning, "The cluster would not survive the loss of region eu.");
  EXPECT_THAT(loss_rows(answer), ElementsAre("Region us (n4 and n5): Survived, Tested in this run",
                                             "Region eu: Would not survive, Computed, not tested"));
}

TEST(ReportAnswer, NobodyIsWarnedOfLosingTheOnlyRegion) {
  auto report = lost_region();
  report.layout.value().losses.pop_back();
  EXPECT_EQ(answer_of(report).warning, "");
  EXPECT_EQ(answer_of(report).losses.size(), 1U);
}

TEST(ReportAnswer, LostQuorumOrLostWritesAreNoSurvival) {
  auto report = lost_region();
  report.ranges.without_quorum_max = 3;
  EXPECT_THAT(answer_of(report).headline, HasSubstr("did not survive"));
  report = lost_region();
  report.writes = Writes{.acknowledged = 10, .lost = 1};
  EXPECT_THAT(answer_of(report).headline, HasSubstr("did not survive"));
}

/// Returns the report of a run that lost n4 and n5 until second 30, and then n4 from 100 to 130.
Report two_steps(const OutagePeriod& outage) {
  auto made = lost_region();
  auto second = made.faults.front();
  second.started_at = from_ms(100'000);
  second.ended_at = from_ms(130'000);
  made.faults.push_back(second);
  made.ranges.without_quorum_max = 3;
  made.downtime = Downtime{.periods = {outage}};
  return made;
}

TEST(ReportAnswer, TellsTheStepThatWasSurvivedFromTheOneThatWasNot) {
  auto answer =
      answer_of(two_steps({from_ms(0), from_ms(5'000), from_ms(31'000), from_ms(40'000)}));
  EXPECT_EQ(answer.headline,
            "The cluster survived the loss of node n4, but not the loss of region us (n4 and n5)");
  EXPECT_THAT(
      loss_rows(answer),
      testing::IsSupersetOf({"Node n4: Survived, Tested in this run",
                             "Region us (n4 and n5): Did not survive, Tested in this run"}));
  answer = answer_of(two_steps({from_ms(99'000), from_ms(105'000), from_ms(131'000)}));
  EXPECT_THAT(answer.headline, HasSubstr("but not the loss of node n4"));
}

TEST(ReportAnswer, NoStepIsSurvivedThatAnOutageAGapOrALostWriteMayConcern) {
  const OutagePeriod first{from_ms(0), from_ms(5'000), from_ms(31'000), from_ms(40'000)};
  std::vector reports{two_steps({first.began_after, first.from, first.to}),
                      two_steps({{}, from_ms(105'000), from_ms(131'000)}), two_steps(first),
                      two_steps(first)};
  reports[2].unseen.emplace_back().what = UnseenPart::quorum;
  reports[3].writes = Writes{.acknowledged = 10, .lost = 1};
  for (const auto& report : reports)
    EXPECT_THAT(answer_of(report).headline, HasSubstr("did not survive"));
}

TEST(ReportAnswer, WhatWasNotSeenIsNoSurvivalAndNoZero) {
  auto report = lost_region();
  report.ranges.without_quorum_max.reset();
  const auto answer = answer_of(report);
  EXPECT_THAT(answer.headline, HasSubstr("Cannot tell"));
  ASSERT_EQ(answer.figures.size(), 3U);
  for (const auto& figure : answer.figures) EXPECT_EQ(figure.value, "?") << figure.label;
}

TEST(ReportAnswer, AnOlderReportSaysWhatItLacks) {
  auto report = lost_region();
  report.layout.reset();
  const auto answer = answer_of(report);
  EXPECT_EQ(answer.headline, "The cluster survived the loss of nodes n4 and n5");
  EXPECT_THAT(answer.lacks, HasSubstr("earlier release"));
}

}  // namespace
}  // namespace faultline::report
