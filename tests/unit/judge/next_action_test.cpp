#include "judge/next_action.hpp"

#include <gmock/gmock.h>

namespace faultline::judge {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

struct NextActionOf : ::testing::Test {
  NextActionOf() {
    for (int id = 1; id <= 5; ++id) {
      auto& one = cluster.nodes.emplace_back();
      one.id = NodeId{id};
      one.address = "db" + std::to_string(id) + ":26257";
      one.status.code = NodeCode::live;
      one.process.state = ProcessState::reachable;
    }
    cluster.verdict.state = VerdictState::available;
    cluster.judgement.ranges_without_quorum = 0;
  }

  NodeView& crash(std::size_t id, std::int64_t at_ms) {
    auto& one = cluster.nodes.at(id - 1);
    one.status.code = NodeCode::down;
    one.status.gone = true;
    one.status.gone_since = from_ms(at_ms);
    one.process.state = ProcessState::unknown;
    cluster.verdict.state = VerdictState::degraded;
    cluster.verdict.can_lose_nodes = 0;
    cluster.ranges_underreplicated = 66;
    return one;
  }
  [[nodiscard]] NextAction action() const { return next_action(cluster).value_or(NextAction{}); }

  ClusterSnapshot cluster;
};

TEST_F(NextActionOf, AHealthyClusterIsNone) { EXPECT_FALSE(next_action(cluster)); }

TEST_F(NextActionOf, ACrashIsToStartTheNode) {
  crash(2, 5'000);
  EXPECT_EQ(action().step.title, "Start n2");
  EXPECT_TRUE(action().unplanned);
  EXPECT_EQ(action().since, from_ms(5'000));
  EXPECT_EQ(action().risk.title, "66 ranges lack a replica");
  EXPECT_THAT(action().risk.text, HasSubstr("No redundancy is left"));
}

TEST_F(NextActionOf, AnOutageNamesAllNodesAndPromisesNoRebuilding) {
  crash(2, 5'000);
  crash(3, 4'000);
  cluster.verdict.state = VerdictState::unavailable;
  cluster.judgement.ranges_without_quorum = 20;
  EXPECT_EQ(action().step.title, "Start n2 and n3");
  EXPECT_EQ(action().since, from_ms(4'000));
  EXPECT_EQ(action().risk.title, "20 ranges have no quorum");
  EXPECT_EQ(action().outlook.title, "The outage goes on");
}

TEST_F(NextActionOf, ANodeThatHangsIsNotToStartIt) {
  crash(2, 5'000).process.state = ProcessState::unresponsive;
  EXPECT_EQ(action().code, ActionCode::check_node);
}

TEST_F(NextActionOf, AReservedNodeIsToWait) {
  crash(2, 5'000);
  cluster.reservations.emplace_back().nodes = {NodeId{2}};
  EXPECT_EQ(action().step.title, "Wait until n2 is back");
  EXPECT_FALSE(action().unplanned);
}

TEST_F(NextActionOf, ACrashBesideOurFaultNamesOnlyTheCrashedNode) {
  crash(2, 5'000).status.ours = true;
  cluster.faults.emplace_back().state = FaultState::active;
  EXPECT_EQ(action().code, ActionCode::wait);
  crash(4, 6'000);
  EXPECT_THAT(action().nodes, ElementsAre(NodeId{4}));
}

TEST_F(NextActionOf, ADeadNodeWithoutReplicasIsNone) {
  crash(2, 5'000).membership = NodeMembership::dead;
  cluster.verdict.state = VerdictState::available;
  EXPECT_FALSE(next_action(cluster));
}

TEST_F(NextActionOf, OneCutLinkNamesBothEnds) {
  cluster.verdict.state = VerdictState::degraded;
  cluster.connectivity.sentence = "n1 and n3 cannot see each other";
  auto& cut = cluster.connectivity.cuts.emplace_back();
  cut.a = NodeId{1};
  cut.b = NodeId{3};
  EXPECT_EQ(action().step.title, "Mend the link between n1 and n3");
}

TEST_F(NextActionOf, UnknownQuorumIsNotToldAsSafe) {
  crash(2, 5'000);
  cluster.judgement.ranges_without_quorum.reset();
  EXPECT_THAT(action().risk.title, HasSubstr("not known"));
}

}  // namespace
}  // namespace faultline::judge
