// A fault ends when its target is listed as running again, so that the next one is not refused.
#include "tests/unit/chaosd/chaosd_under_test.hpp"
#include "tests/unit/chaosd/full_disk.hpp"

namespace faultline::chaos {
namespace {

using namespace std::chrono_literals;

class FaultEnding : public ChaosdTest, public ::testing::WithParamInterface<FaultKind> {
 protected:
  /// The watch sees the fault, but not its undoing.
  FaultId undo_unlisted() {
    const FaultId id = life->inject(GetParam(), "n2").id;
    work_for(0ms);
    life->watch.step();
    EXPECT_TRUE(life->service.undo(id));
    work_for(0ms);
    EXPECT_EQ(world.targets.at("id-n2").state, ContainerState::running);
    return id;
  }
  void work_for(milliseconds time) {
    clock.advance(time);
    while (worker.step()) {
    }
  }

  FaultWorker worker{Lane::any, only_host(world), life->ledger(), life->feed,
                     clock,     silent_logger(),  nullptr,        &life->board};
};

TEST_P(FaultEnding, TheNextFaultIsAcceptedOnceTheLastHasEnded) {
  const FaultId id = undo_unlisted();
  const WallTime undone_at = clock.now().wall;
  work_for(1s);
  EXPECT_EQ(life->fault(id).state, FaultState::reverting);
  life->watch.step();
  work_for(100ms);
  EXPECT_EQ(life->fault(id).state, FaultState::reverted);
  EXPECT_EQ(life->fault(id).reason, "reverted on request");
  EXPECT_EQ(life->fault(id).ended_at, undone_at);
  EXPECT_TRUE(life->open(request_for(GetParam(), "n2")));
}

TEST_P(FaultEnding, AWatchThatStandsStillKeepsNoFaultOpen) {
  const FaultId id = undo_unlisted();
  work_for(5s);
  EXPECT_EQ(life->fault(id).state, FaultState::reverted);
}

TEST_P(FaultEnding, WhatIsUndoneAndWaitsToBeListedIsNotOverdue) {
  const FaultId id = life->inject(GetParam(), "n2", 10).id;
  work_for(0ms);
  life->watch.step();
  work_for(10s);
  work_for(4s);
  EXPECT_EQ(life->fault(id).state, FaultState::reverting);
  EXPECT_FALSE(life->fault(id).overdue);
}

TEST_P(FaultEnding, AnEndThatAFullDiskMissedDoesNotEndANewerFaultAfterARestart) {
  const FaultId older = life->inject(GetParam(), "n2", 10).id;
  life->pass(1s);
  {
    const FullDisk full;
    life->pass(12s);
  }
  ASSERT_EQ(life->fault(older).state, FaultState::reverted);
  const FaultId newer = life->inject(GetParam(), "n2").id;
  life->pass(1s);
  begin().pass(10s);
  EXPECT_EQ(life->fault(newer).state, FaultState::active);
  EXPECT_NE(world.at("n2").state, ContainerState::running);
}

INSTANTIATE_TEST_SUITE_P(Kinds, FaultEnding,
                         ::testing::Values(FaultKind::pause, FaultKind::kill, FaultKind::stop));

}  // namespace
}  // namespace faultline::chaos
