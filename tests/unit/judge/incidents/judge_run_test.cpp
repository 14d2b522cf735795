// When a run has passed, has failed, or cannot be judged.
#include <gmock/gmock.h>

#include "tests/unit/judge/judged.hpp"

namespace faultline::judge {
namespace {

using std::chrono::seconds;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::Not;

/// A run that pauses n2 from 0 s to 20 s. Nothing suffers unless a test says so.
class RunOfOnePause : public ::testing::Test {
 protected:
  RunOfOnePause() {
    script.run(0).experiment({{"ranges_without_quorum", 0},
                              {"writes_lost", 0},
                              {"clients_back_within_s", 10},
                              {"healed_within_s", 30}});
    script.fault("f-1", "pause", 2, 0, 20)["experiment"] = {{"id", "e-3"}, {"run", 1}, {"step", 1}};
    script.nodes[1].more["process"]["state"] = "unresponsive";
  }
  void end(double at = 20) {
    script.nodes[1].more.erase("process");
    script.end_fault(0, at);
    script.experiments[0]["state"] = "done";
    script.experiments[0]["ended_at_ms"] = Script::at(at);
  }
  report::Report until(int second) { return make_report(script.run(second).text).value(); }
  static std::vector<YesNo> states(const report::Report& report) {
    std::vector<YesNo> all;
    all.reserve(report.expectations.size());
    for (const auto& one : report.expectations) all.push_back(one.state.value_or(kOpen));
    return all;
  }

