#include "exporter/observe/quorum/quorum_view.hpp"

#include <gmock/gmock.h>

#include "tests/unit/exporter/sources/placed.hpp"
#include "tests/unit/exporter/toy_cluster.hpp"

namespace faultline::observe {
namespace {

using test::ToyCluster;
using State = ToyCluster::State;
using std::chrono::seconds;
using testing::HasSubstr;

/// Goes on for so long with descriptors that cannot be read any more; the last snapshot.
const ClusterSnapshot& without_reading(ToyCluster& cluster, milliseconds duration) {
  auto placement = *cluster.readings.placement;
  placement.health.ok = false;
  placement.health.error = "42501: only users with the ZONECONFIG privilege may";
  for (; duration > milliseconds{0}; duration -= seconds{1}) {
    cluster.advance(seconds{1});
    cluster.poll();
    cluster.readings.placement = placement;
    cluster.assemble();
  }
  return *cluster.memory.previous;
}

TEST(OldDescriptors, OfAClusterThatGoesOnAreOfNoUsePastTheirAge) {
  ToyCluster cluster{5, 50};
  cluster.watch(seconds{1});
  const auto read_at = cluster.now;
  const auto& young = without_reading(cluster, seconds{299});
  EXPECT_EQ(young.verdict.computed.ranges_unavailable, 0);
  EXPECT_EQ(young.verdict.can_lose_nodes, 1);
  EXPECT_EQ(young.ranges_total, 50);
  const auto& old = without_reading(cluster, seconds{2});
  EXPECT_FALSE(old.verdict.computed.valid);
  EXPECT_EQ(old.verdict.computed.ranges_unavailable, std::nullopt);
  EXPECT_EQ(old.verdict.computed.read_at, read_at);
  EXPECT_THAT(old.verdict.computed.reason, HasSubstr("42501")) << "why they are not read again";
  EXPECT_EQ(old.verdict.can_lose_nodes, std::nullopt);
  EXPECT_EQ(old.verdict.state, VerdictState::available);
  EXPECT_EQ(old.ranges_total, std::nullopt);
  EXPECT_EQ(old.ranges_underreplicated, 0) << "the gauges still tell";
}

TEST(OldDescriptors, RaiseNoAlarmWhenNodesGoThatHeldThoseReplicasLongAgo) {
  ToyCluster cluster{5, 50};
  cluster.watch(seconds{1});
  without_reading(cluster, seconds{302});
  cluster.set(4, State::killed);
  cluster.set(5, State::killed);
  const auto& snapshot = without_reading(cluster, seconds{2});
  EXPECT_FALSE(snapshot.verdict.computed.valid) << "an outage does not make them true again";
  EXPECT_EQ(snapshot.verdict.state, VerdictState::unknown);
  const auto& anew = cluster.look();
  EXPECT_EQ(anew.ranges_unavailable, 20);
  EXPECT_EQ(anew.ranges_total, 50);
}

TEST(OldDescriptors, AreKeptThroughAnOutageThatBeganWhileTheyWereYoungAndNoLonger) {
  ToyCluster cluster{3, 65};
  cluster.watch(seconds{1});
  cluster.set(2, State::killed);
  cluster.set(3, State::killed);
  const auto& outage = without_reading(cluster, seconds{900});
  EXPECT_EQ(outage.verdict.state, VerdictState::unavailable);
  EXPECT_EQ(outage.ranges_unavailable, 65);
  EXPECT_EQ(outage.ranges_total, 65);
  cluster.set(2, State::up);
  cluster.set(3, State::up);
  const auto& over = without_reading(cluster, seconds{20});
  EXPECT_FALSE(over.verdict.computed.valid) << over.verdict.sentence;
  EXPECT_EQ(over.verdict.state, VerdictState::available);
  EXPECT_EQ(cluster.look().verdict.can_lose_nodes, 1);
}

TEST(OldDescriptors, OfACompleteOutageAreKeptToo) {
  ToyCluster cluster{3, 65};
  cluster.watch(seconds{1});
  for (int node = 1; node <= 3; ++node) cluster.set(node, State::killed);
  EXPECT_EQ(without_reading(cluster, seconds{1}).verdict.computed.ranges_unavailable, std::nullopt)
      << "a firewall on our side would refuse all connections too";
  for (int node = 1; node <= 3; ++node) cluster.set_container(node, ContainerState::exited);
  EXPECT_EQ(without_reading(cluster, seconds{400}).verdict.computed.ranges_unavailable, 65);
}

TEST(OldDescriptors, OfManyRangesAreReadEveryTenMinutesAndMayBeTwiceAsOld) {
  ToyCluster cluster{3, 3};
  cluster.poll();
  const auto part = test::with_ranges(
      *cluster.readings.placement->part,
      {{{StoreId{11}, StoreId{12}, StoreId{13}}, sources::PlacementSource::kManyRanges}});
  cluster.readings.placement->part = std::make_shared<const sources::PlacementPart>(part);
  EXPECT_EQ(without_reading(cluster, seconds{1'199}).verdict.can_lose_nodes, 1);
  EXPECT_EQ(without_reading(cluster, seconds{2}).verdict.can_lose_nodes, std::nullopt);
}

TEST(OldDescriptors, SayNothingOfStoresThatMayHaveBeenEmptiedSince) {
  ToyCluster cluster{3, 60, 3, 2};
  cluster.watch(seconds{11});
  without_reading(cluster, seconds{302});
  cluster.lose_store(21);
  const auto& snapshot = without_reading(cluster, seconds{30});
  EXPECT_EQ(snapshot.nodes.at(0).stores_missing, std::nullopt);
  EXPECT_EQ(snapshot.verdict.state, VerdictState::available);
  EXPECT_EQ(snapshot.cluster.nodes_up, 3);
}

/// The nodes counted their ranges before they missed the others, and the descriptors cannot be
/// read.
TEST(OldDescriptors, MissingInAnExporterThatStartsDuringAnOutageMakeNoFalseZero) {
  for (const int killed : {1, 2}) {
    for (const seconds ago : {seconds{0}, seconds{3}, seconds{6}, seconds{12}}) {
      ToyCluster cluster{5, 50};
      cluster.watch(seconds{20});
      for (int i = 0; i < killed; ++i) cluster.set(5 - i, State::killed);
      cluster.advance(ago);
      cluster.memory = {};
      for (int step = 0; step < 200; ++step) {
        cluster.advance(milliseconds{200});
        cluster.poll();
        cluster.readings.placement = poll::Reading<sources::PlacementPart>{};
        const auto& snapshot = cluster.assemble();
        const auto under = killed == 1 ? 30 : 40;
        ASSERT_EQ(snapshot.ranges_underreplicated.value_or(under), under) << ago.count() << step;
        if (killed == 1) continue;
        ASSERT_NE(snapshot.ranges_unavailable, 0) << ago.count() << " " << step;
        ASSERT_NE(snapshot.verdict.state, VerdictState::available) << snapshot.verdict.sentence;
        ASSERT_NE(snapshot.verdict.state, VerdictState::degraded) << snapshot.verdict.sentence;
      }
      EXPECT_TRUE(cluster.memory.previous->ranges_underreplicated);
    }
  }
}

}  // namespace
}  // namespace faultline::observe
