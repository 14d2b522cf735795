// What a report puts its effect down to, and how it dates the recovery.
#include <string>

#include <gmock/gmock.h>

#include "common/report/answer.hpp"
#include "common/report/formats.hpp"
#include "common/report/tables.hpp"
#include "tests/unit/judge/judged.hpp"

namespace faultline::judge {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;
using ::testing::StartsWith;

/// A run kills n2 of five for 30 s. Its liveness record expires at 3 s, and writes fail until 4 s.
class LoseOneNode : public ::testing::Test {
 protected:
  LoseOneNode() {
    script.nodes.resize(5);
    catch_up("caught_up");
  }
  void catch_up(const char* state) { script.more["healing"]["catch_up"]["state"] = state; }
  void writes_fail(double errors, int until) {
    script.nodes[2].errors = script.nodes[3].errors = errors;
    script.run(until);
    script.nodes[2].errors = script.nodes[3].errors = 0;
  }
  void kill() {
    script.run(0).experiment({{"clients_back_within_s", 20}, {"healed_within_s", 120}});
    script.fault("f-1", "kill", 2, 0, 30)
        .update({{"experiment", {{"id", "e-3"}, {"run", 1}, {"step", 1}}},
                 {"forecast", {{"quorum_lost", 0}}}});
    set_down(script, 2, true);
    script.underreplicated = 40;
    script.nodes[1].more["liveness"]["state"] = "live";
    writes_fail(10, 2);
    script.nodes[1].more.erase("liveness");
    writes_fail(10, 4);
  }
  /// n1 is away from 11 s to 20 s, and 4 ranges have no quorum.
  void lose_n1(const nlohmann::json& how) {
    set_down(script.run(10), 1, true);
    script.nodes[0].more = how;
    set_lost(script, 4);
    script.run(20).nodes[0] = {};
    set_lost(script, 0);
  }
  /// n2 is up at 31 s, behind until 40 s and suspect until 60 s.
  report::Report recover(const char* in_the_end = "caught_up") {
    script.run(30).end_fault(0, 30);
    script.experiments[0].update({{"state", "done"}, {"ended_at_ms", Script::at(30)}});
    set_down(script, 2, false);
    script.nodes[1].more["liveness"] = {{"state", "suspect"}, {"next_state", "live"}};
    script.underreplicated = 0;
    catch_up("checking");
    script.run(39);
    catch_up(in_the_end);
    script.run(59).nodes[1] = {};
    return make_report(script.run(75).text).value();
  }

