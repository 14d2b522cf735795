// A fault that may end a node is over when the database shows that the same node runs again.
#include <gmock/gmock.h>

#include "tests/unit/chaosd/chaosd_under_test.hpp"
#include "tests/unit/chaosd/fake_exporter.hpp"

namespace faultline::chaos {
namespace {

using namespace std::chrono_literals;
using ::testing::HasSubstr;

class NodeReturn : public ChaosdTest {
 protected:
  NodeReturn() {
    life->meet_nodes();
    exporter.state_answer->nodes = {
        {.id = NodeId{2}, .address = "n2:26257", .started_at = as_cluster(clock.now().wall) - 1h}};
  }
  void pass(milliseconds time) {
    for (; time > 0ms; time -= 250ms) {
      clock.advance(250ms);
      life->watch.step();
      while (worker.step()) {
      }
    }
  }
  /// Kills n2 for five seconds, after which its container runs again.
  void kill_and_start() {
    world.at("n2").state_since = clock.now().wall + 5s;
    id = life->inject(FaultKind::kill, "n2", 5).id;
    pass(6s);
  }
  FaultView fault() { return life->fault(id); }
  void exit_with(std::int64_t code) {
    world.at("n2").state = ContainerState::exited;
    world.at("n2").exit_code = code;
  }

  FaultId id;
  FakeExporter exporter;
  Guard guard{GuardMode::off,   life->service, life->board, life->ledger(),
              only_host(world), &exporter,     clock};
  FaultWorker worker{Lane::any, only_host(world), life->ledger(), life->feed,
                     clock,     silent_logger(),  &guard};
};

TEST_F(NodeReturn, TheOldProcessDoesNotCountAndTheStartIsNotPartOfTheFault) {
  kill_and_start();
  pass(20s);
  EXPECT_EQ(fault().state, FaultState::reverting);
  EXPECT_FALSE(fault().overdue);
  exporter.state_answer->nodes[0].started_at = as_cluster(clock.now().wall);
  pass(1s);
  EXPECT_EQ(fault().state, FaultState::reverted);
  EXPECT_EQ(fault().unconfirmed, "");
  EXPECT_EQ(fault().ended_at, fault().expires_at);
}

TEST_F(NodeReturn, ANodeThatStaysAwayKeepsItsFaultOpenUntilItIsBack) {
  kill_and_start();
  pass(65s);
  EXPECT_EQ(fault().state, FaultState::revert_failed);
  EXPECT_TRUE(fault().has_lost_node());
  exporter.state_answer->nodes[0].started_at = as_cluster(clock.now().wall);
  pass(6s);
  EXPECT_EQ(fault().state, FaultState::reverted);
}

TEST_F(NodeReturn, AnotherNodeInItsPlaceIsSaidAtOnceAndNeverCalledReverted) {
  kill_and_start();
  exporter.state_answer->nodes.push_back(
      {.id = NodeId{4}, .address = "n2:26257", .started_at = as_cluster(clock.now().wall)});
  pass(1s);
  EXPECT_THAT(fault().reason, HasSubstr("came back as n4"));
  exporter.state_answer = Error{ErrorCode::timeout, "silent"};
  pass(20s);
  EXPECT_EQ(fault().state, FaultState::revert_failed);
  life->service.close();
  pass(6s);
  EXPECT_EQ(fault().state, FaultState::failed);
  EXPECT_THAT(fault().reason, HasSubstr("came back as n4"));
}

TEST_F(NodeReturn, ANodeThatExitsIsStartedOnceBeforeItCountsAsLost) {
  kill_and_start();
  exit_with(1);
  pass(1s);
  EXPECT_EQ(world.at("n2").state, ContainerState::running);
  EXPECT_FALSE(fault().has_lost_node());
  exit_with(7);
  pass(1s);
  EXPECT_THAT(fault().reason, HasSubstr("n2 is exited with code 7"));
}

TEST_F(NodeReturn, ANodeThatSomeoneElseKillsMeanwhileIsLeftAlone) {
  kill_and_start();
  exit_with(137);
  pass(10s);
  EXPECT_EQ(world.at("n2").state, ContainerState::exited);
  EXPECT_TRUE(fault().has_lost_node());
}

TEST_F(NodeReturn, WithoutTheExporterItSaysWhatIsNotConfirmed) {
  exporter.state_answer = Error{ErrorCode::timeout, "the exporter is silent"};
  kill_and_start();
  pass(6s);
  EXPECT_EQ(fault().state, FaultState::reverted);
  EXPECT_EQ(fault().unconfirmed,
            "cannot tell whether the same node runs again: the exporter is silent");
}

TEST_F(NodeReturn, AStopThatEndedBySignalSaysThatItWasAKill) {
  for (const auto& [name, code] : {std::pair{"n1", 0}, {"n2", 137}, {"n3", 143}}) {
    world.at(name).exit_code = code;
    id = life->inject(FaultKind::stop, name).id;
    pass(1s);
    EXPECT_EQ(fault().killed.has_value(), code != 0) << code;
    EXPECT_EQ(fault().degraded.empty(), code == 0) << code;
  }
}

/// Pauses n2 for 30 s, and wakes it. No exporter says whether it is back.
class AfterAPause : public ChaosdTest {
 protected:
  AfterAPause() {
    world.may_exit_on_waking = true;
    id = life->inject(FaultKind::pause, "n2", 30).id;
    life->pass(30s, 250ms);
    life->pass(250ms, 250ms);
  }
  /// Without a code, n2 is a local process that is not the simulator.
  void exit_with(std::optional<std::int64_t> code) {
    world.at("n2").state = ContainerState::exited;
    world.at("n2").exit_code = code;
    if (!code) world.at("n2").simulated = false;
  }
  std::int64_t starts_after(milliseconds time) {
    life->pass(time, 250ms);
    return std::ranges::count(world.calls, "start id-n2");
  }

