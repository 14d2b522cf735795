// Where one incident ends and the next begins, and what the report of an unplanned one says.
#include <gmock/gmock.h>

#include "common/report/answer.hpp"
#include "common/report/checks.hpp"
#include "common/report/formats.hpp"
#include "tests/unit/judge/judged.hpp"

namespace faultline::judge {
namespace {

using ::testing::HasSubstr;

class IncidentsTest : public ::testing::Test {
 protected:
  /// Takes the node away in the snapshots after `from`, up to `to`.
  void lose(std::size_t node, int from, int to) {
    script.run(from).nodes[node - 1].live = false;
    script.underreplicated = 20;
    script.run(to).nodes[node - 1].live = true;
    script.underreplicated = 0;
  }
  std::vector<report::Report> reports_until(int second) {
    Judge judge;
    read_into(judge, lines_of(script.run(second).text));
    return judge.take_closed();
  }

  Script script;
};

TEST_F(IncidentsTest, AFailureWithoutAFaultHasAReportThatARecordingGivesToo) {
  lose(2, 0, 20);
  const auto all = reports_until(60);
  ASSERT_EQ(all.size(), 1U);
  const auto answer = report::answer_of(all[0]);
  EXPECT_EQ(answer.headline, "All data stayed available while n2 was down");
  const auto screen = report::first_screen_of(all[0], answer);
  EXPECT_EQ(screen.sections[0].text, "n2 was out of service from 06:41:08 UTC until 06:41:28.");
  EXPECT_THAT(screen.sections[2].text, HasSubstr("did not see the cause"));
  EXPECT_EQ(to_json_text(make_report(script.text).value()), to_json_text(all[0]));
  EXPECT_EQ(report::entry_of(all[0]).unplanned, true);
}

TEST_F(IncidentsTest, ANodeThatFailsAgainSoonContinuesItsIncident) {
  lose(2, 0, 20);
  lose(2, 120, 130);
  lose(3, 170, 180);
  lose(3, 400, 410);
  const auto all = reports_until(450);
  ASSERT_EQ(all.size(), 3U);
  EXPECT_EQ(all[0].absences.value_or(std::vector<report::Absence>{}).size(), 2U);
  EXPECT_EQ(all[0].healed_at, from_ms(Script::at(131)));
}

TEST_F(IncidentsTest, ADeadNodeThatNoRangeMissesIsNoIncident) {
  script.nodes.emplace_back().live = false;
  script.nodes[3].more["liveness"]["state"] = "dead";
  lose(2, 100, 120);
  const auto all = reports_until(160);
  ASSERT_EQ(all.size(), 1U);
  EXPECT_EQ(all[0].started_at, from_ms(Script::at(101)));
  EXPECT_EQ(all[0].layout.value_or(report::Layout{}).other_causes, "n2 was down");
}

TEST_F(IncidentsTest, AFaultThatIsHeardLateLeavesNoUnplannedReport) {
  lose(2, 0, 10);
  script.fault("f-1", "kill", 2, 0, 20);
  lose(2, 10, 20);
  script.end_fault(0, 20);
  const auto all = reports_until(60);
  ASSERT_EQ(all.size(), 1U);
  EXPECT_EQ(all[0].id, "f-1");
}

TEST_F(IncidentsTest, AReportTakesNoFigureFromTheNextFaultThatIsHeardLate) {
  script.run(0).fault("f-1", "kill", 2, 0, 10);
  lose(2, 0, 10);
  script.end_fault(0, 10);
  script.run(16);
  set_lost(script, 7);
  lose(3, 16, 18);
  script.fault("f-2", "kill", 3, 16.5, 30);
  lose(3, 18, 30);
  set_lost(script, 0);
  script.end_fault(1, 30);
  const auto all = reports_until(70);
  ASSERT_EQ(all.size(), 2U);
  EXPECT_EQ(all[0].ranges.without_quorum_max, 0);
  EXPECT_EQ(all[1].ranges.without_quorum_max, 7);
}

TEST_F(IncidentsTest, ARefusedRunDoesNotEndTheReportOfAFailure) {
  lose(2, 0, 10);
  script.experiment(nlohmann::json::object())
      .update({{"state", "refused"},
               {"started_at_ms", Script::at(10)},
               {"ended_at_ms", Script::at(10)}});
  lose(2, 10, 30);
  const auto all = reports_until(70);
  ASSERT_EQ(all.size(), 2U);
  EXPECT_TRUE(is_unplanned(all[1]));
  EXPECT_EQ(all[1].healed_at, from_ms(Script::at(31)));
}

TEST_F(IncidentsTest, WhileNoNodeRespondsAnOutageIsOnlyPossibleAndHasAnUpperBound) {
  script.probe = false;
  script.run(0).verdict = "unreachable";
  script.more["ranges_unavailable"] = nullptr;
  for (auto& node : script.nodes) node.live = false;
  const auto meanwhile = make_report(script.run(20).text).value();
  EXPECT_THAT(report::answer_of(meanwhile).headline,
              testing::StartsWith("Data may have been unavailable for an unknown time"));
  script.run(40).verdict = "available";
  script.more.clear();
  for (auto& node : script.nodes) node.live = true;
  const auto made = reports_until(80).at(0);
  ASSERT_NE(outage_span(made), nullptr);
  EXPECT_EQ(outage_span(made)->at_least, milliseconds{0});
  EXPECT_GE(outage_span(made)->at_most, milliseconds{41'000});
  const auto answer = report::answer_of(made);
  EXPECT_EQ(answer.survived, std::nullopt);
  EXPECT_THAT(answer.headline, HasSubstr("Data may have been unavailable for up to "));
  EXPECT_THAT(made.title, HasSubstr("may have made data unavailable for up to "));
}

class RunThatEnds : public IncidentsTest {
 protected:
  /// The nodes' own counts fall to a tenth for good when the run begins. It ends at second 5.
  RunThatEnds() {
    script.probe = false;
    script.traffic = true;
    for (auto& node : script.nodes) node.rate = 100;
    script.run(0).experiment(nlohmann::json::object());
    for (auto& node : script.nodes) node.rate = 10;
  }
  void end_run() {
    script.run(5).experiments[0].update({{"state", "done"}, {"ended_at_ms", Script::at(5)}});
  }
};

TEST_F(RunThatEnds, WithoutAFaultWaitsForNoApplicationAndPassesOnlyForItsChecks) {
  script.experiments[0]["checks"] = {
      {{"name", "sum"}, {"kind", "sql"}, {"state", "passed"}, {"spans", nlohmann::json::array()}}};
  end_run();
  const auto made = reports_until(20).at(0);
  EXPECT_EQ(made.state, report::State::complete);
  EXPECT_EQ(result_text(made), "Passed: 1 of 1 check passed. No fault was injected.");
  EXPECT_EQ(report::answer_of(made).headline, "Your checks passed, but no fault was injected");
}

TEST_F(RunThatEnds, WithoutAFaultLeavesAFailureToAReportOfItsOwn) {
  end_run();
  lose(2, 5, 100);
  const auto all = reports_until(120);
  ASSERT_EQ(all.size(), 2U);
  EXPECT_LE(all[0].closed_at, from_ms(Script::at(37)));
  EXPECT_TRUE(is_unplanned(all[1]));
}

TEST_F(RunThatEnds, HasHealedAlthoughTheApplicationHasLessToDo) {
  script.fault("f-1", "kill", 2, 0, 5);
  lose(2, 0, 5);
  script.end_fault(0, 5);
  end_run();
  const auto made = reports_until(80).at(0);
  EXPECT_EQ(made.healed_at, from_ms(Script::at(6)));
  EXPECT_GE(made.to, from_ms(Script::at(65))) << "clients get a minute to return";
}

TEST_F(IncidentsTest, AJudgeThatLearnsOfThePastLaterGivesTheSameReport) {
  lose(2, 0, 10);
  const auto earlier = script.text;
  lose(2, 10, 20);
  const auto whole = reports_until(60);
  Judge judge;
  judge.expect_past();
  read_into(judge, lines_of(std::string_view{script.text}.substr(earlier.size())));
  EXPECT_TRUE(judge.take_closed().empty());
  Judge past;
  read_into(past, lines_of(earlier));
  judge.continue_from(past);
  EXPECT_EQ(to_json_text(judge.take_closed().at(0)), to_json_text(whole.at(0)));
}

}  // namespace
}  // namespace faultline::judge
