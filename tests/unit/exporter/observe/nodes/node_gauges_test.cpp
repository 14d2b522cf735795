// What the nodes' gauges know, and neither descriptors nor liveness records do.
#include <gmock/gmock.h>

#include "tests/unit/exporter/safety/asked_cluster.hpp"

namespace faultline::observe {
namespace {

using namespace std::chrono_literals;
using test::ToyCluster;
using ::testing::HasSubstr;

TEST(WantedReplicas, RangesWithAllVotersUpMayStillHaveTooFew) {
  ToyCluster cluster{3, 30};
  cluster.bend_gauges = [](sources::NodeVars& vars) { vars.ranges_underreplicated = 4; };
  const auto& snapshot = cluster.look();
  EXPECT_EQ(snapshot.ranges_underreplicated, 12);
  EXPECT_EQ(snapshot.verdict.state, VerdictState::degraded);
  EXPECT_NE(snapshot.healing.state, HealingState::healed);
  EXPECT_THAT(snapshot.healing.sentence,
              HasSubstr("12 ranges have fewer live replicas than the zone"));
  cluster.bend_gauges = {};
  EXPECT_EQ(cluster.look().ranges_underreplicated, 0);
}

TEST(WantedReplicas, GaugesFromBeforeAReturnDoNotCount) {
  ToyCluster cluster{3, 30};
  cluster.look();
  cluster.set(2, ToyCluster::State::killed);
  EXPECT_EQ(cluster.watch(21s).ranges_underreplicated, 30);
  cluster.set(2, ToyCluster::State::up);
  EXPECT_EQ(cluster.watch(2s).ranges_underreplicated, 0);
}

/// All nodes run and reach each other, and none has renewed its record for half a minute.
VerdictState state_without_liveness(std::int64_t leader_leases) {
  test::AskedCluster cluster;
  cluster.read();
  cluster.toy.bend_gauges = [=](sources::NodeVars& vars) {
    vars.live_nodes = 0;
    vars.leader_leases = leader_leases;
  };
  cluster.bend_gossip([expired = as_cluster(cluster.toy.now)](sources::GossipView& view) {
    for (auto& row : view.rows) row.expires_at = expired;
  });
  cluster.bend = [expire = cluster.bend](Readings& all) {
    expire(all);
    if (!all.process) return;
    auto part = *all.process->part;
    for (auto& probe : part.probes) probe.ready = false;
    all.process->part = std::make_shared<const sources::ProcessPart>(part);
  };
  cluster.watch(30s);
  EXPECT_NE(cluster.ask({NodeId{3}}).answer, YesNo::yes);
  return cluster.toy.memory.previous->verdict.state;
}

TEST(LeaderLeases, MayServeWithoutNodeLiveness) {
  EXPECT_EQ(state_without_liveness(10), VerdictState::settling);
  EXPECT_EQ(state_without_liveness(0), VerdictState::unavailable);
}

}  // namespace
}  // namespace faultline::observe