  FaultId id;
};

TEST_F(AfterAPause, AContainerThatExitsWithAnErrorIsStartedOnce) {
  EXPECT_EQ(starts_after(3s), 0);
  exit_with(7);
  EXPECT_EQ(starts_after(250ms), 1);
  exit_with(7);
  EXPECT_EQ(starts_after(60s), 1);
  EXPECT_TRUE(life->fault(id).has_lost_node());
}

TEST_F(AfterAPause, AProcessThatEndsIsStartedOnce) {
  exit_with({});
  EXPECT_EQ(starts_after(250ms), 1);
  exit_with({});
  begin();
  EXPECT_EQ(starts_after(60s), 1);
}

TEST_F(AfterAPause, AContainerThatSomeoneStopsIsLeftAlone) {
  exit_with(137);
  EXPECT_EQ(starts_after(60s), 0);
}

TEST_F(AfterAPause, AProcessThatEndsLateIsLeftAlone) {
  EXPECT_EQ(starts_after(6s), 0);
  EXPECT_EQ(life->fault(id).state, FaultState::reverted);
  exit_with({});
  EXPECT_EQ(starts_after(60s), 0);
}

TEST_F(AfterAPause, TheNextChaosdStartsAProcessThatHasJustEnded) {
  exit_with({});
  begin();
  EXPECT_EQ(starts_after(1s), 1);
  EXPECT_EQ(life->fault(id).state, FaultState::reverted);
}

TEST_F(AfterAPause, AProcessThatEndedAtAnUnknownTimeIsReportedAndLeftAlone) {
  exit_with({});
  clock.advance(60s);
  begin();
  EXPECT_EQ(starts_after(10s), 0);
  EXPECT_THAT(life->fault(id).reason, HasSubstr("it was removed, but n2 is exited"));
}

TEST_F(AfterAPause, AContainerThatExitedWhileChaosdWasAwayIsStarted) {
  exit_with(7);
  clock.advance(60s);
  begin();
  EXPECT_EQ(starts_after(10s), 1);
}

}  // namespace
}  // namespace faultline::chaos
