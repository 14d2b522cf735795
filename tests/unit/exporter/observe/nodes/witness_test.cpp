#include "exporter/observe/nodes/liveness.hpp"

#include <gmock/gmock.h>

#include "tests/unit/exporter/toy_cluster.hpp"

namespace faultline::observe {
namespace {

using std::chrono::seconds;

struct WitnessTest : testing::Test {
  test::ToyCluster cluster{3, 65};
  std::map<NodeId, SelfReport> reports;
  WitnessTest() { cluster.poll(); }
  std::vector<Witness> judged() {
    return judge_witnesses(cluster.readings, reports, test::observed(cluster.now));
  }
};

TEST_F(WitnessTest, TwoHealthyNodesAreTwoWitnesses) {
  ASSERT_EQ(judged().size(), 2U);
  EXPECT_TRUE(judged()[0].valid);
  EXPECT_TRUE(any_valid(judged()));
}

TEST_F(WitnessTest, ANodeThatIsNotReadyOrCountsNoLiveNodeIsNone) {
  reports[NodeId{1}].ready = false;
  reports[NodeId{2}].live_nodes = 0;
  EXPECT_FALSE(any_valid(judged()));
  EXPECT_NE(words_of(judged()[0].flaw), "");
}

// GET /health?ready=1 answers 503 for as long as a node is being decommissioned.
TEST_F(WitnessTest, ANodeThatIsNotReadyBecauseItIsLeavingIsStillOne) {
  reports[NodeId{1}].ready = reports[NodeId{2}].ready = false;
  reports[NodeId{2}].leaving = true;
  EXPECT_FALSE(judged()[0].valid);
  EXPECT_TRUE(judged()[1].valid);
  reports[NodeId{2}].live_nodes = 0;
  EXPECT_FALSE(judged()[1].valid) << "it reports itself not live";
}

TEST_F(WitnessTest, ANodeWhoseOwnRecordExpiredIsNone) {
  auto view = *cluster.readings.gossip->part;
  view.rows[0].expires_at = view.database_now;
  cluster.readings.gossip->part = std::make_shared<const sources::GossipView>(view);
  EXPECT_FALSE(judged()[0].valid);
}

// Recorded: an isolated node sees the others fail one by one while it still calls itself live.
TEST_F(WitnessTest, OneThatWasJustCutOffDoesNotOutvoteANodeThatIsReady) {
  auto view = *cluster.readings.gossip->part;
  view.rows[2].expires_at = view.database_now;
  view.rows[2].is_live = false;
  cluster.readings.gossip->part = std::make_shared<const sources::GossipView>(view);
  const auto snapshot = cluster.assemble();
  EXPECT_EQ(snapshot.nodes[2].liveness.state, Liveness::live);
  EXPECT_EQ(snapshot.nodes[2].is_live, true);
}

TEST_F(WitnessTest, WithoutOneANodeThatReportsItselfNotLiveIsNotCountedAsUp) {
  auto process = *cluster.readings.process->part;
  process.probes[0].ready = process.probes[1].ready = false;
  cluster.readings.process->part = std::make_shared<const sources::ProcessPart>(process);
  EXPECT_EQ(cluster.assemble().nodes[0].up, true) << "its record holds, so it is only not ready";
  for (auto* reading : {&cluster.readings.gossip, &cluster.readings.second_gossip}) {
    auto view = *(*reading)->part;
    view.rows[0].expires_at = view.rows[1].expires_at = view.database_now;
    (*reading)->part = std::make_shared<const sources::GossipView>(view);
  }
  const auto snapshot = cluster.assemble();
  EXPECT_EQ(snapshot.nodes[0].up, std::nullopt);
  EXPECT_EQ(snapshot.verdict.state, VerdictState::settling);
}

TEST_F(WitnessTest, OldGossipIsDropped) {
  cluster.now += seconds{11};
  EXPECT_TRUE(judged().empty());
}

}  // namespace
}  // namespace faultline::observe
