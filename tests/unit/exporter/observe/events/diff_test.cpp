#include "exporter/observe/events/diff.hpp"

#include <gmock/gmock.h>

#include "common/cluster/fields.hpp"
#include "tests/unit/exporter/toy_cluster.hpp"

namespace faultline::observe {
namespace {

ClusterSnapshot healthy() {
  test::ToyCluster cluster{3, 65};
  for (int node = 1; node <= 3; ++node) cluster.set_container(node, ContainerState::running);
  return cluster.look();
}

TEST(Diff, NothingChangedIsNoEvent) {
  const auto before = healthy();
  auto after = before;
  after.at += milliseconds{900};
  after.nodes[0].liveness.expires_at = as_cluster(after.at);
  EXPECT_TRUE(test::events_between(&before, after).empty());
  EXPECT_FALSE(differs(before, after)) << "ages alone are no news";
  EXPECT_TRUE(test::events_between(nullptr, after).empty());
}

TEST(Diff, StoppingOneContainerIsOneEventAboutThatNodeWithItsCause) {
  const auto before = healthy();
  auto after = before;
  FaultView fault;
  fault.id = FaultId{"f-17"};
  fault.kind = FaultKind::kill;
  fault.state = FaultState::active;
  fault.target = "crdb-2";
  fault.node_id = NodeId{2};
  after.faults = {fault};
  auto with_fault = before;
  with_fault.faults = {fault};
  after.nodes[1].container.state = ContainerState::exited;
  const auto events = test::events_between(&with_fault, after);
  ASSERT_EQ(events.size(), 1U);
  EXPECT_EQ(events[0].kind, EventKind::container_state);
  EXPECT_EQ(events[0].node_id, NodeId{2});
  EXPECT_EQ(events[0].fault_id, FaultId{"f-17"});
  EXPECT_EQ(events[0].sentence, "n2 container exited");
  EXPECT_EQ(events[0].severity, Severity::warning);
  EXPECT_TRUE(differs(with_fault, after));
}

TEST(Diff, AFaultThatEndedLongAgoExplainsNothing) {
  const auto before = healthy();
  auto after = before;
  FaultView fault;
  fault.id = FaultId{"f-1"};
  fault.state = FaultState::reverted;
  fault.node_id = NodeId{2};
  fault.ended_at = after.at - std::chrono::seconds{40};
  after.faults = {fault};
  auto with_fault = after;
  after.nodes[1].process.state = ProcessState::unreachable;
  after.nodes[1].process.reason = "connection refused";
  const auto events = test::events_between(&with_fault, after);
  ASSERT_EQ(events.size(), 1U);
  EXPECT_EQ(events[0].fault_id, std::nullopt);
  EXPECT_EQ(events[0].sentence, "n2 process unreachable: connection refused");
}

TEST(Diff, ToAndFromUnknownIsTheSourcesStoryNotTheNodes) {
  const auto before = healthy();
  auto after = before;
  after.nodes[1].liveness.state = Liveness::unknown;
  after.nodes[1].process.state = ProcessState::unknown;
  after.nodes[1].container.state = ContainerState::unknown;
  EXPECT_TRUE(test::events_between(&before, after).empty());
  EXPECT_TRUE(differs(before, after));
}

TEST(Diff, AChangeWhileNothingWasKnownIsToldAfterwards) {
  const auto before = healthy();
  auto unsure = before;
  for (auto& node : unsure.nodes) {
    node.liveness.state = Liveness::unknown;
    node.process.state = ProcessState::unknown;
  }
  auto after = before;
  after.nodes[2].liveness.state = Liveness::suspect;
  after.nodes[2].process.state = ProcessState::unreachable;
  NodeHistories known;
  EXPECT_TRUE(diff(&before, unsure, known).empty());
  EXPECT_TRUE(diff(&unsure, unsure, known).empty());
  std::vector<std::string> told;
  for (const auto& event : diff(&unsure, after, known)) told.push_back(event.sentence);
  EXPECT_THAT(told, ::testing::ElementsAre("n3 process unreachable", "n3 is suspect"));
  EXPECT_TRUE(diff(&after, after, known).empty());
}

TEST(Diff, CutsAreToldByTheirLinksAndOnlyIfThereIsNews) {
  const auto cut_from_n1 = [](std::int64_t first, std::int64_t last) {
    ClusterSnapshot snapshot;
    snapshot.connectivity.valid = true;
    for (auto id = first; id <= last; ++id)
      snapshot.connectivity.lasting.emplace_back(NodeId{1}, NodeId{id});
    return snapshot;
  };
  const auto told = [](const ClusterSnapshot& before, const ClusterSnapshot& after) {
    std::string text;
    for (const auto& event : test::events_between(&before, after)) text += event.sentence;
    return text;
  };
  auto whole = cut_from_n1(2, 1);
  EXPECT_EQ(told(whole, cut_from_n1(2, 3)), "n1 cannot reach n2 and n3");
  EXPECT_EQ(told(cut_from_n1(2, 3), cut_from_n1(3, 4)), "n1 cannot reach n3 and n4");
  EXPECT_EQ(told(cut_from_n1(2, 10), cut_from_n1(2, 11)), "n1 cannot reach 10 nodes");
  EXPECT_EQ(told(cut_from_n1(2, 11), cut_from_n1(3, 12)), "") << "it would be the same line";
  EXPECT_EQ(told(cut_from_n1(2, 3), whole), "All nodes can reach each other again");
  whole.connectivity.valid = false;
  EXPECT_EQ(told(cut_from_n1(2, 3), whole), "") << "unknown is not mended";
}

TEST(Diff, AFaultIsToldWithItsTargetAndItsNode) {
  const auto before = healthy();
  auto after = before;
  FaultView fault;
  fault.id = FaultId{"f-3"};
  fault.kind = FaultKind::kill;
  fault.state = FaultState::active;
  fault.target = "crdb-4";
  after.faults = {fault};
  EXPECT_EQ(test::events_between(&before, after).at(0).sentence, "Fault kill of crdb-4 is active");
  after.faults[0].node_id = NodeId{2};
  EXPECT_EQ(test::events_between(&before, after).at(0).sentence,
            "Fault kill of crdb-4 (n2) is active");
}

TEST(Diff, ANodeJoinsWithItsAddressOrWithoutOne) {
  const auto before = healthy();
  auto after = before;
  NodeView joined;
  joined.id = NodeId{4};
  after.nodes.push_back(joined);
  EXPECT_EQ(test::events_between(&before, after).at(0).sentence, "n4 joined");
  after.nodes.back().address = "h:4";
  EXPECT_EQ(test::events_between(&before, after).at(0).sentence, "n4 joined at h:4");
}

TEST(Diff, ANodeThatHasJustComeBackLosesNoLeases) {
  const auto before = healthy();
  auto after = before;
  after.nodes[1].leader_ranges = 0;
  after.nodes[1].ready_since = test::observed(after.at);
  after.nodes[1].serving = false;
  EXPECT_TRUE(test::events_between(&before, after).empty());
}

TEST(Diff, EveryKindOfChangeHasItsEvent) {
  const auto before = healthy();
  auto after = before;
  after.nodes[0].liveness.state = Liveness::dead;
  after.nodes[1].leader_ranges = 0;
  after.verdict.state = VerdictState::unavailable;
  after.verdict.sentence = "14 ranges without quorum";
  after.sources[0].stale = true;
  NodeView joined;
  joined.id = NodeId{4};
  joined.address = "h:4";
  after.nodes.push_back(joined);
  after.nodes.erase(after.nodes.begin() + 2);
  FaultView fault;
  fault.id = FaultId{"f-2"};
  fault.state = FaultState::revert_failed;
  fault.overdue = true;
  after.faults = {fault};
  std::vector<EventKind> kinds;
  for (const auto& event : test::events_between(&before, after)) kinds.push_back(event.kind);
  EXPECT_THAT(kinds, testing::UnorderedElementsAre(
                         EventKind::liveness_state, EventKind::leases_moved, EventKind::verdict,
                         EventKind::source, EventKind::node_joined, EventKind::node_removed,
                         EventKind::fault, EventKind::fault));
}

}  // namespace
}  // namespace faultline::observe
