// Expectations on the latency and the failures of the probe's writes, and when a cluster has
// healed.
#include <gmock/gmock.h>

#include "common/report/tables.hpp"
#include "tests/unit/judge/judged.hpp"

namespace faultline::judge {
namespace {

using ::testing::HasSubstr;

/// A run that pauses n2 from 0 s to 20 s. Its report has 30 seconds of 30 writes after that start.
class RunWithWrites : public ::testing::Test {
 protected:
  void begin(const nlohmann::json& expect) {
    script.run(0).experiment(expect);
    script.fault("f-1", "pause", 2, 0, 20)["experiment"] = {{"id", "e-3"}, {"run", 1}, {"step", 1}};
    script.nodes[1].more["connectivity"]["peers_lost"] = 2;  // The pause shows.
  }
  Expectation now() { return make_report(script.text).value().expectations.at(0); }
  Expectation in_the_end(int run_ends = 20) {
    script.run(20).end_fault(0, 20);
    return after_waiting(run_ends);
  }
  Expectation after_waiting(int run_ends) {
    script.run(run_ends).experiments[0]["state"] = "done";
    script.experiments[0]["ended_at_ms"] = Script::at(run_ends);
    script.run(run_ends + 20);
    return now();
  }
  /// Of the ten writes through n1 in the next second.
  void fail_writes(int second, double writes) {
    script.run(second - 1).nodes[0].errors = writes;
    script.run(second).nodes[0].errors = 0;
  }

  Script script;
};

TEST_F(RunWithWrites, P99IsMetOnlyWhenTheRunIsOver) {
  begin({{"p99_ms", 50}});
  script.nodes[0].p99_ms = 50;
  script.run(5);
  EXPECT_EQ(now().state, YesNo::open);
  const auto end = in_the_end();
  EXPECT_EQ(end.met, true);
  EXPECT_EQ(end.sentence, "p99 of 50 ms in the worst second; expected at most 50 ms");
  EXPECT_EQ(report::promise_text(end), "The p99 latency of test writes stays within 50 ms");
}

TEST_F(RunWithWrites, OneSlowSecondBreaksP99AtOnce) {
  begin({{"p99_ms", 50}});
  script.run(4).nodes[0].p99_ms = 50.4;
  script.run(5);
  EXPECT_EQ(now().state, YesNo::no);
  EXPECT_EQ(now().actual, 50.4);
}

TEST_F(RunWithWrites, ASecondWithoutAnySuccessIsNoGoodLatency) {
  begin({{"p99_ms", 50}});
  script.run(4).more = {{"clients", {{"p99_ms", nullptr}}}};
  script.run(6).more = nlohmann::json::object();
  const auto end = in_the_end();
  EXPECT_EQ(end.state, YesNo::cannot_tell);
  EXPECT_THAT(end.sentence, HasSubstr("no write succeeded for 2"));
}

TEST_F(RunWithWrites, TheShareOfFailedWritesIsThatOfTheWholeRun) {
  begin({{"writes_failed_percent", 0.5}});
  fail_writes(1, 4);
  EXPECT_EQ(now().state, YesNo::open) << "13 % so far";
  const auto end = in_the_end();
  EXPECT_EQ(end.met, true);
  EXPECT_THAT(end.sentence,
              HasSubstr("4 of 900 test writes failed (0.444 %); expected at most 0.5 %"));
  EXPECT_EQ(end.expected, 1);
  EXPECT_EQ(report::promise_text(end), "At most 0.5 % of test writes fail");
}

TEST_F(RunWithWrites, TooManyFailedWritesFailTheRun) {
  begin({{"writes_failed_percent", 0.5}});
  fail_writes(3, 5);
  EXPECT_EQ(in_the_end().met, false);
}

TEST_F(RunWithWrites, OneFailedWriteOfThousandsBreaksALimitOfZeroAtOnce) {
  for (auto& node : script.nodes) node.rate = 1'000;
  begin({{"writes_failed_percent", 0}});
  fail_writes(3, 1);
  EXPECT_EQ(now().state, YesNo::no);
}

TEST_F(RunWithWrites, WritesThroughANodeThatIsNotReadyDoNotCount) {
  begin({{"writes_failed_percent", 0}});
  set_down(script, 2, true);
  script.nodes[1].more = {{"serving", false}, {"container", {{"state", "paused"}}}};
  script.run(20).nodes[1] = {};
  EXPECT_EQ(in_the_end().met, true);
}

TEST_F(RunWithWrites, NeitherIsMetWithAGapOrWithoutTheProbe) {
  for (const char* name : {"p99_ms", "writes_failed_percent"}) {
    script = {};
    begin({{name, 50}});
    script.run(3).skip(12);
    EXPECT_EQ(in_the_end().state, YesNo::cannot_tell) << name;
    script = {};
    script.probe = false;
    script.traffic = true;
    begin({{name, 50}});
    EXPECT_THAT(in_the_end().sentence, HasSubstr("cannot be checked: test writes")) << name;
  }
}

TEST_F(RunWithWrites, ARunThatWaitsAfterItsLastFaultGainsNoTimeToHeal) {
  for (const int limit : {14, 15}) {
    script = {};
    begin({{"healed_within_s", limit}});
    script.underreplicated = 5;
    script.run(20).end_fault(0, 20);
    script.run(34).underreplicated = 0;
    const auto end = after_waiting(45);
    EXPECT_EQ(end.actual, 15);
    EXPECT_EQ(end.met, limit == 15);
  }
}

TEST_F(RunWithWrites, AStepAfterChaosdsClockWasSetBackIsWhereItWasSeen) {
  begin({{"healed_within_s", 5}});
  script.run(20).end_fault(0, 20);
  script.run(30).fault("f-2", "pause", 3, -3'570, -3'560)["experiment"] = {
      {"id", "e-3"}, {"run", 1}, {"step", 2}};
  script.nodes[2].more["process"]["state"] = "unresponsive";
  script.underreplicated = 5;
  script.run(40).end_fault(1, -3'560);
  script.underreplicated = 0;
  script.experiments[0].update({{"state", "done"}, {"ended_at_ms", Script::at(-3'560)}});
  const auto report = make_report(script.run(60).text).value();
  EXPECT_EQ(report.result, YesNo::yes);
  EXPECT_EQ(to_ms(report.faults.at(1).started_at), Script::at(30));
}

TEST_F(RunWithWrites, TheJudgementSaysWhatIsMissingForHealed) {
  const auto last = [&](int second) { return judged(script.run(second).text).back().judgement; };
  EXPECT_EQ(last(0).healed, true);
  begin(nlohmann::json::object());
  EXPECT_EQ(last(1).not_healed, "pause of n2 is active");
  script.end_fault(0, 1);
  script.underreplicated = 5;
  EXPECT_EQ(last(2).not_healed, "5 ranges are under-replicated");
  script.underreplicated = 0;
  script.nodes[1].more = {{"liveness", {{"state", "suspect"}, {"next_state", "live"}}}};
  EXPECT_EQ(last(3).not_healed, "1 node is suspect, draining or dead");
  script.nodes[1] = {};
  script.more = {{"ranges_underreplicated", nullptr}};
  EXPECT_EQ(last(4).healed, false) << "unknown is not zero";
  script.more = nlohmann::json::object();
  EXPECT_EQ(last(5).healed, true);
}

}  // namespace
}  // namespace faultline::judge
