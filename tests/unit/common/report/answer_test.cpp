#include "common/report/answer.hpp"

#include <regex>
#include <sstream>

#include <gmock/gmock.h>

#include "common/base/text.hpp"
#include "common/report/checks.hpp"
#include "common/report/formats.hpp"

namespace faultline::report {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::Not;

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
  rows.reserve(answer.losses.rows.size());
  for (const auto& row : answer.losses.rows)
    rows.push_back(row[0] + ": " + row[1].substr(0, row[1].find('.')) + ", " + row[2]);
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
  EXPECT_EQ(answer_of(report).losses.rows.size(), 1U);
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
  const auto figures = first_screen_of(report, answer).figures;
  ASSERT_EQ(figures.size(), 1U) << "nothing measured the clients or their writes";
  EXPECT_EQ(figures[0].value, "?");
}

TEST(ReportAnswer, AnOlderReportHasNoPlaces) {
  auto report = lost_region();
  report.layout.reset();
  EXPECT_EQ(answer_of(report).headline, "The cluster survived the loss of nodes n4 and n5");
}

TEST(ReportAnswer, ADisturbedTestBlamesNoPlaceAndShowsEveryNodeThatFailed) {
  for (const std::int64_t lost : {0, 3}) {
    auto report = lost_region();
    report.ranges.without_quorum_max = lost;
    report.layout.value().other_causes = "n1 was down";
    report.layout.value().nodes[0].failed = true;
    const auto answer = answer_of(report);
    EXPECT_EQ(answer.headline,
              "Cannot tell whether the cluster survives the loss of region us (n4 and n5), because "
              "the test was disturbed");
    EXPECT_EQ(loss_rows(answer).front(), "Region us (n4 and n5): Cannot tell, Tested in this run");
    const auto screen = first_screen_of(report, answer);
    EXPECT_EQ(screen.sections[0].text,
              "Killing n4 and n5, on purpose, for 30 s. Apart from the test, n1 was down.");
    EXPECT_THAT(screen.sections[2].text, HasSubstr("repeat it"));
    EXPECT_THAT(to_html(report), HasSubstr("class=\"card down\"><b>n1</b>"));
  }
}

std::int64_t word_count(const std::string& text) {
  std::istringstream stream{text};
  return std::distance(std::istream_iterator<std::string>{stream}, {});
}

/// Returns a run in which everything went wrong, and whose names are long.
Report wordy_run(int nodes) {
  const std::string name = "a name that somebody has made of very many words indeed, on and on";
  auto made = two_steps({from_ms(0), from_ms(5'000), from_ms(31'000), from_ms(40'000)});
  made.experiment = Run{"e-1", name, 1, "done", ""};
  made.cluster = {{}, "v25.4.1", true, nodes};
  made.writes = Writes{.acknowledged = 10, .read_back = true};
  made.ranges.tables = {"bank.public.accounts", "bank.public.cards"};
  made.downtime.value().unavailable = DurationSpan{.text = "1 min 26 s to 1 min 40 s"};
  made.alerts = AlertFindings{AlertOutcome::missed, "No alert fired.", name};
  made.expectations = {{"writes_lost", 0, 0, false, name}};
  for (int id = 6; id <= nodes; ++id) {
    made.layout.value().nodes.push_back({NodeId{id}, "region=r" + std::to_string(id % 12), 30});
    made.faults.push_back(made.faults.back());
    made.faults.back().node_id = NodeId{id};
    made.faults.back().kind = id % 2 == 0 ? FaultKind::pause : FaultKind::kill;
  }
  add_checks(made,
             {{"workload", CheckKind::workload, YesNo::no}, {name, CheckKind::sql, YesNo::no}});
  return made;
}

TEST(ReportAnswer, TheFirstScreenHasItsThreeAnswersInAtMost150Words) {
  const Replay replay{"script", "style", "lines"};
  for (const int nodes : {5, 9, 12, 17, 200}) {
    for (const char* other : {"", "n1 was down and n2 was paused"}) {
      auto report = wordy_run(nodes);
      report.layout.value().other_causes = other;
      for (const auto& section : first_screen_of(report, answer_of(report)).sections)
        EXPECT_NE(section.text, "") << section.title << nodes;
      const auto markdown = to_markdown(report);
      const auto top = markdown.substr(0, markdown.find("## Details"));
      EXPECT_LE(word_count(top), FirstScreen::kWordsMax) << top;
      EXPECT_THAT(top, HasSubstr(other));
      EXPECT_THAT(top, HasSubstr("the workload ended early"));
      auto html = to_html(report, &replay);
      html = html.substr(0, html.find("</header>")).substr(html.find("<header>"));
      EXPECT_LE(word_count(std::regex_replace(html, std::regex{"<[^>]*>"}, " ")),
                FirstScreen::kWordsMax)
          << html;
    }
  }
}

TEST(ReportAnswer, AnAbortedRunIsNotSimplyToBeRepeated) {
  Report report;
  report.state = State::complete;
  auto& run = report.experiment.emplace();
  run.state = "aborted";
  run.reason = "something else started n2 again";
  EXPECT_EQ(first_screen_of(report, answer_of(report)).sections.back().text,
            "Remove what stopped the test: something else started n2 again.");
}

TEST(ReportAnswer, NothingSpeaksOfWhatWasNotUsed) {
  for (const auto format : {Format::md, Format::junit}) {
    const auto text = lower(write(lost_region(), format));
    for (const char* word : {"test write", "alert", "workload", "release"})
      EXPECT_THAT(text, Not(HasSubstr(word)));
  }
}

TEST(ReportAnswer, ALateSightOfQuorumAndAnUngradedForecastAreExplained) {
  auto report = two_steps({from_ms(0), from_ms(5'000), from_ms(27'000), from_ms(37'000)});
  report.faults[0].forecast = {5, 5};
  report.story = {{from_ms(0), LineCode::fault_began, {}, "Kill", {}, {FaultId{""}}},
                  {from_ms(31'000), LineCode::quorum_back, {}, "Quorum"}};
  EXPECT_THAT(to_markdown(report), HasSubstr("+31 s | Quorum (this is seen late: the outage may "
                                             "have ended at +27 s)"));
  EXPECT_THAT(to_markdown(report), HasSubstr(". 5 ranges without quorum expected, 5 seen."));
}

TEST(ReportAnswer, TestCasesWithOneNameAreNumbered) {
  auto report = lost_region();
  add_checks(report, {{"a"}, {"a"}, {"a (2)"}, {"every fault is reverted"}});
  for (const std::string name : {"a", "a (2)", "a (2) (2)", "every fault is reverted (2)"})
    EXPECT_THAT(to_junit(report), HasSubstr(" name=\"" + name + "\""));
}

}  // namespace
}  // namespace faultline::report
