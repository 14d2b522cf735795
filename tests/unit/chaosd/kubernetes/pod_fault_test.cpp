// Faults in Kubernetes, whose pods are replaced and move meanwhile.
#include <gmock/gmock.h>

#include "tests/unit/chaosd/chaosd_under_test.hpp"

namespace faultline::chaos {
namespace {

using namespace std::chrono_literals;
using ::testing::AllOf;
using ::testing::HasSubstr;
using ::testing::Not;

class PodFault : public ChaosdTest {
 protected:
  PodFault() {
    world.kind = RuntimeKind::kubernetes;
    for (const char* name : {"n1", "n2", "n3"}) world.add(name);
    begin();
  }
  /// The fault after a look at it.
  FaultView inject(FaultKind kind) {
    const auto id = life->inject(kind, "n1", 600).id;
    life->pass(6s);
    EXPECT_EQ(life->fault(id).state, FaultState::active) << life->fault(id).reason;
    return life->fault(id);
  }
  void expect_ended(const FaultView& fault, const std::string& why) {
    life->pass(6s);
    EXPECT_EQ(life->fault(fault.id).state, FaultState::reverted);
    EXPECT_THAT(life->fault(fault.id).reason, HasSubstr(why));
  }
  [[nodiscard]] Result<Manifests> objects(FaultKind kind) const {
    std::vector<TargetInfo> targets;
    for (const auto& [id, target] : world.targets) targets.push_back(target);
    FaultOrder order{.target_id = "id-n1"};
    order.params.numbers = {{"rate_kbit", 1000}};
    return chaos_mesh_objects(kind, order, targets);
  }
};

TEST_F(PodFault, AnotherPodOfTheSameNameIsNotKeptDown) {
  const auto fault = inject(FaultKind::kill);
  world.start("n1");
  expect_ended(fault, "n1 is another pod now");
}

TEST_F(PodFault, ARestartWaitsForAnotherPodAndSaysSoWhenItsTimeIsOver) {
  world.ignored = {"hold"};
  const auto id = life->inject(FaultKind::restart, "n1", 120).id;
  world.holds[id.value] = {"id-n1", "", Manifests{}};
  life->pass(110s);
  EXPECT_EQ(life->fault(id).state, FaultState::reverting);
  life->pass(80s);
  EXPECT_EQ(life->fault(id).state, FaultState::revert_failed);
  EXPECT_THAT(life->fault(id).reason, HasSubstr("n1 has not been replaced"));
  world.start("n1");
  life->pass(6s);
  EXPECT_EQ(life->fault(id).state, FaultState::reverted);
}

TEST_F(PodFault, APodThatTheKubeletKeepsDownIsReportedInItsWords) {
  const auto id = life->inject(FaultKind::kill, "n1", 10).id;
  life->pass(1s);
  world.at("n1").state = ContainerState::restarting;
  world.at("n1").pod->waiting = "back-off 1m20s";
  life->pass(75s);
  EXPECT_EQ(life->fault(id).state, FaultState::revert_failed);
  EXPECT_THAT(life->fault(id).reason, HasSubstr("n1 is restarting (back-off 1m20s)"));
}

TEST_F(PodFault, AllOthersAreFollowedAndOneThatIsAwayIsWaitedFor) {
  const auto fault = inject(FaultKind::net_isolate);
  const auto addresses = std::exchange(world.at("n3").addresses, {});
  life->pass(6s);
  EXPECT_EQ(life->fault(fault.id).state, FaultState::active);
  world.at("n3").addresses = addresses;
  life->pass(6s);
  EXPECT_EQ(life->fault(fault.id).state, FaultState::active);
  world.at("n3").addresses = {"10.0.0.99"};
  expect_ended(fault, "n3 has another address now");
}

TEST_F(PodFault, WhatSomeoneElseHasEndedIsNotCalledActive) {
  const auto fault = inject(FaultKind::cpu_throttle);
  world.holds_meet_packets = false;
  expect_ended(fault, "the helper that applied it exited");
}

TEST_F(PodFault, WhoHasNoAddressIsLeftOutAndAMachineSNetworkIsLeftAlone) {
  world.at("n3").addresses.clear();
  const auto made = objects(FaultKind::net_bandwidth);
  ASSERT_TRUE(made) << made.error().message;
  EXPECT_THAT(made->objects.at(0),
              AllOf(HasSubstr("n2"), Not(HasSubstr("n3")), HasSubstr("125000bps")));
  world.at("n2").network_of = "host";
  const auto refused = objects(FaultKind::net_isolate);
  ASSERT_FALSE(refused);
  EXPECT_THAT(refused.error().message, HasSubstr("n2 uses the network of its machine"));
}

}  // namespace
}  // namespace faultline::chaos
