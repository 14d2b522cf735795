#include <string>

#include <gtest/gtest.h>

#include "tests/unit/simulator/cluster/small_cluster.hpp"

namespace faultline::sim::cluster {
namespace {

/// After two seconds of a new cluster whose hurry ends so many seconds from its start.
int ranges_with_one_replica(int hurry_seconds) {
  SmallCluster cluster(3);
  const auto until = cluster.now() / 1'000'000'000 + hurry_seconds;
  cluster.node(1).hear("setting/crdbsim.hurry.until", std::to_string(until));
  cluster.run(2);
  int count = 0;
  for (const auto& [range, copy] : cluster.store(1).saved.copies) {
    if (copy.state.descriptor.replicas.size() == 1) ++count;
  }
  return count;
}

TEST(Hurry, ReplicatesANewClusterAtOnceAndEndsByItself) {
  EXPECT_EQ(ranges_with_one_replica(10), 0);
  EXPECT_GT(ranges_with_one_replica(-1), 0);
}

TEST(Hurry, TheGaugesKeepUp) {
  SmallCluster cluster(3);
  cluster.node(1).hear("setting/crdbsim.hurry.until", std::to_string(cluster.now() / kSecond + 10));
  cluster.run(7);
  // Without the hurry they would still be those of the start.
  for (int node = 1; node <= 3; ++node) {
    EXPECT_EQ(metric_sum(cluster.node(node), "replicas"), 44) << node;
    EXPECT_EQ(metric_sum(cluster.node(node), "ranges.underreplicated"), 0) << node;
  }
}

}  // namespace
}  // namespace faultline::sim::cluster
