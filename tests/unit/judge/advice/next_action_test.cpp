#include "judge/advice/next_action.hpp"

#include <chrono>

#include <gmock/gmock.h>

#include "judge/advice/steps.hpp"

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
    if (!cluster.problems) cluster.problems = std::vector<Problem>{{ProblemCode::stopped}};
    cluster.problems->front().nodes.push_back(one.id);
    return one;
  }
  [[nodiscard]] NextAction action() { return actions.next(cluster, {}).value_or(NextAction{}); }

  ClusterSnapshot cluster;
  NextActions actions;
};

TEST_F(NextActionOf, AHealthyClusterIsNone) { EXPECT_FALSE(actions.next(cluster, {})); }

TEST_F(NextActionOf, ACrashIsToStartTheNode) {
  crash(2, 5'000);
  EXPECT_EQ(action().step.title, "Start n2");
  EXPECT_TRUE(action().unplanned);
  EXPECT_EQ(action().since, from_ms(5'000));
  EXPECT_EQ(action().risk.title, "66 ranges are missing a replica");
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
  EXPECT_EQ(action().outlook.title, "The outage continues");
}

TEST_F(NextActionOf, OurFaultIsToWaitUnlessItIsOverdueOrRangesNeedItsNode) {
  auto& fault = cluster.faults.emplace_back();
  fault.state = FaultState::active;
  fault.node_id = NodeId{2};
  EXPECT_EQ(action().code, ActionCode::wait);
  fault.overdue = true;
  EXPECT_EQ(action().code, ActionCode::heal_fault);
  EXPECT_FALSE(action().unplanned);
  fault.overdue = false;
  crash(4, 6'000);
  EXPECT_THAT(action().nodes, ElementsAre(NodeId{4}));
  cluster.verdict.state = VerdictState::unavailable;
  EXPECT_EQ(action().step.title, "Start n4");
  EXPECT_EQ(action().steps.value().at(1).step.title, "Heal the fault on n2");
}

TEST_F(NextActionOf, ATotalOutageBesideAFaultOfClientsHasBothSteps) {
  auto& fault = cluster.faults.emplace_back();
  fault.kind = FaultKind::client_reset;
  fault.state = FaultState::active;
  cluster.verdict.state = VerdictState::unreachable;
  EXPECT_EQ(action().step.title, "Check whether the nodes are running");
  EXPECT_EQ(action().steps.value().at(1).step.title, "Wait, or heal the fault");
  EXPECT_TRUE(action().unplanned);
}

TEST_F(NextActionOf, ADecommissioningHasStalledOnlyIfALaterReadingHasTheSameCount) {
  cluster.problems =
      std::vector<Problem>{{ProblemCode::decommissioning, {NodeId{4}}, "", 334, cluster.at}};
  for (int minute = 0; minute < 10; ++minute) {
    EXPECT_EQ(action().code, ActionCode::wait);
    cluster.at += std::chrono::minutes{1};
  }
  cluster.problems->front().seen_at = cluster.at;
  EXPECT_EQ(action().code, ActionCode::check_zones);
}

TEST_F(NextActionOf, ASilentTableIsToFindItsRanges) {
  cluster.verdict.state = VerdictState::unavailable;
  cluster.verdict.cannot_serve = true;
  cluster.verdict.sentence = "bank.cards does not respond";
  EXPECT_EQ(action().step.title, "Find the ranges that cannot serve requests");
  EXPECT_THAT(action().step.text, HasSubstr(".cards does not respond"));
  cluster.table_checks.emplace().tables_silent = 1;
  cluster.healing.catch_up.state = CatchUpState::checking;
  EXPECT_EQ(action().code, ActionCode::wait) << "nodes have just returned";
  cluster.table_checks->disagreement = "bank.cards has quorum, but is silent";
  EXPECT_EQ(action().code, ActionCode::look_closer);
}

TEST_F(NextActionOf, NewReplicasIsToWaitOnlyWhileTheyAreMade) {
  cluster.verdict.state = VerdictState::degraded;
  for (const int left : {30, 20, 10}) {
    cluster.ranges_underreplicated = left;
    EXPECT_EQ(action().code, ActionCode::wait);
    cluster.at += std::chrono::minutes{2};
  }
  EXPECT_EQ(action().code, ActionCode::check_zones);
  EXPECT_FALSE(action().unplanned);
}

TEST_F(NextActionOf, ASingleNodeThatLacksReplicasIsToAddNodes) {
  cluster.nodes.resize(1);
  cluster.cluster.nodes_up = cluster.cluster.nodes_expected = 1;
  cluster.verdict.state = VerdictState::degraded;
  cluster.ranges_underreplicated = 44;
  EXPECT_EQ(action().step.title, "Add two nodes");
}

TEST_F(NextActionOf, SingleReplicasIsToRaiseTheirNumberUnlessTheClusterIsNew) {
  cluster.verdict.state = VerdictState::degraded;
  cluster.verdict.can_lose_nodes = 0;
  cluster.cluster.nodes_up = cluster.cluster.nodes_expected = 5;
  cluster.cluster.contents.replicas_min = 1;
  cluster.nodes.back().started_at = as_cluster(cluster.at);
  EXPECT_EQ(action().code, ActionCode::wait);
  cluster.at += std::chrono::seconds{20};
  EXPECT_EQ(action().step.title, "Raise num_replicas");
}

TEST(Steps, EachHasItsMarksFilledAndOrdersNothingRisky) {
  for (const auto name : kNames<ProblemCode>) {
    const auto text = step_text({parse_enum<ProblemCode>(name).value(), {NodeId{2}}, "Detail."});
    EXPECT_EQ(text.find_first_of("{|}"), std::string::npos) << text;
    for (const auto* order :
         {"Restart ", "restart it", "restart that", "Finish ", "Finalize ", "Decommission "})
      EXPECT_THAT(text, testing::Not(HasSubstr(order)));
    // Only the dry run may be named, because it changes nothing.
    EXPECT_EQ(text.rfind("node decommission"), text.find("node decommission 2 --dry-run")) << text;
    if (text.find("can-i decommission n2") == std::string::npos) continue;
    EXPECT_LT(text.find("cannot be undone"), text.find("can-i decommission")) << text;
  }
}

TEST_F(NextActionOf, UnknownQuorumIsNotToldAsSafe) {
  crash(2, 5'000);
  cluster.judgement.ranges_without_quorum.reset();
  EXPECT_THAT(action().risk.title, HasSubstr("not known"));
}

}  // namespace
}  // namespace faultline::judge
