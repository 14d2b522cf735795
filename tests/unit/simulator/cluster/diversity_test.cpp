// How replicas are spread over localities where no constraint says so.
#include <map>
#include <set>
#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "tests/unit/simulator/cluster/small_cluster.hpp"

namespace faultline::sim::cluster {
namespace {

/// Each letter is the region of one node. A region has up to three zones.
SmallCluster cluster_in(const std::string& regions, int started) {
  std::vector<std::string> localities;
  for (const char region : regions) {
    localities.push_back(std::string("region=") + region + ",zone=z" +
                         std::to_string(localities.size() % 3));
  }
  return SmallCluster(started, 77, Release::v25_4, 1, localities);
}

bool survives_each_region(SmallCluster& cluster, const std::set<RangeNumber>& left_out = {}) {
  std::map<NodeNumber, std::string> regions;
  for (const auto& node : cluster.node(1).nodes()) {
    regions[node.node] = node.locality.substr(0, node.locality.find(','));
  }
  for (const auto& [id, range] : cluster.descriptors()) {
    if (left_out.contains(id)) continue;
    if (std::ssize(range.replicas) != range.factor) return false;
    std::map<std::string, std::int64_t> held;
    for (const NodeNumber node : range.replicas) {
      if (++held[regions[node]] * 2 > range.factor) return false;
    }
  }
  return true;
}

std::int64_t replica_changes(SmallCluster& cluster) {
  std::int64_t sum = 0;
  for (const auto& [id, range] : cluster.descriptors()) sum += range.generation;
  return sum;
}

TEST(Diversity, TheFirstTierThatDiffersDecides) {
  EXPECT_EQ(diversity_score("region=eu,zone=a", "region=us,zone=a"), kDiversityMax);
  EXPECT_EQ(diversity_score("region=eu,zone=a", "region=eu,zone=b"), kDiversityMax * 2 / 3);
  EXPECT_EQ(diversity_score("region=eu,zone=a", "region=eu,zone=a"), kDiversityMax / 3);
  EXPECT_EQ(diversity_score("region=eu", "region=eu,zone=a"), kDiversityMax / 2);
  EXPECT_EQ(diversity_score("", ""), kDiversityMax);
}

TEST(Diversity, AHurriedClusterSurvivesARegionWithinSeconds) {
  for (const std::string regions : {"aabbcc", "aaabbbccc", "aaaabbbbccc"}) {
    const int count = static_cast<int>(regions.size());
    auto cluster = cluster_in(regions, 3);
    cluster.run(5);
    for (int node = 4; node <= count; ++node) cluster.start(node);
    cluster.node(1).hear("setting/crdbsim.hurry.until",
                         std::to_string(cluster.now() / kSecond + 10));
    cluster.run(8);
    // These two move once they have recorded all other moves, at 40 ms for each write here.
    EXPECT_TRUE(survives_each_region(cluster, {kMetaRange, kRangeLogRange})) << regions;
  }
}

TEST(Diversity, ARegionThatJoinsLateGetsEveryRangeAndKeepsItAlthoughItIsFullest) {
  auto cluster = cluster_in("aaabbbc", 6);
  cluster.run(30);
  ASSERT_FALSE(survives_each_region(cluster));
  cluster.start(7);
  cluster.run(60);
  EXPECT_TRUE(survives_each_region(cluster));
  const auto before = replica_changes(cluster);
  cluster.run(15);
  EXPECT_EQ(replica_changes(cluster), before);
}

}  // namespace
}  // namespace faultline::sim::cluster