  static constexpr auto kOpen = YesNo::open;
  static constexpr auto kMet = YesNo::yes;
  static constexpr auto kUnsure = YesNo::cannot_tell;
  Script script;
};

TEST_F(RunOfOnePause, PassesWhenAllWasSeenAndNotBefore) {
  EXPECT_THAT(states(until(20)), ElementsAre(kOpen, kOpen, kOpen, kOpen));
  end();
  EXPECT_EQ(until(30).reason, "verifying the test writes");
  EXPECT_EQ(until(30).result, YesNo::open);
  const auto report = until(31);
  EXPECT_EQ(report.result, YesNo::yes);
  EXPECT_THAT(report.summary, HasSubstr("None of 1,800 acknowledged test writes was lost"));
}

TEST_F(RunOfOnePause, HasNoResultUntilItsChecksHaveReported) {
  script.experiments[0]["checks"] = {
      {{"name", "money"}, {"kind", "sql"}, {"state", "open"}, {"spans", nlohmann::json::array()}}};
  const auto stage = [&](int second) {
    return until(second).experiment.value_or(report::Run{}).stage;
  };
  EXPECT_EQ(stage(20), report::Stage::running);
  end();
  EXPECT_EQ(stage(25), report::Stage::healing);
  EXPECT_EQ(stage(200), report::Stage::checking);
  const Script waiting = script;
  for (const auto& [said, result] : {std::pair{"passed", YesNo::yes},
                                     {"failed", YesNo::no},
                                     {"cannot_tell", kUnsure},
                                     {"", kUnsure}}) {
    script = waiting;
    script.experiments[0]["checks"][0]["state"] = said;
    if (*said == '\0') script.experiments.clear();  // chaosd has gone.
    EXPECT_EQ(stage(202), report::Stage::judged) << said;
    EXPECT_EQ(until(202).result, result) << said;
    EXPECT_EQ(judged(script.text).back().judgement.incident.value_or(IncidentView{}).result,
              result);
  }
}

TEST_F(RunOfOnePause, TheLiveNumbersAreThoseOfTheReport) {
  script.nodes[0].errors = 9;
  set_lost(script, 3);
  script.run(7).nodes[0].errors = 0;
  set_lost(script, 0);
  script.run(20);
  end();
  const auto report = until(40);
  const auto live = judged(script.text).back().judgement.incident.value_or(IncidentView{});
  EXPECT_EQ(live.clients_affected, seconds{7});
  EXPECT_EQ(live.clients_affected, report.clients.affected);
  EXPECT_EQ(live.without_quorum, seconds{7});
  EXPECT_EQ(live.without_quorum, report.ranges.without_quorum);
  EXPECT_EQ(live.expectations, report.expectations);
  EXPECT_EQ(live.result, YesNo::no);
}

TEST_F(RunOfOnePause, AnExporterThatWasKilledSaysWhichSecondsAreMissing) {
  script.run(1).skip(22).boot = "b2";
  end();
  const auto report = until(40);
  EXPECT_EQ(report.result, YesNo::cannot_tell);
  EXPECT_THAT(states(report), ElementsAre(kUnsure, kUnsure, kUnsure, kUnsure));
  EXPECT_EQ(report.unseen.at(0).sentence,
            "nothing was observed from +1 s to +22 s: the exporter was restarted");
  EXPECT_EQ(report.times.clients_back, std::nullopt);
}

TEST_F(RunOfOnePause, AnExporterThatStoodStillDoesNotPass) {
  script.run(3).skip(10).run(20);
  end();
  EXPECT_EQ(until(40).result, YesNo::cannot_tell);
}

TEST_F(RunOfOnePause, ThreeSecondsWithoutFiguresOfTheProbeAreMissing) {
  script.run(3).skip(6).run(20);
  end();
  const auto report = until(40);
  EXPECT_EQ(report.result, YesNo::cannot_tell);
  EXPECT_THAT(report.unseen.at(0).sentence, HasSubstr("from +3 s to +6 s"));
}

TEST_F(RunOfOnePause, WritesThatAStandingExporterDidNotSendHaveNotFailed) {
  script.run(3).more["clients"] = {{"period_ms", 4'000}, {"rate", 7}};
  for (auto& node : script.nodes) node.rate = 2;
  script.run(4).more.clear();
  for (auto& node : script.nodes) node.rate = 10;
  EXPECT_EQ(until(10).clients.failed_share_max, 0);
}

TEST_F(RunOfOnePause, WhatWasSeenBrokenFailsAlthoughTimeIsMissing) {
  set_lost(script, 3);
  script.run(3).skip(15);
  set_lost(script, 0);
  script.run(20);
  end();
  const auto report = until(40);
  EXPECT_EQ(report.result, YesNo::no);
  EXPECT_EQ(report.title, "Pausing n2 left 3 ranges without quorum for 2 to 21 s");
}

TEST_F(RunOfOnePause, ALossThatIsFoundAfterTheWindowCounts) {
  script.run(20).reads_back = false;
  end();
  EXPECT_EQ(until(45).state, report::State::running);
  script.reads_back = true;
  script.lost = 1;
  EXPECT_EQ(until(46).result, YesNo::no);
}

TEST_F(RunOfOnePause, WritesThatAreNeverReadBackAreNotCalledSafe) {
  script.run(20).reads_back = false;
  end();
  const auto report = until(70);
  EXPECT_THAT(states(report), ElementsAre(kMet, kUnsure, kMet, kMet));
  EXPECT_THAT(report.summary, Not(HasSubstr("None of")));
}

TEST_F(RunOfOnePause, AProbeThatHasForgottenItsWritesProvesNothing) {
  script.run(20).knows_writes_from = 15;
  end();
  EXPECT_THAT(states(until(40)), ElementsAre(kMet, kUnsure, kMet, kMet));
}

TEST_F(RunOfOnePause, ARestartBeforeTheReadBackProvesNothingWhateverTheClockSays) {
  script.run(20).reads_back = false;
  end();
  script.run(35).boot = "b2";
  script.reads_back = true;
  script.clock_ms = -3'600'000;
  script.knows_writes_from = 36 - 3'600;
  EXPECT_THAT(states(until(50)), ElementsAre(kMet, kUnsure, kMet, kMet));
}

TEST_F(RunOfOnePause, AnExporterThatStartsDuringItDoesNotPassIfChaosdsClockIsAhead) {
  script.text.clear();
  script.clock_ms = -60'000;
  script.knows_writes_from = 5 - 60;
  script.skip(5).run(20);
  end();
  const auto report = until(40);
  EXPECT_EQ(report.result, YesNo::cannot_tell);
  EXPECT_EQ(states(report).at(1), kUnsure);
}

TEST_F(RunOfOnePause, AnotherClusterIdIsALossAlsoIfTheProbeHasForgottenItsWrites) {
  script.run(3).skip(10).boot = "b2";
  script.more["cluster"]["cluster_id"] = "another";
  script.run(20);
  end();
  const auto report = until(40);
  EXPECT_EQ(report.result, YesNo::no);
  EXPECT_GE(report.writes.value_or(report::Writes{}).lost, 90);
}

TEST_F(RunOfOnePause, NothingIsMetInAClusterWithAnotherId) {
  script.run(10).more["cluster"]["cluster_id"] = "another";
  script.run(20);
  end();
  const auto report = until(40);
  EXPECT_THAT(states(report), ElementsAre(kUnsure, kUnsure, kUnsure, kUnsure));
  EXPECT_THAT(report.unseen.at(0).sentence, HasSubstr("a cluster with another id"));
  EXPECT_EQ(report::entry_of(report).result, YesNo::cannot_tell);
  EXPECT_TRUE(
      report::entry_of(report).headline.starts_with("Cannot tell whether the cluster survives"));
}

TEST_F(RunOfOnePause, ANodeThatAnswersAndStaysNotLiveMayHaveBeenCutOff) {
  script.run(10).nodes[0].more = {{"up", nullptr}, {"liveness", {{"state", "suspect"}}}};
  script.verdict = "settling";
  script.run(16).nodes[0].more = nlohmann::json::object();
  script.verdict = "available";
  script.run(20);
  end();
  const auto report = until(40);
  EXPECT_THAT(states(report), ElementsAre(kUnsure, kMet, kMet, kMet));
  EXPECT_THAT(report.unseen.at(0).sentence,
              HasSubstr("from +2 s to +16 s: a node without a fault"));
}

TEST_F(RunOfOnePause, SurvivorsThatAreNotLiveTogetherWereNotCutOff) {
  script.run(5).verdict = "settling";
  for (auto& node : script.nodes)
    node.more = {{"up", nullptr}, {"liveness", {{"state", "suspect"}}}};
  script.nodes[1].more = {{"up", false}};
  script.run(13).nodes[2].more = nlohmann::json::object();
  script.run(15).verdict = "available";
  for (auto& node : script.nodes) node.more = nlohmann::json::object();
  script.run(20);
  end();
  EXPECT_EQ(until(40).result, YesNo::yes);
}

TEST_F(RunOfOnePause, WritesThatHangNeitherFailItNorLetItPass) {
  set_lost(script, 1);
  script.computed["ranges_unavailable"] = 0;
  script.more["verdict"]["probe"] = {{"valid", true}, {"ranges_unavailable", 1}};
  script.run(2).more = nlohmann::json::object();
  set_lost(script, 0);
  script.run(20);
  end();
  const auto report = until(40);
  EXPECT_THAT(states(report), ElementsAre(kUnsure, kMet, kMet, kMet));
  EXPECT_THAT(report.expectations[0].sentence, HasSubstr("there may have been an outage"));
}

TEST_F(RunOfOnePause, AClockThatIsSetBackNeitherHangsItNorLosesItsReport) {
  script.run(10).clock_ms = -3'600'000;
  script.run(20);
  end(20 - 3'600);
  const auto report = until(40);
  EXPECT_EQ(report.state, report::State::complete);
  EXPECT_EQ(report.faults.at(0).ended_at, from_ms(Script::at(21)));
  EXPECT_THAT(report.unseen.at(0).sentence, HasSubstr("the clock was set back"));
}

TEST_F(RunOfOnePause, ADegradedFaultIsNamed) {
  script.faults[0]["degraded"] = "swap is not limited here";
  EXPECT_THAT(until(5).notes,
              ElementsAre("The pause of n2 was degraded: swap is not limited here."));
}

TEST_F(RunOfOnePause, ALowerBoundDoesNotMeetALimit) {
  script.experiments[0]["expect"] = {{"ranges_without_quorum", 5}};
  set_lost(script, 3);
  script.computed = {{"valid", false}};
  script.more["verdict"]["native"] = {{"valid", true}, {"ranges_unavailable", 3}};
  script.run(5).more = nlohmann::json::object();
  set_lost(script, 4);
  script.run(10);
  set_lost(script, 0);
  script.run(20);
  end();
  EXPECT_THAT(states(until(40)), ElementsAre(kUnsure));
}

TEST_F(RunOfOnePause, ACountThatReliesOnThePausedNodeDoesNotMeetALimit) {
  script.experiments[0]["expect"] = {{"ranges_without_quorum", 5}};
  set_lost(script, 3);
  script.nodes[1].more["up"] = nullptr;
  script.more["verdict"]["at_least"] = true;
  script.run(10).more = nlohmann::json::object();
  script.nodes[1].more.erase("up");
  set_lost(script, 0);
  script.run(20);
  end();
  EXPECT_THAT(states(until(40)), ElementsAre(kUnsure));
}

TEST_F(RunOfOnePause, ARunThatOverlapsItHasItsOwnReportAndExpectations) {
  script.experiments[0]["expect"] = {{"ranges_without_quorum", 5}};
  script.run(3).experiment({{"ranges_without_quorum", 0}})["id"] = "e-4";
  set_lost(script, 3);
  script.run(10);
  set_lost(script, 0);
  script.run(20);
  end();
  script.experiments[1].merge_patch({{"state", "done"}, {"ended_at_ms", Script::at(20)}});
  EXPECT_EQ(make_report(script.run(21).text, "e-4.1").value().state, report::State::running);
  EXPECT_EQ(make_report(script.run(40).text, "e-3.1").value().result, YesNo::yes);
  EXPECT_EQ(make_report(script.text, "e-4.1").value().result, YesNo::no);
}

/// Without the probe: the nodes count `before` statements a second each, and `after` from the start
/// of a pause of 5 s on.
report::Report with_traffic(double before, double after) {
  Script script;
  script.probe = false;
  script.traffic = true;
  for (auto& node : script.nodes) node.rate = before;
  script.run(0).experiment({{"ranges_without_quorum", 0}, {"clients_back_within_s", 10}});
  script.fault("f-1", "pause", 2, 0, 5);
  script.nodes[1].more["process"]["state"] = "unresponsive";
  for (auto& node : script.nodes) node.rate = after;
  script.run(5).end_fault(0, 5);
  script.nodes[1].more.erase("process");
  script.experiments[0].merge_patch({{"state", "done"}, {"ended_at_ms", Script::at(5)}});
  return make_report(script.run(30).text).value();
}

TEST(Run, TheExportersOwnStatementsAreNotTakenForClients) {
  // An idle cluster, and one with few clients, whose exporter comes to rest.
  for (const auto& [before, after] : {std::pair{5.0, 0.2}, {5.0, 5.0}, {12.0, 7.0}}) {
    const auto report = with_traffic(before, after);
    EXPECT_EQ(report.state, report::State::complete) << before << " " << report.reason;
    EXPECT_EQ(report.expectations.at(0).state, YesNo::yes) << before;
    EXPECT_EQ(report.expectations.at(1).state, YesNo::cannot_tell) << before;
  }
  EXPECT_THAT(with_traffic(5, 0.2).unseen, ElementsAre());
  EXPECT_EQ(with_traffic(12, 12).result, YesNo::yes);
  EXPECT_EQ(with_traffic(12, 3).result, YesNo::no);
}

TEST(Run, WritesThatTheProbeCaughtUpOnAreNotItsRateBefore) {
  Script script;
  script.more = {{"ledger", {{"rate", 10}}}};
  script.skip(-1).run(-1);  // So there is only one period.
  for (auto& node : script.nodes) node.rate = 15;
  script.run(0).fault("f-1", "pause", 2, 0, 5);
  for (auto& node : script.nodes) node.rate = 10;
  script.run(5).end_fault(0, 5);
  const auto report = make_report(script.run(25).text).value();
  EXPECT_EQ(report.state, report::State::complete) << report.reason;
  EXPECT_EQ(report.clients.rate_before, 30);
  EXPECT_EQ(report.clients.failed_share_max, 0);
}

TEST(Run, ALossBeforeItDoesNotCountAndWithoutExpectationsNothingIsChecked) {
  Script script;
  script.run(-10).lost = 5;
  script.verdict = "degraded";
  script.run(0).fault("f-1", "pause", 2, 0, 5);
  script.run(5).end_fault(0, 5);
  const auto report = make_report(script.run(25).text).value();
  EXPECT_EQ(report.writes.value_or(report::Writes{.lost = 1}).lost, 0);
  EXPECT_EQ(report.result, YesNo::nothing_checked);
  EXPECT_THAT(report.summary, HasSubstr("None of 720 ")) << "only those since the loss";
}

TEST(Run, ALostWriteFailsItAlsoIfNothingWasExpected) {
  Script script;
  script.run(0).fault("f-1", "pause", 2, 0, 5);
  script.run(3).lost = 1;
  EXPECT_EQ(make_report(script.run(4).text)->result, YesNo::no);
}

TEST(Run, APeakIsNotSaidToHaveLastedAndEachForecastIsOfTheRangesThatItAdds) {
  Script script;
  script.run(0);
  int node = 0;
  for (const auto& [added, lost, until] : {std::tuple{14, 14, 66}, {54, 68, 111}, {7, 75, 171}}) {
    const auto from = node == 0 ? 0 : (node == 1 ? 66 : 111);
    ++node;
    script.fault("f-" + std::to_string(node), "kill", node, from,
                 171)["forecast"] = {{"quorum_lost", added}};
    set_lost(script, lost);
    script.run(until);
  }
  for (std::size_t i = 0; i < 3; ++i) script.end_fault(i, 171);
  set_lost(script, 0);
  const auto report = make_report(script.run(185).text).value();
  EXPECT_EQ(report.title,
            "Losing three nodes left some ranges without quorum for 2 min 50 s to 2 min 58 s (75 "
            "at the worst)");
  for (const auto& fault : report.faults)
    EXPECT_EQ(fault.forecast.result, "as forecast") << fault.id;
}

}  // namespace
}  // namespace faultline::judge
