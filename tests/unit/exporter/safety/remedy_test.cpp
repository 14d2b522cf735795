#include "exporter/safety/remedy.hpp"

#include <gmock/gmock.h>

#include "exporter/safety/restart_plan.hpp"
#include "tests/unit/exporter/safety/laid_out.hpp"

namespace faultline::test::remedy {
namespace {

using testing::HasSubstr;
using testing::Not;
using testing::StartsWith;

/// Returns a cluster with one range, which has its voters on the nodes `on`.
LaidOut with_range(int nodes, const std::vector<int>& on) {
  auto cluster = LaidOut::in_zones(nodes, nodes);
  cluster.add("/Table/106", on);
  return cluster;
}

Impact stop(LaidOut& cluster, const std::vector<int>& nodes) {
  const questions::ImpactQuestion question{node_ids(nodes), ImpactFault::stop, {}};
  return impact(cluster.basis(), question, LaidOut::kNow).value();
}

std::string advice(LaidOut& cluster, const std::vector<int>& nodes) {
  const auto answer = stop(cluster, nodes);
  EXPECT_EQ(answer.answer, YesNo::no) << answer.answer_sentence;
  return answer.wait_for;
}

std::string advice_of_plan(LaidOut& cluster) {
  const auto plan = questions::restart_plan(cluster.basis(), {}, 1, LaidOut::kNow);
  EXPECT_EQ(plan.answer, YesNo::no) << plan.reason;
  return plan.wait_for;
}

TEST(Remedy, ANodeThatTheRangesDoNotNeedIsNotWaitedFor) {
  auto cluster = with_range(5, {1, 2, 3});
  cluster.node(5).state = observe::NodeState::down;
  cluster.known.absences = {{NodeId{4}, ReasonCode::reserved}};
  EXPECT_THAT(advice(cluster, {1, 2}),
              StartsWith("Stop them one after another, and ask before each"));
  cluster.node(3).state = observe::NodeState::down;
  EXPECT_THAT(advice(cluster, {1}), StartsWith("Ask again when n3 is up again. "));
  EXPECT_THAT(advice_of_plan(cluster), StartsWith("Ask again when n3 is up again. "));
}

TEST(Remedy, ANodeIsNotWaitedForIfItsReturnWouldNotBeEnough) {
  auto cluster = with_range(4, {1, 2, 3});
  cluster.node(3).state = observe::NodeState::down;
  EXPECT_THAT(advice(cluster, {1, 2}), StartsWith("Stop them one after another"));
  cluster.add("/Table/107", {1});
  EXPECT_TRUE(stop(cluster, {1}).waiting_is_useless);
  EXPECT_THAT(advice_of_plan(cluster), HasSubstr("Raise num_replicas"));
}

TEST(Remedy, NodesThatCanNeverStopTogetherAreNotWaitedFor) {
  auto apart = with_range(5, {1, 2, 3});
  for (const int other : {2, 4}) {
    EXPECT_TRUE(stop(apart, {1, other}).waiting_is_useless);
    EXPECT_THAT(stop(apart, {1, other}).wait_for, HasSubstr("Set num_replicas = 5"));
  }
  apart.known.underreplicated = 1;
  EXPECT_FALSE(stop(apart, {1, 2}).waiting_is_useless) << "the range may be growing to five";
  auto zone = LaidOut::in_zones(6, 3);
  zone.add("/Table/106", {1, 4, 2});
  EXPECT_FALSE(stop(zone, {1, 4}).waiting_is_useless) << "rebalancing takes a replica out";
}

TEST(Remedy, ARefusalHasOneStep) {
  auto three = with_range(3, {1, 2, 3});
  three.node(3).state = observe::NodeState::down;
  EXPECT_EQ(advice(three, {1}),
            "Ask again when n3 is up again. Start n3. If it is already running, check its machine "
            "and network. `faultline status` has the other steps");
}

TEST(Remedy, NoStopLeavesShrinkingRangesWithoutAVoterToSpare) {
  auto cluster = with_range(5, {1, 2, 3, 4, 5});
  cluster.node(5).state = observe::NodeState::down;
  cluster.known.absences = {{NodeId{5}, ReasonCode::decommissioning}};
  EXPECT_EQ(advice(cluster, {4}),
            "Ask again when the decommissioning has ended. Wait for the decommissioning of n5. Its "
            "replicas are moving to other nodes. If that has stalled, `cockroach node recommission "
            "5` cancels it");
  EXPECT_EQ(stop(cluster, {5}).answer, YesNo::yes);
}

TEST(Remedy, AProblemOfStatusCountsAsItsKindDeclares) {
  auto cluster = with_range(3, {1, 2, 3});
  cluster.known.network = {{ProblemCode::links_fail, {NodeId{2}}}};
  EXPECT_THAT(stop(cluster, {1}).answer_sentence,
              StartsWith("some connections of n2 keep failing"));
  EXPECT_THAT(stop(cluster, {1}).wait_for, StartsWith("Fix the network of n2"));
  EXPECT_EQ(stop(cluster, {2}).answer, YesNo::yes);
}

TEST(Remedy, ANodeThatWasReplacedOrRemovedDoesNotReturn) {
  auto replaced = with_range(4, {1, 2, 3});
  replaced.node(3).state = observe::NodeState::down;
  replaced.node(4).address = replaced.node(3).address;
  EXPECT_THAT(advice(replaced, {1}), HasSubstr("these ranges have been re-replicated"));
  auto removed = with_range(3, {1, 2, 3});
  removed.node(3).state = observe::NodeState::down;
  removed.node(3).membership = NodeMembership::dead;
  EXPECT_THAT(advice(removed, {1}), HasSubstr("no node that is up can take one. Add a node"));
  removed.node(2).state = observe::NodeState::down;
  removed.node(2).membership = NodeMembership::dead;
  EXPECT_THAT(advice(removed, {1}), HasSubstr("Restoring a backup"));
}

TEST(Remedy, ReplicasAreWaitedForOnlyIfANodeCanTakeThem) {
  auto two = with_range(2, {1, 2});
  two.known.underreplicated = 1;
  EXPECT_TRUE(stop(two, {1}).waiting_is_useless);
  auto three = with_range(3, {1, 2});
  EXPECT_THAT(advice(three, {1}), HasSubstr("being re-replicated"));
  three.use(3, 99);
  EXPECT_THAT(advice(three, {1}), HasSubstr("Add a node")) << "n3 is full";
}

TEST(Remedy, ASingleNodeNeedsTwoMore) {
  auto one = with_range(1, {1});
  EXPECT_THAT(advice(one, {1}), HasSubstr("Add 2 nodes."));
  EXPECT_THAT(advice_of_plan(one), HasSubstr("Add 2 nodes."));
}

TEST(Remedy, AnOutageThatHidesNodeLivenessHasTheStepsOfStatus) {
  auto cluster = with_range(3, {1, 2, 3});
  cluster.node(2).state = cluster.node(3).state = observe::NodeState::down;
  auto basis = cluster.basis();
  basis.verdict.state = VerdictState::unavailable;
  basis.liveness_known = false;
  const questions::ImpactQuestion question{node_ids({1}), ImpactFault::stop, {}};
  const auto answer = impact(basis, question, LaidOut::kNow).value();
  EXPECT_EQ(answer.answer, YesNo::cannot_tell);
  const auto plan = questions::restart_plan(basis, {}, 1, LaidOut::kNow);
  for (const auto& text : {answer.wait_for, plan.wait_for})
    EXPECT_THAT(text, StartsWith("Ask again when the cluster is available. Start n2 and n3."));
}

TEST(Remedy, RangesThatAreUnderReplicatedElsewhereAreNotWaitedFor) {
  auto cluster = with_range(3, {1});
  cluster.known.underreplicated = 12;
  EXPECT_THAT(advice(cluster, {1}), HasSubstr("Raise their num_replicas to 3"));
  EXPECT_FALSE(stop(cluster, {1}).waiting_is_useless) << "a new cluster begins like this";
}

TEST(Remedy, ADecommissioningIsWaitedForOnlyIfItCanFinish) {
  auto cluster = with_range(4, {1, 2, 3});
  cluster.known.absences = {{NodeId{3}, ReasonCode::decommissioning}};
  EXPECT_THAT(advice(cluster, {1}), StartsWith("Ask again when n3 has no replicas left"));
  cluster.node(4).state = observe::NodeState::down;
  for (const auto& text : {advice(cluster, {1}), advice_of_plan(cluster)}) {
    EXPECT_THAT(
        text, HasSubstr("Add a node, or recommission n3. The decommissioning of n3 cannot finish"));
    EXPECT_THAT(text, HasSubstr("`cockroach node recommission 3`"));
  }
}

TEST(Remedy, ADrainEndsOnlyWithARestart) {
  auto cluster = with_range(3, {1, 2, 3});
  cluster.known.absences = {{NodeId{3}, ReasonCode::draining}};
  EXPECT_THAT(advice(cluster, {1}), StartsWith("Ask again when n3 has been restarted"));
}

TEST(Remedy, WhatOnlyTheUserCanChangeIsNotWaitedFor) {
  auto refused = with_range(3, {1, 2, 3});
  refused.known.placement_on = false;
  refused.known.looks.ranges_refused = true;
  EXPECT_THAT(stop(refused, {1}).wait_for, StartsWith("`faultline doctor` prints the GRANT"));
  EXPECT_TRUE(stop(refused, {1}).waiting_is_useless);
  auto locked_out = with_range(3, {1, 2, 3});
  locked_out.known.looks.chaosd =
      poll::ReadHealth{.error = "chaosd returned 401", .took_ms = 1, .code = ErrorCode::upstream};
  EXPECT_THAT(stop(locked_out, {1}).wait_for, HasSubstr("token for chaosd"));
}

TEST(Remedy, UnderANoEvidenceThatWasNotAwaitedCastsNoDoubtOnANode) {
  auto cluster = with_range(3, {1, 2, 3});
  cluster.node(3).renewed_at = {};
  const auto evidence = [&](const std::vector<int>& nodes) {
    const questions::ImpactQuestion question{
        node_ids(nodes), ImpactFault::stop, {}, SteadyTime{milliseconds{5}}};
    const auto all = impact(cluster.basis(), question, LaidOut::kNow)->conditions;
    return std::ranges::find(all, "voters_live", &SafetyCondition::name)->evidence;
  };
  EXPECT_THAT(evidence({1, 2}), StartsWith("not checked, because "));
  EXPECT_THAT(evidence({1}), Not(HasSubstr("not checked")));
}

}  // namespace
}  // namespace faultline::test::remedy