  Script script;
  const nlohmann::json paused{{"container", {{"state", "paused"}}}};
  const nlohmann::json answers{{"process", {{"state", "reachable"}}}};
};

TEST_F(LoseOneNode, EveryFormatHasTheSameLineOfPhases) {
  kill();
  const auto made = recover();
  const std::string line =
      "Noticed: +3 s; Clients back: +4 s; Node back: +31 s; Caught up: +40 s; "
      "Trusted again: +60 s";
  EXPECT_THAT(report::to_markdown(made), HasSubstr(line));
  EXPECT_THAT(report::to_junit(made), HasSubstr(line));
  EXPECT_THAT(report::to_html(made), HasSubstr("Caught up <b>+40&nbsp;s</b>"));
  EXPECT_EQ(report::read_report(report::to_json_text(made))->phases, made.phases);
  EXPECT_EQ(judged(script.text).back().judgement.incident.value().phases, made.phases);
}

TEST_F(LoseOneNode, TheStoryAgreesWithThePhasesAndTheExpectationHasItsOwnThreshold) {
  kill();
  script.run(6);
  writes_fail(1, 7);
  const auto text = report::to_markdown(recover());
  for (const char* part :
       {"for 5 s", "Clients back: +7 s", "+7 s | Test writes succeed again",
        "80 % of their rate 4 s after a fault", "healed 30 s after the last fault ended"}) {
    EXPECT_THAT(text, HasSubstr(part));
  }
  EXPECT_THAT(text, Not(HasSubstr("until fully replicated")));
}

TEST_F(LoseOneNode, ClientsAreBackOnlyAfterTheirLastBadSecond) {
  kill();
  script.run(19);
  writes_fail(1, 20);
  EXPECT_EQ(recover().phases.value().at(1).text, "+20 s (last of 2 times)");
}

TEST_F(LoseOneNode, GoodNewsThatIsToldAfterALaterLineKeepsItsTime) {
  kill();
  script.run(6).fault("f-2", "net.latency", 3, 6, 20);
  EXPECT_EQ(make_report(script.run(10).text)->story.back().sentence,
            "Test writes succeed again (since +4 s)");
}

TEST_F(LoseOneNode, ClientsAreNotBackWhileRangesHaveNoQuorum) {
  kill();
  lose_n1(paused);
  EXPECT_EQ(recover().phases.value().at(1).text, "+21 s");
}

TEST_F(LoseOneNode, WhatWasNotMeasuredIsNotSeen) {
  script.probe = false;
  kill();
  EXPECT_THAT(
      report::phases_line(recover("unknown").phases),
      HasSubstr("+31 s; Trusted again: +60 s; Clients back: not seen; Caught up: not seen"));
}

TEST_F(LoseOneNode, APhaseThatLiesInAGapHasNoTime) {
  kill();
  script.run(20).skip(35);
  EXPECT_THAT(
      report::phases_line(recover().phases),
      HasSubstr("+40 s; Trusted again: +60 s; Clients back: not seen; Node back: not seen"));
}

TEST_F(LoseOneNode, ANodeThatStaysAwayIsNotBack) {
  kill();
  EXPECT_EQ(make_report(script.run(30).text)->phases.value().at(2).text, "not yet");
  script.end_fault(0, 30);
  script.experiments[0].update({{"state", "done"}, {"ended_at_ms", Script::at(30)}});
  script.run(40).fault("f-2", "kill", 3, 40, 50);
  EXPECT_EQ(make_report(script.run(45).text, "f-1")->phases.value().at(2).text, "not by +40 s");
}

TEST_F(LoseOneNode, ThePeaksAndEventsOfEarlierTroubleAreLeftOut) {
  script.underreplicated = 59;
  script.nodes[0].p99_ms = 1'590;
  script.run(-12).event("an earlier event").underreplicated = 0;
  script.nodes[0] = {};
  kill();
  const auto html = report::to_html(recover());
  EXPECT_THAT(html, HasSubstr("up to 40 ranges"));
  EXPECT_THAT(html, HasSubstr("up to 3.0 ms"));
  EXPECT_THAT(html, Not(HasSubstr("an earlier event")));
}

TEST_F(LoseOneNode, ANodeThatIsFrozenByHandIsASecondCause) {
  kill();
  lose_n1(paused);
  const auto made = recover();
  EXPECT_EQ(made.title,
            "Killing n2 while n1 was paused left 4 ranges without quorum for 9 to 27 s");
  EXPECT_THAT(
      report::to_markdown(made),
      HasSubstr("+11 s | Another cause, which no fault of this run explains: n1 was paused"));
  EXPECT_EQ(made.faults.at(0).forecast.result, "unknown");
  EXPECT_EQ(made.result, YesNo::cannot_tell);
  EXPECT_THAT(made.expectations.at(0).sentence, HasSubstr("was disturbed: n1 was paused"));
  EXPECT_EQ(report::answer_of(made).failed, std::set{NodeId{1}});
}

TEST_F(LoseOneNode, SoIsOneThatJustStopsAnswering) {
  kill();
  lose_n1({{"process", {{"state", "unresponsive"}}}});
  EXPECT_THAT(recover().title, StartsWith("Killing n2 while n1 was silent left"));
}

TEST_F(LoseOneNode, SoIsOneThatAnswersAndIsNotLiveForLong) {
  kill();
  lose_n1(answers);
  EXPECT_THAT(recover().title, StartsWith("Killing n2 while n1 was suspect left"));
}

TEST_F(LoseOneNode, SoIsALinkThatStaysBroken) {
  kill();
  script.more["connectivity"] = {{"sentence", "n1 cannot connect to n3"}};
  script.run(20).more.erase("connectivity");
  EXPECT_THAT(recover().title, StartsWith("Killing n2 while a link between nodes was broken"));
}

TEST_F(LoseOneNode, SoIsAFaultThatIsNotOfTheRun) {
  kill();
  script.run(10).fault("f-2", "pause", 1, 10, 20);
  lose_n1(paused);
  script.end_fault(1, 20);
  const auto made = recover();
  EXPECT_THAT(made.title, StartsWith("Killing n2 and pausing n1 left"));
  EXPECT_THAT(made.summary, HasSubstr("disturbed: somebody injected the pause of n1."));
  EXPECT_THAT(report::to_markdown(made), HasSubstr("Pause n1 (not part of the run)"));
  EXPECT_EQ(made.result, YesNo::cannot_tell);
  EXPECT_THAT(report::entry_of(made).headline,
              HasSubstr("the loss of node n2, because the test was disturbed"));
}

TEST_F(LoseOneNode, NodesThatAllLoseTheirLivenessAreNoCause) {
  kill();
  for (const std::size_t i : {0U, 2U, 3U, 4U}) script.nodes[i] = {.live = false, .more = answers};
  script.run(20);
  for (const std::size_t i : {0U, 2U, 3U, 4U}) script.nodes[i] = {};
  EXPECT_THAT(recover().title, StartsWith("Killing n2 stopped"));
}

TEST_F(LoseOneNode, ANodeThatWasLostLongAgoIsNoCauseAndIsNotWaitedFor) {
  set_down(script, 5, true);
  kill();
  const auto made = recover();
  EXPECT_THAT(made.title, Not(HasSubstr("n5")));
  EXPECT_EQ(made.phases.value().at(4).text, "+60 s");
}

}  // namespace
}  // namespace faultline::judge
