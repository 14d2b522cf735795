#include "exporter/observe/nodes/standing.hpp"

#include <gmock/gmock.h>

#include "tests/unit/exporter/toy_cluster.hpp"

namespace faultline::observe {
namespace {

using State = test::ToyCluster::State;
using std::chrono::seconds;
using testing::HasSubstr;

/// Five nodes behind one address: the exporter can only connect to n1.
struct OneAddress : testing::Test {
  test::ToyCluster cluster{5, 59};
  void SetUp() override { cluster.reachable = {NodeId{1}}; }
};

TEST_F(OneAddress, OneRenewalAfterTheFirstLookIsEnoughAndAnOlderOneIsNot) {
  cluster.advance(seconds{4});
  cluster.set(5, State::paused);
  for (int second = 0; second < 6; ++second) {
    ASSERT_NE(cluster.watch(seconds{1}).nodes[4].up, true) << second;
  }
  for (std::size_t i = 0; i < 4; ++i) EXPECT_EQ(cluster.memory.previous->nodes[i].up, true) << i;
}

TEST_F(OneAddress, AHealthyClusterIsAvailableOnceEveryRecordHasBeenRenewed) {
  for (int second = 0; second < 60; ++second) {
    const auto& snapshot = cluster.watch(seconds{1});
    const bool settling = second < 11 && snapshot.verdict.state == VerdictState::settling;
    ASSERT_TRUE(settling || snapshot.verdict.state == VerdictState::available)
        << second << snapshot.verdict.sentence;
    ASSERT_EQ(snapshot.cluster.nodes_up, 5);
  }
  const auto& snapshot = *cluster.memory.previous;
  EXPECT_EQ(snapshot.ranges_unavailable, 0);
  EXPECT_THAT(snapshot.verdict.sentence,
              HasSubstr("cannot connect to n2, n3, n4 and n5 from here"));
  EXPECT_EQ(snapshot.nodes.at(1).process.state, ProcessState::unreachable);
  EXPECT_NE(snapshot.nodes.at(1).process.reason, "");
}

TEST_F(OneAddress, NodesThatDiedJustBeforeTheStartAreNeverReportedAsUp) {
  cluster.set(3, State::killed);
  cluster.set(4, State::killed);
  cluster.set(5, State::killed);
  for (int step = 0; step < 100; ++step) {
    cluster.advance(milliseconds{200});
    const auto& snapshot = cluster.look();
    ASSERT_NE(snapshot.verdict.state, VerdictState::available) << step;
    ASSERT_NE(snapshot.ranges_unavailable, 0) << step;
  }
  EXPECT_EQ(cluster.look().verdict.state, VerdictState::unavailable);
}

TEST_F(OneAddress, ALostQuorumIsAnAlarmOnceGossipReportsIt) {
  cluster.watch(seconds{20});
  for (int node = 3; node <= 5; ++node) cluster.set(node, State::killed);
  const auto& soon = cluster.watch(seconds{4});
  EXPECT_EQ(soon.verdict.state, VerdictState::settling);
  EXPECT_NE(soon.ranges_unavailable, 0);
  for (int second = 20; second < 60; ++second) {
    ASSERT_EQ(cluster.watch(seconds{second == 20 ? 16 : 1}).verdict.state,
              VerdictState::unavailable)
        << second;
  }
}

TEST_F(OneAddress, ASilentGatewayIsAnAlarmOnlyWhenItLasts) {
  cluster.watch(seconds{20});
  cluster.set(1, State::paused);
  for (int second = 0; second < 14; ++second) {
    ASSERT_EQ(cluster.watch(seconds{1}).verdict.state, VerdictState::settling) << second;
  }
  EXPECT_EQ(cluster.watch(seconds{2}).verdict.state, VerdictState::unreachable);
}

TEST_F(OneAddress, OneDeadNodeIsNotUpAndNoAlarm) {
  cluster.watch(seconds{20});
  cluster.set(3, State::killed);
  for (int second = 0; second < 40; ++second) {
    ASSERT_NE(cluster.watch(seconds{1}).verdict.state, VerdictState::unavailable);
  }
  const auto& snapshot = *cluster.memory.previous;
  EXPECT_EQ(snapshot.verdict.state, VerdictState::degraded);
  EXPECT_EQ(snapshot.cluster.nodes_up, 4);
  EXPECT_EQ(snapshot.nodes.at(2).is_live, false);
}

TEST_F(OneAddress, NodesThatAnsweredBeforeAreUpAgainOnceTheirRecordsAreRenewed) {
  cluster.reachable.reset();
  cluster.watch(seconds{20});
  cluster.reachable = {NodeId{1}};
  cluster.others_refuse = true;
  EXPECT_EQ(cluster.look().cluster.nodes_up, 1) << "as if they had been killed";
  const auto& snapshot = cluster.watch(seconds{11});
  EXPECT_EQ(snapshot.cluster.nodes_up, 5);
  EXPECT_EQ(snapshot.verdict.state, VerdictState::available);
}

TEST(Standing, ALastRenewalThatArrivesLateIsNoSignOfLife) {
  test::ToyCluster cluster{5, 59};
  cluster.watch(seconds{20});
  const auto node = *std::next(cluster.look().nodes.begin(), 2);
  auto contact = follow_contact({}, node, {}, test::observed(cluster.now));
  auto gone = node;
  gone.process.state = ProcessState::unreachable;
  contact.refused = true;
  contact = follow_contact(contact, gone, {}, test::observed(cluster.now));
  for (int second = 1; second < 9; ++second) {
    const auto now = cluster.now + seconds{second};
    gone.liveness.read_at = now;
    if (second == 5) *gone.liveness.expires_at += milliseconds{4'500};
    contact = follow_contact(contact, gone, {}, test::observed(now));
    ASSERT_EQ(judge_up(gone, contact, test::observed(now)), false) << second;
  }
}

TEST_F(OneAddress, AnExporterThatIsCutOffFromAllKnowsNothingOfTheRanges) {
  cluster.reachable.reset();
  cluster.watch(seconds{20});
  cluster.reachable = std::set<NodeId>{};
  const auto& snapshot = cluster.watch(seconds{30});
  EXPECT_EQ(snapshot.verdict.state, VerdictState::unreachable);
  EXPECT_FALSE(snapshot.verdict.computed.valid);
  EXPECT_EQ(snapshot.ranges_unavailable, std::nullopt);
  EXPECT_EQ(snapshot.ranges_underreplicated, std::nullopt);
}

TEST_F(OneAddress, AFirewallThatBeginsToDropPacketsIsNoAlarm) {
  cluster.reachable.reset();
  cluster.watch(seconds{20});
  cluster.reachable = {NodeId{1}};
  for (int step = 0; step < 100; ++step) {
    cluster.advance(milliseconds{200});
    const auto& snapshot = cluster.look();
    ASSERT_NE(snapshot.verdict.state, VerdictState::unavailable) << step;
    ASSERT_EQ(snapshot.cluster.nodes_up, 5) << step;
  }
  EXPECT_EQ(cluster.look().verdict.state, VerdictState::available);
}

TEST(Mismatch, ChaosdThatReportsRunningNodesAsExitedIsWrong) {
  test::ToyCluster cluster{3, 65};
  for (int node = 1; node <= 3; ++node) cluster.set_container(node, ContainerState::exited);
  const auto& first = cluster.look();
  EXPECT_EQ(first.verdict.state, VerdictState::available);
  EXPECT_EQ(first.cluster.nodes_up, 3);
  EXPECT_EQ(first.nodes.at(0).container.state, ContainerState::unknown);
  EXPECT_THAT(first.verdict.sentence, HasSubstr("chaosd reports n1, n2 and n3 as stopped"));
  EXPECT_EQ(cluster.watch(seconds{30}).verdict.state, VerdictState::available);
}

TEST(Mismatch, ARecordThatIsNotRenewedDoesNotContradictAPausedContainer) {
  test::ToyCluster cluster{3, 65};
  cluster.set(2, State::paused);
  cluster.set_container(2, ContainerState::paused);
  const auto& first = cluster.look();
  EXPECT_NE(first.nodes.at(1).up, true);
  EXPECT_EQ(first.nodes.at(1).container.state, ContainerState::paused);
}

TEST(Mismatch, AContainerThatEndsWhileItsNodeGoesOnIsBelievedForAWhile) {
  test::ToyCluster cluster{3, 65};
  cluster.set_container(2, ContainerState::running);
  cluster.watch(seconds{1});
  cluster.set_container(2, ContainerState::exited);
  EXPECT_EQ(cluster.look().cluster.nodes_up, 2);
  EXPECT_EQ(cluster.watch(seconds{11}).cluster.nodes_up, 3);
}

/// A blip of the liveness range, which follows the death of the node that held its lease: for some
/// seconds no survivor is live.
TEST(IsLive, ChangesOnceWhenANodeDies) {
  test::ToyCluster cluster{3, 65};
  cluster.watch(seconds{20});
  cluster.set(3, State::killed);
  std::vector<std::vector<std::optional<bool>>> seen(3);
  for (int step = 0; step < 150; ++step) {
    cluster.advance(milliseconds{200});
    cluster.poll();
    const bool blip = step >= 25 && step < 60;
    auto process = *cluster.readings.process->part;
    for (auto& probe : process.probes) {
      if (blip && probe.ready) probe.ready = false;
    }
    cluster.readings.process->part = std::make_shared<const sources::ProcessPart>(process);
    const auto& nodes = cluster.assemble().nodes;
    for (std::size_t i = 0; i < 3; ++i) {
      if (seen[i].empty() || seen[i].back() != nodes[i].is_live)
        seen[i].push_back(nodes[i].is_live);
    }
  }
  EXPECT_THAT(seen[0], testing::ElementsAre(true));
  EXPECT_THAT(seen[1], testing::ElementsAre(true));
  EXPECT_THAT(seen[2], testing::ElementsAre(true, false));
}

TEST(Faults, OfASilentChaosdBecomeOverdueAtTheirDeadline) {
  test::ToyCluster cluster{3, 65};
  cluster.set_container(2, ContainerState::running);
  cluster.look();
  ChaosView chaos = *cluster.readings.containers->part;
  FaultView fault;
  fault.id = FaultId{"f-1"};
  fault.state = FaultState::active;
  fault.target = "crdb-2";
  fault.expires_at = cluster.now + seconds{60};
  chaos.faults = {fault};
  auto reading = *cluster.readings.containers;
  reading.part = std::make_shared<const ChaosView>(chaos);
  const auto after = [&](seconds silence) {
    cluster.advance(silence);
    cluster.poll();
    cluster.readings.containers = reading;
    return cluster.assemble().faults.at(0);
  };
  EXPECT_FALSE(after(seconds{30}).overdue);
  EXPECT_TRUE(after(seconds{45}).overdue);
  EXPECT_THAT(after(seconds{1}).reason, HasSubstr("chaosd does not respond"));
}

TEST(Standing, TheLastNodeToProveItselfAtTheStartIsNoAlarm) {
  test::ToyCluster cluster{3, 59};
  cluster.reachable = {NodeId{1}, NodeId{2}};
  for (int second = 0; second < 20; ++second) {
    const auto& snapshot = cluster.watch(seconds{1});
    ASSERT_NE(snapshot.verdict.state, VerdictState::degraded) << second;
    ASSERT_EQ(snapshot.ranges_underreplicated.value_or(0), 0) << second;
  }
  EXPECT_EQ(cluster.look().verdict.state, VerdictState::available);
}

}  // namespace
}  // namespace faultline::observe
