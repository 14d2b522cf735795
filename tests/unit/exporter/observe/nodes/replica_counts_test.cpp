#include <gtest/gtest.h>

#include "tests/unit/exporter/sources/placed.hpp"
#include "tests/unit/exporter/toy_cluster.hpp"

namespace faultline::observe {
namespace {

using test::ToyCluster;
using State = ToyCluster::State;
using std::chrono::seconds;

TEST(ReplicaCounts, OfALostNodeAreThoseOfTheDescriptorsNotOfItsLastGossip) {
  ToyCluster cluster{3, 65};
  cluster.watch(seconds{1});
  cluster.set(3, State::killed);
  cluster.watch(seconds{20});
  auto outdated = *cluster.readings.gossip->part;
  outdated.rows.at(2).ranges = 64;
  cluster.readings.gossip->part = std::make_shared<const sources::GossipView>(outdated);
  EXPECT_EQ(cluster.assemble().nodes.at(2).ranges, 65);
  const auto placed =
      test::with_ranges(*cluster.readings.placement->part,
                        {{.voters = {StoreId{11}}, .ranges = 2, .others = {StoreId{13}}}});
  cluster.readings.placement->part = std::make_shared<const sources::PlacementPart>(placed);
  EXPECT_EQ(cluster.assemble().nodes.at(2).ranges, 67) << "non-voting replicas count, too";
}

TEST(RangesWithoutLease, AreThoseThatNoNodeThatIsUpHolds) {
  ToyCluster cluster{3, 65};
  cluster.watch(seconds{1});
  EXPECT_EQ(cluster.look().ranges_without_lease, 0);
  cluster.set(3, State::killed);
  const auto when_the_others_hold_40 = [&](seconds later) {
    cluster.watch(later);
    auto pages = *cluster.readings.metrics->part;
    for (auto& page : pages.pages) {
      if (page.vars) page.vars->leaseholders = 20;
    }
    cluster.readings.metrics->part = std::make_shared<const sources::MetricsPart>(pages);
    return cluster.assemble().ranges_without_lease;
  };
  EXPECT_EQ(when_the_others_hold_40(seconds{2}), 25);
  EXPECT_EQ(when_the_others_hold_40(seconds{18}), 0) << "idle ranges take a lease when used";
}

TEST(RangesWithoutLease, AreThoseWithoutQuorumOnceTheLeasesOfTwoDeadNodesHaveExpired) {
  ToyCluster cluster{5, 65};
  cluster.watch(seconds{1});
  cluster.set(4, State::killed);
  cluster.set(5, State::killed);
  cluster.watch(seconds{20});
  const auto& snapshot = cluster.look();
  EXPECT_EQ(snapshot.nodes.at(3).leader_ranges, 0);
  EXPECT_GT(snapshot.ranges_unavailable, 0);
  EXPECT_EQ(snapshot.ranges_without_lease, snapshot.ranges_unavailable);
}

TEST(ReplicaCounts, OfADeadNodeWhoseStoresGossipHasForgottenAreCountedInTheDescriptors) {
  ToyCluster cluster{3, 65};
  cluster.watch(seconds{1});
  cluster.set(3, State::killed);
  cluster.watch(seconds{125});
  ASSERT_EQ(cluster.readings.gossip->part->rows.at(2).ranges, 0) << "the false zero";
  const auto stores = cluster.memory.inventory.directory;
  cluster.memory = {};  // The exporter is started again, and finds the node dead.
  EXPECT_EQ(cluster.look().nodes.at(2).ranges, std::nullopt) << "whose stores are they?";
  cluster.memory.inventory.directory = stores;
  const auto& dead = cluster.look().nodes.at(2);
  EXPECT_EQ(dead.ranges, 65);
  EXPECT_EQ(dead.leader_ranges, 0);
  const auto as_read = *cluster.readings.placement;
  cluster.poll();
  const auto healed =
      test::with_ranges({{}, as_read.part->stores}, {{{StoreId{11}, StoreId{12}}, 65}});
  cluster.readings.placement->part = std::make_shared<const sources::PlacementPart>(healed);
  EXPECT_EQ(cluster.assemble().nodes.at(2).ranges, 0) << "moved elsewhere";
  cluster.advance(seconds{301});
  cluster.poll();
  cluster.readings.placement = as_read;
  EXPECT_EQ(cluster.assemble().nodes.at(2).ranges, std::nullopt) << "unknown by now";
}

}  // namespace
}  // namespace faultline::observe
