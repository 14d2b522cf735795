#include <gmock/gmock.h>

#include "tests/unit/cli/restart/scripted_restart.hpp"

namespace faultline::cli {
namespace {

using namespace std::chrono_literals;
using testing::ElementsAre;
using testing::HasSubstr;

TEST_F(RollingRestartTest, EachNodeIsReservedAndCatchesUpBeforeTheNextAndBeforeTheEnd) {
  command = [this](int id) {
    EXPECT_FALSE(snapshot.healing.catch_up.is_awaited());
    EXPECT_THAT(snapshot.reservations,
                ElementsAre(testing::Field(&Reservation::nodes, ElementsAre(NodeId{id}))));
    restart(id);
  };
  const auto summary = run("25.4");
  EXPECT_EQ(summary.result, RestartResult::done);
  EXPECT_THAT(touched, ElementsAre(1, 4, 2, 5, 3, 6));
  EXPECT_EQ(summary.nodes.back().down, 5s);
  EXPECT_EQ(summary.nodes.back().catch_up, 20s);
  EXPECT_THAT(said,
              HasSubstr("[25 s, 1 of 6 done, about 2 min 5 s left] Running the command for n4"));
  EXPECT_TRUE(snapshot.reservations.empty());
}

TEST_F(RollingRestartTest, OnlyNodesOfOneBatchRestartTogether) {
  options.max_parallel = 3;
  std::vector<std::int64_t> batches;
  for (const auto& one : run().nodes) batches.push_back(one.batch.value_or(0));
  EXPECT_THAT(batches, ElementsAre(1, 2, 3, 1, 2, 3));
}

TEST_F(RollingRestartTest, StopsAtACommandThatHangsAndKeepsItsReservation) {
  command = [](int) {};
  command_end.reset();
  expect_stop_after_n1("did not end within 10 min");
  EXPECT_TRUE(was_terminated);
  EXPECT_EQ(snapshot.reservations.size(), 1U);
}

TEST_F(RollingRestartTest, StopsWhenTheWrongNodeRestartsEvenIfItWasNotChosenOrSeenDown) {
  options.chosen.resize(2);
  command = [this](int) { start_again(5); };
  expect_stop_after_n1("n5 restarted while it was the turn of n1");
}

TEST_F(RollingRestartTest, StopsWhenAnotherNodeDies) {
  after(10, [this] { node(6).up = false; });
  expect_stop_after_n1("n6 went down");
}

TEST_F(RollingRestartTest, StopsWhenARestartedNodeDiesLater) {
  after(140, [this] { node(1).up = false; });
  EXPECT_THAT(run().reason, HasSubstr("n1 went down"));
}

TEST_F(RollingRestartTest, StopsWhenTheNodeCrashesWhileItCatchesUp) {
  after(15, [this] { start_again(1); });
  expect_stop_after_n1("n1 started once more while it caught up");
}

TEST_F(RollingRestartTest, ACommandMayRestartItsNodeTwice) {
  command_end.reset();
  after(12, [this] { command_end.emplace(); });
  after(14, [this] { start_again(1); });
  EXPECT_EQ(run().reason, "6 nodes restarted and caught up");
}

TEST_F(RollingRestartTest, DoesNotSayThatNodesCaughtUpWithoutTheRaftMetrics) {
  command = [this](int id) { start_again(id); };
  const auto summary = run();
  EXPECT_EQ(summary.result, RestartResult::done);
  EXPECT_THAT(summary.reason, HasSubstr("the Raft metrics do not confirm"));
  EXPECT_THAT(said, HasSubstr("but the Raft metrics do not confirm that it has caught up"));
}

TEST_F(RollingRestartTest, ADryRunBeginsWithItsOwnReservationAndLeavesNoNodeOut) {
  reserve_for(run_holder("me@here", before), 5);
  go_on();
  const auto summary = RollingRestart{*this, this, *this, options, snapshot}.dry_run();
  EXPECT_EQ(summary.result, RestartResult::planned);
  EXPECT_EQ(summary.nodes.at(4).batch, 1);
}

TEST_F(RollingRestartTest, StopsWhenTheNodeStaysAway) {
  command = [this](int id) { node(id).up = false; };
  expect_stop_after_n1("n1 has not come back");
}

TEST_F(RollingRestartTest, StopsAtAWrongVersionAndRepeatsThatNodeWhenItGoesOn) {
  new_version = "v25.40.1";
  expect_stop_after_n1("n1 came back with version v25.40.1 instead of v25.4", "v25.4");
  new_version = "v25.4.0";
  pause(1min);
  go_on();
  EXPECT_EQ(run("v25.4").result, RestartResult::done);
  EXPECT_THAT(touched, ElementsAre(1, 1, 4, 2, 5, 3, 6));
}

TEST_F(RollingRestartTest, TouchesNothingWithoutAYes) {
  answer = YesNo::no;
  EXPECT_EQ(run().result, RestartResult::failed);
  answer = YesNo::cannot_tell;
  EXPECT_EQ(run().result, RestartResult::cannot_tell);
  EXPECT_TRUE(touched.empty());
}

TEST_F(RollingRestartTest, ANodeThatIsLeftOutIsAFailure) {
  node(2).up = false;
  const auto summary = run();
  EXPECT_EQ(summary.result, RestartResult::failed);
  EXPECT_EQ(
      summary.reason,
      "n2 cannot be restarted now, because it is down. Start n2. If a node is permanently lost, "
      "ask `faultline can-i decommission`. A node that "
      "is down gets its command only if you name it");
  EXPECT_THAT(touched, ElementsAre(1, 4, 5, 3, 6));
}

TEST_F(RollingRestartTest, NeedsNoPlanToSeeThatItIsDone) {
  options.chosen.resize(1);
  after(10, [this] { plan_answer = YesNo::cannot_tell; });
  EXPECT_EQ(run().result, RestartResult::done);
}

TEST_F(RollingRestartTest, OutlastsASourceThatIsAway) {
  after(1, [this] { is_away = true; });
  after(90, [this] { is_away = false; });
  EXPECT_EQ(run().result, RestartResult::done);
}

TEST_F(RollingRestartTest, CtrlCLetsTheCommandFinishAndALaterRunTakesTheRest) {
  command_end.reset();
  after(1, [this] { ctrl_c = 1; });
  after(8, [this] { command_end.emplace(); });
  EXPECT_EQ(run().result, RestartResult::interrupted);
  EXPECT_FALSE(was_terminated);
  ctrl_c = 0;
  go_on();
  EXPECT_EQ(run().result, RestartResult::done);
  EXPECT_THAT(touched, ElementsAre(1, 4, 2, 5, 3, 6));
}

TEST_F(RollingRestartTest, TakesOverItsOwnReservationAndLeavesThatOfAnother) {
  reserve_for(run_holder("me@here", before), 5);
  reserve_for("another", 1);
  go_on();
  EXPECT_EQ(run().result, RestartResult::failed);
  EXPECT_THAT(touched, ElementsAre(5, 4, 2, 3, 6));
}

TEST_F(RollingRestartTest, StartsNoCommandWithoutItsReservation) {
  refusal = ErrorCode::forbidden;
  EXPECT_EQ(run().reason, "refused");
  refusal = ErrorCode::unavailable;
  EXPECT_EQ(run().reason, "after 10 min (--wait), refused");
  refuses_reading = true;
  EXPECT_EQ(run().reason, "reading is refused");
  EXPECT_TRUE(touched.empty());
}

TEST_F(RollingRestartTest, GivesWayToAnotherRun) {
  reserve_for(run_holder("another", before), 1);
  EXPECT_THAT(run().reason, HasSubstr("n1 is reserved for another rolling restart"));
  EXPECT_TRUE(touched.empty());
}

TEST_F(RollingRestartTest, DoesNotResumeARunThatStillRenews) {
  reserve_for(run_holder("me@here", before), 1);
  after(3, [this] { snapshot.reservations.front().until += 3s; });
  go_on();
  EXPECT_THAT(run().reason, HasSubstr("n1 is reserved for another rolling restart"));
  EXPECT_EQ(snapshot.reservations.size(), 1U);
}

TEST_F(RollingRestartTest, ANodeThatAColleagueRestartsStillGetsItsCommand) {
  after(10, [this] { reserve_for("another", 6); });
  after(12, [this] { start_again(6); });
  after(40, [this] { (void)release("r-6"); });
  EXPECT_EQ(run().result, RestartResult::done);
  EXPECT_EQ(touched.size(), 6U);
}

TEST_F(RollingRestartTest, StopsWhenAPersonReleasesItsReservation) {
  after(2, [this] { snapshot.reservations.clear(); });
  expect_stop_after_n1("has been released");
}

TEST_F(RollingRestartTest, SaysAtOnceThatItsApprovalNoLongerHolds) {
  command = [](int) {};
  command_end.reset();
  after(5, [this] { snapshot.reservations.at(0).unsafe = "2 ranges would lose quorum"; });
  after(6, [this] {
    EXPECT_THAT(said, HasSubstr("no longer holds: 2 ranges would lose quorum. To keep n1 from"));
    ctrl_c = 2;
  });
  EXPECT_EQ(run().result, RestartResult::interrupted);
}

TEST_F(RollingRestartTest, AVersionThatCrashesWithinTwoMinutesReachesOneNode) {
  options.canary = RestartOptions{}.canary;
  options.pause = 10s;
  after(140, [this] { node(1).up = false; });
  expect_stop_after_n1("n1 went down soon after it came back with v25.4.1");

  start_again(1);
  go_on();
  after(100, [this] { start_again(1); });
  expect_stop_after_n1("n1 restarted soon after it came back with v25.4.1");
}

TEST_F(RollingRestartTest, ASettingThatCrashesWithinTwoMinutesReachesOneNode) {
  options.canary = RestartOptions{}.canary;
  new_version = node(1).version;
  after(80, [this] { node(1).up = false; });
  expect_stop_after_n1("n1 went down soon after it came back");
  EXPECT_TRUE(snapshot.reservations.empty());
}

TEST_F(RollingRestartTest, OnlyTheFirstBatchIsWatchedAndStaysReservedMeanwhile) {
  options.canary = RestartOptions{}.canary;
  after(140, [this] {
    EXPECT_EQ(snapshot.reservations.size(), 1U);
    EXPECT_GT(hold, 3s);
  });
  EXPECT_EQ(run().result, RestartResult::done);
  EXPECT_EQ(now(), SteadyTime{(6 * 25s) + 2min});
  EXPECT_EQ(run().result, RestartResult::done);
  EXPECT_EQ(now(), SteadyTime{(12 * 25s) + 4min});
}

TEST_F(RollingRestartTest, AnOnlyBatchIsWatchedOnlyWithAnotherVersion) {
  options.canary = RestartOptions{}.canary;
  options.chosen.resize(1);
  EXPECT_EQ(run().result, RestartResult::done);
  EXPECT_EQ(now(), SteadyTime{25s + 2min});
  EXPECT_EQ(run().result, RestartResult::done);
  EXPECT_EQ(now(), SteadyTime{(2 * 25s) + 2min});
}

TEST_F(RollingRestartTest, TheHealthCheckFollowsEachBatch) {
  options.health_check = "check";
  options.max_parallel = 2;
  EXPECT_EQ(run().result, RestartResult::done);
  EXPECT_THAT(checked_after, ElementsAre(2, 4, 6));
}

TEST_F(RollingRestartTest, AHealthCheckThatFailsOrHangsStopsTheRunAndItsResumption) {
  options.health_check = "check";
  check_end = {CommandEnd::failed, "ended with exit code 7"};
  expect_stop_after_n1("the health check ended with exit code 7");
  EXPECT_THAT(said, HasSubstr("The health check wrote: its output"));
  go_on();
  check_end.reset();
  expect_stop_after_n1("the health check did not end within 10 min");
  EXPECT_TRUE(was_terminated);
}

TEST_F(RollingRestartTest, ACrashDuringThePauseStopsTheRun) {
  options.pause = 1min;
  after(35, [this] { start_again(1); });
  expect_stop_after_n1("n1 restarted after it was done; see whether it crashed or was evicted");
}

TEST_F(RollingRestartTest, ThePauseIsOnlyBetweenBatchesAndIsNoWaitForAYes) {
  options.chosen.resize(2);
  options.pause = 1h;
  EXPECT_EQ(run().result, RestartResult::done);
  EXPECT_EQ(now(), SteadyTime{25s + 1h + 25s});
}

TEST_F(RollingRestartTest, AYesMustHoldWithoutABreak) {
  options.stable = 20s;
  after(10, [this] { answer = YesNo::cannot_tell; });
  after(12, [this] { answer = YesNo::yes; });
  after(31, [this] { EXPECT_TRUE(snapshot.reservations.empty()); });
  EXPECT_EQ(run().result, RestartResult::done);
  EXPECT_EQ(touched_at.at(0), 32s);
}

TEST_F(RollingRestartTest, SaysEachThingOnceAndWhatItSaw) {
  options.chosen.resize(1);
  command = [this](int id) {
    node(id).up = false;
    after(100, [this] { restart(1); });
  };
  EXPECT_EQ(run().result, RestartResult::done);
  EXPECT_EQ(said.find("has not come back"), said.rfind("has not come back"));
  EXPECT_THAT(
      said,
      HasSubstr(
          "n1 is done: it started again at 1970-01-01T01:01:45Z with v25.4.1, and has caught up"));
}

TEST_F(RollingRestartTest, AMajorUpgradeIsAnnouncedBeforeTheFirstNode) {
  EXPECT_EQ(run("v25.4").result, RestartResult::done);
  EXPECT_LT(said.find("auto_upgrade.enabled"), said.find("Running"));
}

}  // namespace
}  // namespace faultline::cli
