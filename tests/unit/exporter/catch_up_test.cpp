// A node that is live again, and lacks the writes that it missed.
#include <gmock/gmock.h>

#include "exporter/questions/restart_plan.hpp"
#include "tests/unit/exporter/asked_cluster.hpp"

namespace faultline::observe {
namespace {

using namespace questions;
using namespace std::chrono_literals;
using test::AskedCluster;
using test::ToyCluster;
using ::testing::HasSubstr;

struct LoadedCluster : AskedCluster {
  explicit LoadedCluster(int nodes = 3) : AskedCluster(nodes, nodes) {}

  /// What n1 counts as a leader; empty: it has no such gauge.
  void leader_shows(std::optional<std::int64_t> snapshots, std::optional<std::int64_t> entries) {
    toy.bend_gauges = [=](sources::NodeVars& vars) {
      if (vars.node_id != NodeId{1}) return;
      vars.followers_in_snapshot = snapshots;
      vars.entries_behind = entries;
    };
  }
  void n2_returns_from(ToyCluster::State state) {
    watch(1s);
    toy.set(2, state);
    watch(20s);
    toy.set(2, ToyCluster::State::up);
  }
  Impact stop(int node) { return ask({NodeId{node}}); }
  [[nodiscard]] const ClusterSnapshot& snapshot() const { return *toy.memory.previous; }
};

class CatchUpAfter : public ::testing::TestWithParam<ToyCluster::State> {};
INSTANTIATE_TEST_SUITE_P(Each, CatchUpAfter,
                         ::testing::Values(ToyCluster::State::killed, ToyCluster::State::paused,
                                           ToyCluster::State::isolated));

TEST_P(CatchUpAfter, NoYesNoPlanAndNotHealedUntilTheLastSnapshotHasArrived) {
  LoadedCluster cluster;
  cluster.n2_returns_from(GetParam());
  cluster.leader_shows(9, 740'000);
  cluster.watch(90s);
  const auto answer = cluster.stop(3);
  EXPECT_EQ(answer.answer, ImpactAnswer::cannot_tell);
  EXPECT_EQ(answer.reasons.front().code, ReasonCode::catching_up);
  EXPECT_THAT(answer.answer_sentence,
              HasSubstr("n2 is still catching up: 9 replicas wait for a snapshot and 740,000"));
  EXPECT_EQ(cluster.snapshot().healing.state, HealingState::waiting);
  EXPECT_EQ(cluster.snapshot().verdict.can_lose_nodes, 0);
  EXPECT_EQ(cluster.stop(2).answer, ImpactAnswer::yes) << "no range relies on it";
  const auto plan = restart_plan(cluster.toy.basis, {}, 1, cluster.toy.now);
  EXPECT_TRUE(plan.batches.empty());
  EXPECT_EQ(plan.wait_for, "Ask again when n2 has caught up");

  cluster.leader_shows(1, 0);  // A new leader does not know how far behind a follower is.
  cluster.watch(15s);
  EXPECT_THAT(cluster.stop(3).answer_sentence,
              HasSubstr("1 replica waits for a snapshot (down from 9)"));
  cluster.leader_shows(0, 900);
  cluster.watch(1s);
  EXPECT_EQ(cluster.stop(3).answer, ImpactAnswer::yes);
  EXPECT_EQ(cluster.snapshot().healing.state, HealingState::healed);
}

TEST_P(CatchUpAfter, ABacklogCountsAlsoForWhoDidNotSeeTheReturn) {
  LoadedCluster cluster;
  cluster.n2_returns_from(GetParam());
  cluster.leader_shows(std::nullopt, 740'000);
  cluster.pass(20s);
  cluster.toy.memory = {};
  cluster.read();
  EXPECT_EQ(cluster.stop(3).reasons.front().code, ReasonCode::catching_up);
}

TEST_P(CatchUpAfter, GaugesThatMayBeOlderThanTheReturnProveNothing) {
  LoadedCluster cluster;
  cluster.n2_returns_from(GetParam());
  cluster.watch(9s);
  EXPECT_EQ(cluster.snapshot().healing.catch_up.state, CatchUpState::checking);
  cluster.watch(2s);
  EXPECT_EQ(cluster.snapshot().healing.catch_up.state, CatchUpState::caught_up);
}

TEST(CatchingUp, LoadAndRebalancingGetAYes) {
  LoadedCluster cluster;
  cluster.leader_shows(2, 8'000);
  cluster.read();
  EXPECT_EQ(cluster.stop(3).answer, ImpactAnswer::yes);
  EXPECT_EQ(cluster.snapshot().verdict.state, VerdictState::available);
  cluster.n2_returns_from(ToyCluster::State::killed);
  cluster.watch(72s);
  EXPECT_THAT(cluster.stop(3).note, HasSubstr("2 pending snapshots for rebalancing"));
}

TEST(CatchingUp, WithoutGaugesAYesWaitsAMinuteAndSaysWhatItRestsOn) {
  LoadedCluster cluster;
  cluster.leader_shows(std::nullopt, std::nullopt);
  cluster.n2_returns_from(ToyCluster::State::killed);
  cluster.watch(45s);
  EXPECT_THAT(cluster.stop(3).answer_sentence, HasSubstr("waits for a minute"));
  cluster.watch(10s);
  const auto answer = cluster.stop(3);
  EXPECT_EQ(answer.answer, ImpactAnswer::yes);
  EXPECT_THAT(answer.note, HasSubstr("the Raft gauges of n1 could not be read"));
}

TEST(CatchingUp, WhatADeadNodeMissesIsNotHeldAgainstTheOthers) {
  LoadedCluster cluster{5};
  cluster.read();
  cluster.toy.set(5, ToyCluster::State::killed);
  cluster.watch(15s);
  cluster.leader_shows(0, 740'000);
  const auto answer = cluster.stop(3);
  EXPECT_EQ(answer.answer, ImpactAnswer::yes) << answer.answer_sentence;
  EXPECT_THAT(answer.note, HasSubstr("also count replicas that are down"));
}

TEST(CatchingUp, FiveVotersCanSpareOneBesideTheNodeThatIsBehind) {
  LoadedCluster cluster{5};
  cluster.n2_returns_from(ToyCluster::State::killed);
  cluster.leader_shows(9, 740'000);
  cluster.watch(15s);
  EXPECT_EQ(cluster.stop(3).answer, ImpactAnswer::yes);
  EXPECT_EQ(cluster.ask({NodeId{3}, NodeId{4}}).answer, ImpactAnswer::cannot_tell);
}

}  // namespace
}  // namespace faultline::observe
