#include "exporter/observe/problems/problems.hpp"

#include <gmock/gmock.h>

#include "tests/unit/exporter/observe/problems/advised.hpp"

namespace faultline::test::problems {
namespace {

using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using State = ToyCluster::State;

TEST(Problems, AReservedNodeIsRoutineUntilAnOutageNeedsIt) {
  Advised cluster;
  cluster.reserved = {NodeId{3}};
  cluster.toy.set(3, State::killed);
  EXPECT_THAT(cluster.steps_after(20s), ElementsAre("Wait until n3 is back"));
  EXPECT_TRUE(cluster.is_routine());
  cluster.toy.set(2, State::killed);
  EXPECT_THAT(cluster.steps_after(40s),
              ElementsAre("Start n2", "Start n3 despite the reservation"));
  EXPECT_EQ(cluster.action().survivors, node_ids({1}));
  EXPECT_TRUE(cluster.action().unplanned && cluster.state.judgement.incident);
}

TEST(Problems, InAnOutageEachNodeHasItsOwnStep) {
  for (const auto& [state, step] :
       {std::pair{State::paused, "Check the machine of n3"},
        {State::isolated, "Fix the network between n3 and the other nodes"}}) {
    Advised cluster{5};
    cluster.toy.set(2, State::killed);
    cluster.toy.set(3, state);
    EXPECT_THAT(cluster.steps_after(45s), ElementsAre("Start n2", step));
    EXPECT_THAT(cluster.stop(1).wait_for, HasSubstr("Start n2"));
    EXPECT_THAT(cluster.stop(1).wait_for, testing::Not(HasSubstr(step))) << "one step is enough";
  }
}

TEST(Problems, AMissingStoreNeedsARestartWhichComesLastInAnOutage) {
  Advised cluster{3, 3, 2};
  cluster.toy.lose_store(23);
  EXPECT_THAT(cluster.steps_after(40s), ElementsAre("Restart n3 with all its stores"));
  EXPECT_THAT(cluster.stop(1).wait_for, HasSubstr("Restart n3 with all its stores"));
  cluster.toy.set(2, State::killed);
  EXPECT_THAT(cluster.steps_after(30s),
              ElementsAre("Start n2", "Restart n3 with all its stores, once n2 is back"));
  EXPECT_EQ(cluster.action().survivors, node_ids({1}));
}

TEST(Problems, ADrainedNodeIsRestartedOnlyIfTheRangesCanSpareIt) {
  Advised cluster;
  cluster.drain(3);
  EXPECT_THAT(cluster.steps_after(20s), ElementsAre("Restart n3 once it has drained"));
  EXPECT_TRUE(cluster.is_routine());
  cluster.toy.set(2, State::killed);
  EXPECT_THAT(
      cluster.steps_after(20s),
      ElementsAre("Start n2", "If n2 is permanently lost, add a node", "Keep n3 running for now"));
}

TEST(Problems, OneCutLinkNamesBothEnds) {
  Advised cluster{5};
  cluster.toy.cut(1, 3);
  EXPECT_THAT(cluster.steps_after(40s), ElementsAre("Fix the link between n1 and n3"));
}

TEST(Problems, ANodeThatRestartsBesideACutIsNoEndOfIt) {
  Advised cluster{5};
  cluster.toy.cut(1, 3);
  EXPECT_THAT(cluster.steps_after(40s), ElementsAre("Fix the link between n1 and n3"));
  cluster.toy.set(5, State::killed);
  cluster.toy.set(5, State::up);
  cluster.toy.cut(1, 5);
  EXPECT_THAT(cluster.steps_after(4s), testing::Contains("Fix the link between n1 and n3"));
}

TEST(Problems, EachSignOfBadHealthHasTheSameStepInTheActionAndInARefusal) {
  Advised cluster;
  cluster.bend = [](observe::Readings& all) {
    auto part = *all.placement->part;
    part.stores[StoreId{13}] = NodeId{3};
    part.space[StoreId{13}] = {1000, 20, 980};
    all.placement->part = std::make_shared<const sources::PlacementPart>(std::move(part));
  };
  cluster.show([](auto node, Vars& vars) {
    if (node == 3) vars.files_open = vars.files_max = 1000;
  });
  const auto steps = cluster.steps_after(40s);
  EXPECT_THAT(steps,
              ElementsAre("Free or add disk space on n3", "Raise the open file limit on n3"));
  EXPECT_THAT(cluster.stop(1).wait_for, HasSubstr(steps.at(0)));
  EXPECT_THAT(cluster.stop(1).answer_sentence, HasSubstr("open file limit"));
}

TEST(Problems, ADecommissioningIsRoutineEvenIfTheEmptyNodeIsSwitchedOff) {
  Advised cluster{6};
  cluster.toy.decommission(6, sources::Membership::decommissioning);
  EXPECT_THAT(cluster.steps_after(5s), ElementsAre("Wait for the decommissioning of n6"));
  cluster.toy.move_off(6);
  cluster.steps_after(5s);
  cluster.toy.set(6, State::killed);
  for (int i = 0; i < 10; ++i) {
    EXPECT_THAT(cluster.steps_after(3s), ElementsAre("Decide whether n6 is gone for good"));
    EXPECT_TRUE(cluster.is_routine());
  }
}

TEST(Problems, ADeadNodeThatCannotBeDecommissionedIsNotWaitedFor) {
  Advised cluster;
  cluster.toy.decommission(3, sources::Membership::decommissioning);
  cluster.toy.set(3, State::killed);
  EXPECT_THAT(cluster.steps_after(6min), ElementsAre("Add a node, or recommission n3"));
}

TEST(Problems, ANodeThatIsMarkedAsDecommissionedIsAMemberWhileRangesNameIt) {
  Advised cluster{4};
  cluster.toy.set(4, State::killed);
  cluster.steps_after(20s);
  cluster.bend_gossip([](sources::GossipView& view) {
    view.rows.at(3).membership = sources::Membership::decommissioned;
  });
  EXPECT_THAT(cluster.steps_after(30s),
              ElementsAre("If n4 is permanently lost, wait for re-replication"));
  EXPECT_EQ(cluster.state.cluster.nodes_expected, 4);
  EXPECT_EQ(cluster.state.nodes.at(3).liveness.state, Liveness::dead);
  cluster.toy.move_off(4);
  // Unlike the toy, real nodes stop dialling one that is decommissioned.
  cluster.show([](auto /*node*/, Vars& vars) { vars.connections_bad = 0; });
  EXPECT_THAT(cluster.steps_after(30s), IsEmpty());
  EXPECT_EQ(cluster.state.cluster.nodes_expected, 3);
}

TEST(Problems, AHigherReplicationFactorIsRoutine) {
  Advised cluster{5};
  cluster.show([](auto /*node*/, Vars& vars) { vars.ranges_underreplicated = 2; });
  EXPECT_THAT(cluster.steps_after(60s), ElementsAre("Wait until the new replicas are created"));
  EXPECT_TRUE(cluster.is_routine());
}

TEST(Problems, TheStepThatFinalizesAnUpgradeFitsTheSettingsThatHoldIt) {
  auto cluster = LaidOut::in_zones(1, 1);
  const auto step_under = [&](UpgradeSettings settings) {
    cluster.known.upgrade = std::move(settings);
    cluster.node(1).version = "v25.2.1";
    const auto problems = find_problems(cluster.basis());
    return problems.empty() ? "" : problems.at(0).detail;
  };
  const std::string reset = "RESET CLUSTER SETTING cluster.preserve_downgrade_option";
  const std::string set = "SET CLUSTER SETTING version = '25.2'";
  EXPECT_EQ(step_under({"24.3", "", false}), set);
  EXPECT_EQ(step_under({"24.3", "24.3", true}), reset);
  EXPECT_EQ(step_under({"24.3", "24.3", false}), reset + " and then " + set);
  EXPECT_EQ(step_under({"24.3", "", true}), "") << "it finalizes itself";
  EXPECT_EQ(step_under({"25.2", "25.2", false}), "") << "it is prepared for the next upgrade";
  EXPECT_EQ(step_under({"24.3-upgrading-to-25.1-step-004", "", false}), "");
  EXPECT_EQ(step_under({{}, {}, false}), "");
}

TEST(Problems, RangesWithoutAVoterToSpareGetNewNodesAndAreNotShrunk) {
  Advised cluster{5, 5};
  for (const int node : {4, 5}) cluster.toy.set(node, State::killed);
  const std::string add = "If n4 and n5 are permanently lost, add 2 nodes";
  EXPECT_THAT(cluster.steps_after(20s), ElementsAre("Start n4 and n5", add));
  EXPECT_THAT(cluster.stop(3).wait_for, HasSubstr("Start n4 and n5"));
  cluster.toy.decommission(5, sources::Membership::decommissioning);
  EXPECT_THAT(cluster.steps_after(2s), Contains("Recommission n5"));
}

TEST(Problems, AMildFaultExplainsNoFailureOfItsNodeOrOfAnother) {
  for (const auto& [state, step] :
       {std::pair{State::paused, "Check the machine of n1"},
        {State::killed, "Start n1"},
        {State::isolated, "Fix the network between n1 and the other nodes"}}) {
    for (const int target : {1, 2}) {
      Advised cluster{4};
      cluster.inject(FaultKind::net_latency, target).delay = 20ms;
      EXPECT_THAT(cluster.steps_after(5s), ElementsAre("Wait, or heal the fault"));
      cluster.toy.set(1, state);
      const auto steps = cluster.steps_after(40s);
      EXPECT_EQ(steps.front(), step);
      EXPECT_THAT(steps, Contains("Wait, or heal the fault"));
      EXPECT_TRUE(cluster.action().unplanned);
      EXPECT_FALSE(cluster.state.nodes.at(0).status.ours);
      for (const auto& line : cluster.state.judgement.next)
        EXPECT_NE(line.sentence, "n1 is back to normal");
    }
  }
}

TEST(Problems, AFaultHidesNoCutAndNoBadHealthThatItCannotCause) {
  Advised cluster{5};
  cluster.inject(FaultKind::disk_fill, 2);
  cluster.toy.cut(1, 3);
  cluster.show([](auto node, Vars& vars) {
    if (node == 2) vars.files_open = vars.files_max = 1000;
  });
  EXPECT_THAT(cluster.steps_after(40s),
              ElementsAre("Fix the link between n1 and n3", "Raise the open file limit on n2",
                          "Wait, or heal the fault"));
}

TEST(Problems, WhatAFaultMayHaveCausedIsListedAfterIt) {
  Advised cluster{4};
  cluster.inject(FaultKind::net_loss, 1);
  cluster.toy.set(1, State::paused);
  EXPECT_THAT(cluster.steps_after(30s),
              ElementsAre("Wait, or heal the fault", "Check the machine of n1"));
  EXPECT_FALSE(cluster.action().unplanned);
}

TEST(Problems, AKillHidesNoCrashOfTheOtherNodes) {
  Advised cluster;
  for (const int node : {1, 2, 3}) cluster.toy.set_container(node, ContainerState::running);
  cluster.inject(FaultKind::kill, 2);
  const auto kill = [&](int node) {
    cluster.toy.set(node, State::killed);
    cluster.toy.set_container(node, ContainerState::exited);
  };
  kill(2);
  EXPECT_THAT(cluster.steps_after(20s), ElementsAre("Wait, or heal the fault"));
  kill(1);
  kill(3);
  EXPECT_THAT(cluster.steps_after(20s), ElementsAre("Start n1 and n3", "Heal the fault on n2"));
  EXPECT_TRUE(cluster.action().unplanned);
}

TEST(Problems, ASideThatIsCutOffIsNotToldToMendItsOwnLink) {
  Advised cluster{6};
  for (const int here : {3, 6}) {
    for (const int there : {1, 2, 4, 5}) cluster.toy.cut(here, there);
  }
  for (int i = 0; i < 12; ++i)
    EXPECT_THAT(cluster.steps_after(5s), testing::Each(testing::Not(HasSubstr("the link"))));
  EXPECT_EQ(cluster.action().code, ActionCode::mend_network);
}

TEST(Problems, TheLastTroubleOfANodeOutlivesIt) {
  Advised cluster;
  cluster.show([](auto node, Vars& vars) {
    if (node == 3) vars.files_open = vars.files_max = 1000;
  });
  cluster.steps_after(12s);
  cluster.toy.set(3, State::killed);
  EXPECT_THAT(cluster.steps_after(2min), ElementsAre("Raise the open file limit on n3", "Start n3",
                                                     "If n3 is permanently lost, add a node"));
  cluster.show([](auto /*node*/, Vars& /*vars*/) {});
  cluster.toy.set(3, State::up);
  EXPECT_THAT(cluster.steps_after(1min), IsEmpty());
  cluster.toy.set(3, State::killed);
  EXPECT_EQ(cluster.steps_after(20s).front(), "Start n3");
}

TEST(Problems, FreeNodesAreCountedAsTheyAreAfterARecommissioning) {
  auto cluster = LaidOut::in_zones(6, 3);
  cluster.add("/System/tsd", {1, 2, 3, 4, 5});
  cluster.add("/Table/106", {1, 2, 6});
  for (const int node : {4, 5, 6})
    cluster.known.absences.push_back({NodeId{node}, ReasonCode::decommissioning});
  cluster.node(2).state = observe::NodeState::down;
  EXPECT_THAT(steps_of(cluster), ElementsAre("Start n2", HasSubstr("ecommission n4, n5 and n6"),
                                             "If n2 is permanently lost, wait for re-replication"));
}

TEST(Problems, ADeadNodeWithoutReplicasHasNone) {
  auto cluster = LaidOut::in_zones(4, 4);
  cluster.add("/Table/106", {1, 2, 3});
  cluster.node(4).state = observe::NodeState::down;
  cluster.node(4).membership = NodeMembership::dead;
  EXPECT_THAT(steps_of(cluster), IsEmpty());
}

TEST(Problems, ReplicasThatOnlyADeadMemberMakesRangesWantAreNotWaitedFor) {
  auto cluster = LaidOut::in_zones(5, 5);
  cluster.add("/Min", {1, 2, 3});
  cluster.node(4).state = observe::NodeState::down;
  cluster.node(4).membership = NodeMembership::dead;
  cluster.known.underreplicated = 1;
  EXPECT_THAT(steps_of(cluster), ElementsAre("Decide whether n4 is gone for good"));
}

TEST(Problems, ADeadNodeWithTheOnlyReplicaRaisesTheQuestionOfABackup) {
  auto cluster = LaidOut::in_zones(4, 4);
  cluster.add("/Table/106", {1});
  cluster.add("/Table/107", {2, 3, 4});
  cluster.known.verdict.state = VerdictState::unavailable;
  cluster.node(1).state = cluster.node(2).state = observe::NodeState::down;
  EXPECT_THAT(steps_of(cluster), ElementsAre("Start n1 and n2"));
  cluster.node(1).liveness = cluster.node(2).liveness = Liveness::dead;
  EXPECT_THAT(
      steps_of(cluster),
      ElementsAre("Start n1 and n2", "If n1 is permanently lost, decide which data to give up"));
}

TEST(Problems, EachSignNamesGaugesThatAreRead) {
  for (const auto& kind : problem_kinds()) {
    for (const auto gauge : {kind.sign.gauge, kind.sign.percent_of}) {
      EXPECT_EQ(std::ranges::count(sources::kWantedGauges, gauge, &sources::WantedGauge::name),
                gauge.empty() ? 0 : 1)
          << gauge;
    }
  }
}

}  // namespace
}  // namespace faultline::test::problems
