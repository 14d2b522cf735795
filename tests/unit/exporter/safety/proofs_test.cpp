#include "exporter/safety/proofs.hpp"

#include <optional>
#include <set>
#include <type_traits>

#include <gmock/gmock.h>

#include "tests/unit/exporter/observe/problems/advised.hpp"

namespace faultline::test::proofs {
namespace {

using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using State = ToyCluster::State;

static_assert(!std::is_constructible_v<Proof, std::vector<NodeId>, std::string>);

/// Has three nodes on v22.1, of which a test can drain, upgrade and crash each.
struct Upgraded : Advised {
  Upgraded() {
    bend_gossip([this](sources::GossipView& view) {
      for (auto& row : view.rows) {
        row.build_tag = upgraded.contains(row.id) ? "v22.2.1" : "v22.1.9";
        row.draining = row.id == draining;
      }
    });
    steps_after(5s);
  }
  void restart(int node, bool drains, bool on_new_version) {
    if (drains) draining = NodeId{node};
    steps_after(2s);
    toy.set(node, State::killed);
    steps_after(2s);
    draining.reset();
    upgraded.erase(NodeId{node});
    if (on_new_version) upgraded.insert(NodeId{node});
    toy.set(node, State::up);
    steps_after(6s);
  }

  std::set<NodeId> upgraded;
  std::optional<NodeId> draining;
};

TEST(Proofs, AnUpgradeIsTheOperatorsDecision) {
  Upgraded cluster;
  cluster.restart(1, true, true);
  EXPECT_THAT(cluster.steps_after(1min), ElementsAre("Decide on the upgrade of n2 and n3"));
  EXPECT_EQ(cluster.stop(2).answer, YesNo::yes);
  EXPECT_THAT(cluster.action().step.text, HasSubstr("there is no way back to v22.1"));
  EXPECT_THAT(cluster.stop(2).note, testing::Not(HasSubstr("no way back")));
  cluster.restart(2, true, true);
  EXPECT_THAT(cluster.steps_after(1min), ElementsAre("Decide on the upgrade of n3"));
  EXPECT_THAT(cluster.stop(3).note, testing::StartsWith("This major upgrade may finalize itself"));
}

TEST(Proofs, OneCrashOnTheNewVersionHoldsTheUpgradeEvenJustAfterADrain) {
  Upgraded cluster;
  cluster.restart(1, true, true);
  cluster.restart(1, false, true);
  EXPECT_THAT(cluster.steps_after(1min), ElementsAre("Find out why n1 crashed after the upgrade"));
  EXPECT_THAT(cluster.stop(2).answer_sentence, HasSubstr("n1 has failed on its new version"));
  EXPECT_EQ(cluster.stop(1).answer, YesNo::yes) << "it can be rolled back";
  EXPECT_THAT(cluster.steps_after(16min), ElementsAre("Decide on the upgrade of n2 and n3"));
}

TEST(Proofs, FurtherCrashesOnTheNewVersionKeepTheStep) {
  Upgraded cluster;
  cluster.restart(1, true, true);
  for (int i = 0; i < 3; ++i) cluster.restart(1, false, true);
  EXPECT_THAT(cluster.steps_after(1min), ElementsAre("Find out why n1 crashed after the upgrade"));
  EXPECT_NE(cluster.stop(2).answer, YesNo::yes);
}

TEST(Proofs, ARollbackIsNotTurnedAround) {
  Upgraded cluster;
  for (const int node : {1, 2}) cluster.restart(node, true, true);
  cluster.restart(1, true, false);
  EXPECT_THAT(cluster.steps_after(1min), ElementsAre("Decide on the upgrade of n1 and n3"));
  EXPECT_EQ(cluster.stop(2).answer, YesNo::yes);
  cluster.restart(2, true, false);
  EXPECT_THAT(cluster.steps_after(1min), IsEmpty());
}

TEST(Proofs, ADeadMemberComesBeforeTheFinalizationThatItBlocks) {
  auto cluster = LaidOut::in_zones(4, 4);
  cluster.add("/Table/106", {1, 2, 3});
  cluster.known.upgrade.preserve_downgrade_option = "24.3";
  for (const int node : {1, 2, 3, 4}) cluster.node(node).version = "v24.3.9";
  EXPECT_THAT(steps_of(cluster), IsEmpty());
  for (const int node : {1, 2, 3, 4}) cluster.node(node).version = "v25.2.1";
  EXPECT_THAT(steps_of(cluster), ElementsAre("Decide whether to keep the new version"));
  cluster.node(4).state = observe::NodeState::down;
  cluster.node(4).membership = NodeMembership::dead;
  const auto problems = questions::problems_with_proofs(cluster.basis());
  ASSERT_EQ(problems.size(), 1U);
  EXPECT_EQ(judge::step_text(problems.front()),
            "Decide whether n4 is gone for good. It is dead and holds no replicas. While it is a "
            "member, the upgrade cannot be finalized. Decommissioning cannot be undone. If it is "
            "gone for good, ask `faultline can-i decommission n4`");
}

TEST(Proofs, AStoreIsLookedForBeforeItsNodeIsDecommissioned) {
  auto cluster = LaidOut::in_zones(4, 4);
  cluster.add("/Table/106", {1, 2, 3});
  cluster.node(3).state = observe::NodeState::down;
  cluster.node(4).address = cluster.node(3).address;
  EXPECT_THAT(steps_of(cluster), ElementsAre("Look for the old store of n3",
                                             "If n3 is permanently lost, wait for re-replication"))
      << "n4 may get a voter of n3's range at any moment";
}

TEST(Proofs, ANewNodeIsStoppedOnlyByDescriptorsFromWellAfterItsStart) {
  auto cluster = LaidOut::in_zones(6, 6);
  cluster.add("/Table/106", {1, 2, 3, 4, 5});
  cluster.node(3).state = observe::NodeState::down;
  cluster.node(6).address = cluster.node(3).address;
  const auto is_advised = [&] {
    return testing::Value(steps_of(cluster), Contains(HasSubstr("stop n6")));
  };
  const ClusterOffset behind{-1h};
  cluster.known.cluster_clock = behind;
  EXPECT_FALSE(is_advised()) << "its start is not known";
  cluster.node(6).started_at = behind.time_at(*cluster.known.placement_read_at - 1s);
  EXPECT_FALSE(is_advised());
  cluster.node(6).started_at = behind.time_at(*cluster.known.placement_read_at - 5min);
  EXPECT_TRUE(is_advised());
}

/// Has n2 without its store 12, and n4 without its store 14.
LaidOut with_two_missing_stores() {
  auto cluster = LaidOut::in_zones(6, 3);
  for (const int node : {2, 4}) {
    cluster.node(node).lacks_a_store = true;
    cluster.known.stores[StoreId{10 + node}] = std::nullopt;
    cluster.known.missing_stores.push_back({StoreId{10 + node}, NodeId{node}});
  }
  cluster.known.verdict.state = VerdictState::unavailable;
  return cluster;
}

TEST(Proofs, TheNodeIsRestartedWhoseStoreTheOutageNeeds) {
  auto cluster = with_two_missing_stores();
  cluster.add("/Table/106", {1, 12, 3});
  cluster.add("/Table/107", {14, 5, 6});
  cluster.node(5).state = observe::NodeState::down;
  EXPECT_THAT(steps_of(cluster),
              ElementsAre("Start n5", "Restart n4 with all its stores", "Keep n2 running for now"));
  cluster.add("/Table/108", {4, 5, 6});
  EXPECT_THAT(steps_of(cluster), Contains("Restart n4 with all its stores, once n5 is back"));
}

TEST(Proofs, ARestartThatCostsAQuorumIsDescribedAndNotAdvised) {
  auto cluster = with_two_missing_stores();
  cluster.add("/Table/106", {12, 14, 1});
  cluster.add("/Table/107", {2, 14, 1});
  cluster.add("/Table/108", {12, 4, 1});
  EXPECT_THAT(steps_of(cluster),
              ElementsAre("Find the missing store of n2", "Keep n4 running for now"));
}

TEST(Proofs, NoApprovalCountsOnADrainedNodeAndTheStepSaysWhatAPersonCanDo) {
  auto cluster = LaidOut::in_zones(3, 3);
  cluster.add("/Table/106", {1, 2, 3});
  cluster.known.absences = {{NodeId{2}, ReasonCode::draining}, {NodeId{3}, ReasonCode::draining}};
  const auto stop = [&](int node) {
    return questions::impact(cluster.basis(), {node_ids({node}), ImpactFault::stop, {}},
                             LaidOut::kNow)
        .value();
  };
  EXPECT_THAT(steps_of(cluster), ElementsAre("Keep n2 and n3 running for now"));
  for (const int node : {1, 2, 3}) {
    EXPECT_EQ(stop(node).answer, YesNo::no);
    EXPECT_THAT(stop(node).wait_for,
                HasSubstr("stop n3. If you know that nobody will, restart n2."));
  }
  cluster.add("/Table/107", {2});
  EXPECT_THAT(stop(1).wait_for, testing::Not(HasSubstr("restart n2"))) << "it has the only replica";
}

TEST(Proofs, NoNodeIsRestartedWhileACertificateHasExpired) {
  auto cluster = LaidOut::in_zones(3, 3);
  cluster.add("/Table/106", {1, 2, 3});
  cluster.known.absences = {{NodeId{2}, ReasonCode::draining}};
  cluster.known.closed_ports = {{ProblemCode::certificate_expired, {NodeId{2}}}};
  EXPECT_THAT(steps_of(cluster), ElementsAre(HasSubstr("Renew"), "Keep n2 running for now"));
}

TEST(Proofs, AYesNamesACrashedNodeThatItCanDoWithout) {
  auto cluster = LaidOut::in_zones(5, 5);
  cluster.add("/Table/106", {1, 2, 3, 4, 5});
  cluster.node(1).health = {YesNo::no,
                            observed(LaidOut::kNow),
                            {{.code = observe::FactCode::condition,
                              .nodes = node_ids({1}),
                              .problem = ProblemCode::crashed_after_upgrade}}};
  const auto answer =
      questions::impact(cluster.basis(), {node_ids({4}), ImpactFault::stop, {}}, LaidOut::kNow);
  EXPECT_EQ(answer->answer, YesNo::yes);
  EXPECT_THAT(answer->note, HasSubstr("does not rely on n1: n1 has failed on its new version"));
}

}  // namespace
}  // namespace faultline::test::proofs
