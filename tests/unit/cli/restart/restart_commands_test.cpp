// Commands that do not behave, and nodes that change during a rolling restart.

#include <gmock/gmock.h>

#include "tests/unit/cli/restart/scripted_restart.hpp"

namespace faultline::cli {
namespace {

using namespace std::chrono_literals;
using testing::ElementsAre;
using testing::HasSubstr;

class RestartCommands : public RollingRestartTest {
 protected:
  void stop_after(int seconds) {
    command = [this, seconds](int id) { after(seconds, [this, id] { restart(id); }); };
  }
  /// The package restarts the service at once.
  void upgrade_and_reboot(int ends_after, int reboots_after) {
    command = [=, this](int id) {
      command_end.reset();
      restart(id);
      after(ends_after, [this] { command_end.emplace(); });
      after(reboots_after, [this, id] { restart(id); });
    };
  }
  void expect_reservation_stays(const RestartSummary& summary) {
    ASSERT_EQ(snapshot.reservations.size(), 1U);
    const auto& id = snapshot.reservations.front().id;
    EXPECT_THAT(summary.reservations, ElementsAre(id));
    EXPECT_THAT(summary.reason, HasSubstr("`faultline release " + id + "`"));
  }

  const CommandEnded disconnected{CommandEnd::disconnected, "ended with exit code 255"};
};

TEST_F(RestartCommands, ALostConnectionKeepsTheReservationAndNamesTheFlag) {
  stop_after(10);
  command_end = disconnected;
  expect_reservation_stays(expect_stop_after_n1(
      "ended with exit code 255; if the command reboots the machine, add --reboot"));
}

TEST_F(RestartCommands, AScheduledRebootKeepsTheReservationAndNamesTheFlag) {
  stop_after(60);
  expect_reservation_stays(expect_stop_after_n1(
      "succeeded, but n1 has not restarted; if the command reboots the machine, add --reboot"));
  EXPECT_LT(now(), SteadyTime{1min});
}

TEST_F(RestartCommands, OneThatNeverStartedLeavesNoReservation) {
  command = [](int) {};
  command_end = {CommandEnd::not_started, "could not be started"};
  EXPECT_TRUE(expect_stop_after_n1("could not be started").reservations.empty());
  EXPECT_TRUE(snapshot.reservations.empty());
}

TEST_F(RestartCommands, WithRebootTheRunExpectsALostConnectionAndALateStop) {
  options.rules.reboots = true;
  stop_after(300);
  command_end = disconnected;
  EXPECT_EQ(run().result, RestartResult::done);
  EXPECT_EQ(touched_at.at(1), 325s);
}

TEST_F(RestartCommands, WithRebootOtherExitCodesAreStillFailures) {
  options.rules.reboots = true;
  command_end = {CommandEnd::failed, "ended with exit code 1"};
  expect_reservation_stays(expect_stop_after_n1("exit code 1"));
}

TEST_F(RestartCommands, WithRebootARestartBeforeTheEndDoesNotCount) {
  options.rules.reboots = true;
  upgrade_and_reboot(40, 340);
  after(300, [this] { EXPECT_EQ(hold, 20min); });
  EXPECT_EQ(run().result, RestartResult::done);
  EXPECT_EQ(touched_at.at(1), 365s);
}

TEST_F(RestartCommands, WithRebootANodeThatIsDownAtTheEndIsWatchedForAnotherStop) {
  options.rules.reboots = true;
  upgrade_and_reboot(2, 62);
  EXPECT_EQ(run().result, RestartResult::done);
  EXPECT_EQ(touched_at.at(1), 87s);
}

TEST_F(RestartCommands, WithRebootAStopAfterTheWatchIsACrash) {
  options.rules.reboots = true;
  after(24,
        [this] { after(1, [this] { snapshot.healing.catch_up.state = CatchUpState::behind; }); });
  after(100, [this] { restart(1); });
  expect_stop_after_n1("n1 went down again while it caught up");
}

TEST_F(RestartCommands, WithRebootANewProcessThatGossipShowsLateIsNotTakenForTheOldOne) {
  options.rules.reboots = true;
  command = [this](int id) {
    node(id).up = false;
    after(6, [this, id] { node(id).up = true; });
    after(8, [this, id] { start_again(id); });
    after(60, [this, id] { restart(id); });
  };
  EXPECT_EQ(run().result, RestartResult::done);
  EXPECT_EQ(touched_at.at(1), 85s);
}

TEST_F(RestartCommands, WithRebootAnOldReadingDoesNotShowThatTheNodeOutlivedItsCommand) {
  options.rules.reboots = true;
  node(1).process.read_at = snapshot.at;
  stop_after(7);
  const auto summary = run();
  EXPECT_GE(touched_at.at(1), 75s);
  EXPECT_EQ(summary.nodes.at(0).catch_up, 20s);
}

TEST_F(RestartCommands, AResumedRunKeepsTheReservationOfANodeThatIsStillDown) {
  command = [this](int id) { node(id).up = false; };
  expect_stop_after_n1("n1 has not come back");
  go_on();
  stop_after(1);
  expect_reservation_stays(run());
}

TEST_F(RestartCommands, AResumedRunDoesNotTakeOverABatchOfWhichOneNodeIsStillDown) {
  reserve_for(run_holder("me@here", before), 1);
  snapshot.reservations.front().nodes.push_back(NodeId{4});
  node(4).up = false;
  go_on();
  expect_reservation_stays(run());
  EXPECT_THAT(snapshot.reservations.at(0).nodes, ElementsAre(NodeId{1}, NodeId{4}));
}

TEST_F(RestartCommands, AFailedCommandIsSaidToHaveLeftItsNodeDrained) {
  command = [this](int id) { node(id).liveness.state = Liveness::draining; };
  command_end = {CommandEnd::failed, "ended with exit code 1"};
  expect_stop_after_n1("n1 is drained");
}

TEST_F(RestartCommands, ANewNodeAtAnotherAddressIsSuspectedAtOnce) {
  command = [this](int id) {
    snapshot.nodes.emplace_back(NodeView{node(id)}).id = NodeId{7};
    node(7).address = "moved:26257";
    node(id).up = false;
  };
  after(2, [this] { EXPECT_THAT(said, HasSubstr("if nobody has added a node, n1 has lost")); });
  expect_stop_after_n1("n7 has joined");
}

TEST_F(RestartCommands, WithRebootAMachineMayGoBeforeItsCommandEnds) {
  options.rules = {.reboots = true, .wait = 40s};
  command_end = disconnected;
  EXPECT_EQ(run().result, RestartResult::done);
}

TEST_F(RestartCommands, WithRebootACommandThatOnlyRestartsIsExplained) {
  options.rules.reboots = true;
  upgrade_and_reboot(40, 86'400);
  expect_stop_after_n1("leave out --reboot");
}

TEST_F(RestartCommands, ANodeThatRestartedLongBeforeTheEndIsWatched) {
  upgrade_and_reboot(40, 69);
  expect_reservation_stays(expect_stop_after_n1("n1 went down again"));
}

TEST_F(RestartCommands, ADeathDuringASlowCommandIsSaidAtOnce) {
  stop_after(20);
  command_end.reset();
  after(2, [this] { node(6).up = false; });
  after(3, [this] {
    EXPECT_THAT(said, HasSubstr("n6 went down"));
    EXPECT_THAT(said, HasSubstr("To keep n1 from stopping, press Ctrl-C twice"));
  });
  after(25, [this] { command_end.emplace(); });
  expect_stop_after_n1("n6 went down");
}

TEST_F(RestartCommands, AResumedRunRepeatsNoCommandThatIsAboutToAct) {
  stop_after(60);
  expect_stop_after_n1("--reboot");
  go_on();
  options.rules.reboots = true;
  EXPECT_THAT(run().nodes.at(0).evidence, HasSubstr("without a command of this run"));
  EXPECT_THAT(touched, ElementsAre(1, 4, 2, 5, 3, 6));
  EXPECT_TRUE(snapshot.reservations.empty());
}

TEST_F(RestartCommands, AResumedRunRestartsTheNodeThatWasLeftDrained) {
  command = [this](int id) { node(id).liveness.state = Liveness::draining; };
  expect_stop_after_n1("n1 is drained");
  snapshot.reservations.clear();
  go_on();
  stop_after(1);
  EXPECT_EQ(run().result, RestartResult::done);
  EXPECT_THAT(touched, ElementsAre(1, 1, 4, 2, 5, 3, 6));
}

TEST_F(RestartCommands, ANodeThatWasDrainedAfterARestartIsNotDone) {
  start_again(3);
  node(3).liveness.state = Liveness::draining;
  go_on();
  EXPECT_EQ(run().result, RestartResult::done);
  EXPECT_EQ(touched.at(0), 3);
}

TEST_F(RestartCommands, ARestartBetweenTwoLooksIsMeasuredFromTheFirst) {
  command = [this](int id) { after(10, [this, id] { start_again(id); }); };
  go_on();
  EXPECT_EQ(run().nodes.at(0).down, 500ms);
}

TEST_F(RestartCommands, ACommandUsesTheAddressThatItsNodeHasThen) {
  options.command.emplace_back("{host}");
  after(10, [this] { node(6).address = "moved:26257"; });
  EXPECT_THAT(run().nodes.at(5).command, ElementsAre("6", "moved"));
}

TEST_F(RestartCommands, ANodeThatLosesItsStoreStopsTheRunAtOnce) {
  command = [this](int id) {
    snapshot.nodes.emplace_back(NodeView{node(id)}).id = NodeId{7};
    node(id).up = false;
  };
  expect_stop_after_n1("n1 came back as the new node n7");
  EXPECT_LT(now(), SteadyTime{5s});
}

TEST_F(RestartCommands, ANodeThatIsDecommissionedNeedsNoRestart) {
  after(10, [this] {
    node(6).liveness.state = Liveness::decommissioned;
    node(6).up = false;
  });
  EXPECT_EQ(run().reason, "5 nodes restarted and caught up");
  EXPECT_THAT(said, HasSubstr("n6 has been decommissioned"));
}

TEST_F(RestartCommands, ANodeThatIsDecommissionedInItsTurnStopsTheRun) {
  after(2, [this] { node(1).liveness.state = Liveness::decommissioning; });
  expect_stop_after_n1("n1 is being decommissioned during its restart");
}

TEST_F(RestartCommands, AnotherClusterAtTheAddressStopsTheRun) {
  snapshot.cluster.cluster_id = "a";
  after(5, [this] { snapshot.cluster.cluster_id = "b"; });
  expect_stop_after_n1("another cluster (b) responds now");
}

}  // namespace
}  // namespace faultline::cli
