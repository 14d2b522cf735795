// What CONFIGURE ZONE sets for one range, and that its replicas go there.
#include <gtest/gtest.h>

#include "simulator/cluster/zone.hpp"
#include "tests/unit/simulator/cluster/small_cluster.hpp"

namespace faultline::sim::cluster {
namespace {

using Nodes = std::vector<NodeNumber>;

Nodes replicas_of(SmallCluster& cluster, int observer, RangeNumber range) {
  const auto known = cluster.node(observer).local_descriptor(range);
  return known ? known->replicas : Nodes{};
}

void set_zone(SmallCluster& cluster, RangeNumber range, const Zone& zone) {
  ASSERT_TRUE(cluster.write(1, kSystemConfigRange, row_key("zone", range), encode_zone(zone)));
}

TEST(Zone, AllowsNodesThatHaveEveryTier) {
  const Zone zone{1, {"region=eu", "zone=a"}};
  EXPECT_TRUE(allows(zone, "region=eu,zone=a"));
  EXPECT_FALSE(allows(zone, "region=eu,zone=ab")) << "tiers are compared as a whole";
  EXPECT_FALSE(allows(zone, "region=us,zone=a"));
  EXPECT_FALSE(allows(zone, ""));
  EXPECT_TRUE(allows(Zone{}, ""));
}

TEST(Zone, IsReadAsItWasWritten) {
  const auto read = decode_zone(encode_zone({3, {"zone=a"}}));
  ASSERT_TRUE(read);
  EXPECT_EQ(read->replicas, 3);
  EXPECT_EQ(read->constraints, std::vector<std::string>{"zone=a"});
  EXPECT_FALSE(decode_zone("no zone"));
}

TEST(Zone, ARangeWithOneReplicaIsOnTheNodeThatWasAskedForAndStaysThere) {
  SmallCluster cluster(3);
  cluster.run(20);
  ASSERT_EQ(replicas_of(cluster, 1, kTimeSeriesRange).size(), 3U);
  set_zone(cluster, kTimeSeriesRange, {1, {"zone=z3"}});
  ASSERT_GE(
      cluster.run_until(60, [&] { return replicas_of(cluster, 3, kTimeSeriesRange) == Nodes{3}; }),
      0);
  cluster.run(60);
  EXPECT_EQ(replicas_of(cluster, 3, kTimeSeriesRange), Nodes{3}) << "nothing moves it back";
  EXPECT_EQ(cluster.sizes()[1], 1) << "the other ranges have theirs";
}

TEST(Zone, TheSharesOfTheDefaultZoneAreFilledAndKept) {
  SmallCluster cluster(5);
  cluster.run(20);
  const auto has = [&](NodeNumber node) {
    return std::ranges::count(replicas_of(cluster, static_cast<int>(node), kTimeSeriesRange),
                              node) == 1;
  };
  for (const Nodes& wanted : {Nodes{1, 4, 5}, Nodes{2, 3, 5}}) {
    Zone zone{3, {}};
    for (const NodeNumber node : wanted) zone.shares["zone=z" + std::to_string(node)] = 1;
    set_zone(cluster, kDefaultZone, zone);
    const auto is_met = [&] {
      return std::ranges::all_of(wanted, has) &&
             replicas_of(cluster, 5, kTimeSeriesRange).size() == 3;
    };
    ASSERT_GE(cluster.run_until(60, is_met), 0);
    cluster.run(20);
    EXPECT_TRUE(is_met()) << "nothing moves them away";
  }
  EXPECT_EQ(replicas_of(cluster, 1, kLivenessRange).size(), 5U) << "it has a zone of its own";
}

/// Puts the time series on n1, n2 and n3, and returns where they are long after n3 has died.
Nodes after_losing_n3(const std::map<std::string, std::int64_t>& shares) {
  SmallCluster cluster(5);
  cluster.run(20);
  const auto sorted = [&] {
    Nodes nodes = replicas_of(cluster, 1, kTimeSeriesRange);
    std::ranges::sort(nodes);
    return nodes;
  };
  set_zone(cluster, kTimeSeriesRange, {3, {"-zone=z4", "-zone=z5"}});
  EXPECT_GE(cluster.run_until(60, [&] { return sorted() == Nodes{1, 2, 3}; }), 0);
  cluster.kill(3);
  cluster.run(15);
  set_zone(cluster, kTimeSeriesRange, {3, {}, shares});
  cluster.run(420);
  return sorted();
}

TEST(Zone, ADeadReplicaThatAShareNeedsIsNotReplacedElsewhere) {
  EXPECT_EQ(after_losing_n3({{"zone=z1", 1}, {"zone=z3", 1}, {"zone=z4", 1}}), (Nodes{1, 3, 4}));
}

TEST(Zone, AShareThatCannotBeFilledDoesNotHoldUpAnotherReplica) {
  const Nodes nodes = after_losing_n3({{"zone=z1", 1}, {"zone=gone", 1}});
  EXPECT_EQ(nodes.size(), 3U);
  EXPECT_EQ(std::ranges::count(nodes, 3), 0);
}

TEST(Zone, WithTheOnlyReplicaOfTheLivenessRangeEveryNodeIsLost) {
  SmallCluster cluster(3);
  cluster.run(20);
  set_zone(cluster, kLivenessRange, {1, {"zone=z3"}});
  ASSERT_GE(
      cluster.run_until(60, [&] { return replicas_of(cluster, 3, kLivenessRange) == Nodes{3}; }),
      0);
  cluster.run(10);
  ASSERT_EQ(cluster.node(1).livenodes(), 3);
  cluster.kill(3);
  EXPECT_GE(cluster.run_until(12, [&] { return cluster.node(1).livenodes() == 0; }), 0);
  cluster.run(20);
  EXPECT_EQ(cluster.node(2).livenodes(), 0);
}

TEST(Zone, ARangeWhoseOnlyReplicaIsLostIsNotCounted) {
  SmallCluster cluster(3);
  cluster.run(20);
  set_zone(cluster, kTimeSeriesRange, {1, {"zone=z3"}});
  ASSERT_GE(
      cluster.run_until(60, [&] { return replicas_of(cluster, 3, kTimeSeriesRange) == Nodes{3}; }),
      0);
  cluster.kill(3);
  cluster.run(30);
  for (const int survivor : {1, 2}) {
    for (const auto& [store, count] : cluster.node(survivor).allocator().count()) {
      EXPECT_EQ(count.unavailable, 0) << "the false zero of s" << store;
    }
  }
}

}  // namespace
}  // namespace faultline::sim::cluster
