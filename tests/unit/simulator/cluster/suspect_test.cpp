#include <gtest/gtest.h>

#include "tests/unit/simulator/cluster/small_cluster.hpp"

namespace faultline::sim::cluster {
namespace {

/// Restarts the third of three nodes, and returns the seconds until it has a lease again.
double seconds_without_leases(Release release, bool drains) {
  SmallCluster cluster(3, 77, release);
  cluster.run(40);
  if (drains) cluster.node(3).start_draining(cluster.now());
  cluster.run(2);
  cluster.kill(3);
  // Reads move the leases of a node that has failed.
  for (RangeNumber range = 1; range <= kLastSystemRange; ++range) cluster.read(1, range, "", 20);
  cluster.run(10);
  cluster.start(3);
  return cluster.run_until(60, [&] { return cluster.node(3).allocator().leases_held() > 2; });
}

TEST(Suspect, ANodeThatHasFailedGetsNoLeasesFor30Seconds) {
  EXPECT_NEAR(seconds_without_leases(Release::v25_4, false), 32, 3);
}

TEST(Suspect, ADrainMakesANodeSuspectOnlyInCurrentReleases) {
  EXPECT_NEAR(seconds_without_leases(Release::v25_4, true), 32, 3);
  EXPECT_NEAR(seconds_without_leases(Release::v22_1, true), 3, 3);
}

TEST(SmallClusters, EveryRangeOfOneOrTwoNodesIsUnderReplicated) {
  for (const int nodes : {1, 2}) {
    SmallCluster cluster(nodes, 77, Release::v25_4);
    cluster.run(30);
    EXPECT_EQ(metric_sum(cluster.node(1), "ranges.underreplicated"), 44) << nodes;
  }
}

}  // namespace
}  // namespace faultline::sim::cluster
