#include <gmock/gmock.h>

#include "tests/unit/cli/scripted_restart.hpp"

namespace faultline::cli {
namespace {

using namespace std::chrono_literals;
using testing::ElementsAre;
using testing::HasSubstr;

class RollingRestartTest : public testing::Test, protected ScriptedRestart {
 protected:
  RestartSummary run(const std::string& version = "") {
    const RestartTracker tracker{commands_for({"{id}"}, all_nodes).value(), before, version};
    return RollingRestart{*this, this, *this, tracker, options}.run();
  }
  void expect_stop_after_n1(const std::string& reason, const std::string& version = "") {
    const auto summary = run(version);
    EXPECT_EQ(summary.result, RestartResult::failed);
    EXPECT_THAT(summary.reason, HasSubstr(reason));
    EXPECT_EQ(summary.cluster, "the verdict");
    EXPECT_THAT(touched, ElementsAre(1));
  }

  RestartOptions options{.holder = "me"};
  std::vector<NodeView> all_nodes = snapshot.nodes;
  WallTime before = after_last_start(snapshot);
};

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

TEST_F(RollingRestartTest, StopsAtACommandThatFails) {
  command_failure = "ended with exit code 255";
  expect_stop_after_n1("the command for n1 ended with exit code 255");
  EXPECT_TRUE(snapshot.reservations.empty());
}

TEST_F(RollingRestartTest, StopsAtACommandThatRestartsNothing) {
  command = [](int) {};
  expect_stop_after_n1("succeeded, but n1 has not restarted");
  EXPECT_LT(now(), SteadyTime{1min});
}

TEST_F(RollingRestartTest, StopsAtACommandThatHangsAndKeepsItsReservation) {
  command = [](int) {};
  command_failure.reset();
  expect_stop_after_n1("did not end within 10 min");
  EXPECT_TRUE(was_terminated);
  EXPECT_EQ(snapshot.reservations.size(), 1U);
}

TEST_F(RollingRestartTest, StopsWhenTheWrongNodeRestartsEvenIfItWasNotChosenOrSeenDown) {
  all_nodes.resize(2);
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
  command_failure.reset();
  after(12, [this] { command_failure = ""; });
  after(14, [this] { start_again(1); });
  EXPECT_EQ(run().reason, "6 nodes restarted and caught up");
}

TEST_F(RollingRestartTest, DoesNotSayThatNodesCaughtUpWithoutTheRaftMetrics) {
  command = [this](int id) { start_again(id); };
  const auto summary = run();
  EXPECT_EQ(summary.result, RestartResult::done);
  EXPECT_THAT(summary.reason, HasSubstr("the Raft metrics do not confirm"));
}

TEST_F(RollingRestartTest, ADryRunBeginsWithItsOwnReservationAndLeavesNoNodeOut) {
  ASSERT_TRUE(reserve({{NodeId{5}}, 1h, "me"}));
  options.resumes = true;
  const RestartTracker tracker{commands_for({"{id}"}, all_nodes).value(), before, ""};
  const auto summary = RollingRestart{*this, this, *this, tracker, options}.dry_run();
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
  EXPECT_EQ(run("v25.4").result, RestartResult::done);
  EXPECT_THAT(touched, ElementsAre(1, 1, 4, 2, 5, 3, 6));
}

TEST_F(RollingRestartTest, TouchesNothingWithoutAYes) {
  answer = ImpactAnswer::no;
  EXPECT_EQ(run().result, RestartResult::failed);
  answer = ImpactAnswer::cannot_tell;
  EXPECT_EQ(run().result, RestartResult::cannot_tell);
  EXPECT_TRUE(touched.empty());
}

TEST_F(RollingRestartTest, ANodeThatIsLeftOutIsAFailure) {
  node(2).up = false;
  const auto summary = run();
  EXPECT_EQ(summary.result, RestartResult::failed);
  EXPECT_EQ(summary.reason, "n2 cannot be restarted now");
  EXPECT_THAT(touched, ElementsAre(1, 4, 5, 3, 6));
}

TEST_F(RollingRestartTest, OutlastsASourceThatIsAway) {
  after(1, [this] { is_away = true; });
  after(90, [this] { is_away = false; });
  EXPECT_EQ(run().result, RestartResult::done);
}

TEST_F(RollingRestartTest, CtrlCLetsTheCommandFinishAndALaterRunTakesTheRest) {
  command_failure.reset();
  after(1, [this] { ctrl_c = 1; });
  after(8, [this] { command_failure = ""; });
  EXPECT_EQ(run().result, RestartResult::interrupted);
  EXPECT_FALSE(was_terminated);
  ctrl_c = 0;
  EXPECT_EQ(run().result, RestartResult::done);
  EXPECT_THAT(touched, ElementsAre(1, 4, 2, 5, 3, 6));
}

TEST_F(RollingRestartTest, TakesOverItsOwnReservationAndLeavesThatOfAnother) {
  ASSERT_TRUE(reserve({{NodeId{5}}, 1h, "me"}));
  ASSERT_TRUE(reserve({{NodeId{1}}, 1h, "another"}));
  options.resumes = true;
  EXPECT_EQ(run().result, RestartResult::failed);
  EXPECT_THAT(touched, ElementsAre(5, 4, 2, 3, 6));
}

TEST_F(RollingRestartTest, SaysWhenAReadOnlyProxyTakesNoReservation) {
  refusal = ErrorCode::forbidden;
  EXPECT_EQ(run().result, RestartResult::done);
  EXPECT_THAT(said, HasSubstr("Nothing is reserved"));
}

}  // namespace
}  // namespace faultline::cli
