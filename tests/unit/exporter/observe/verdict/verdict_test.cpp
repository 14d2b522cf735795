#include "exporter/observe/verdict/verdict.hpp"

#include <gmock/gmock.h>

#include "tests/unit/exporter/toy_cluster.hpp"

namespace faultline::observe::verdict_test {
namespace {

using namespace std::chrono_literals;
using test::ToyCluster;
using ::testing::HasSubstr;
using enum ToyCluster::State;

/// Looks once more, after `bend` has changed what was read.
Verdict bent(ToyCluster& cluster, const std::function<void(Readings&)>& bend) {
  cluster.advance(200ms);
  cluster.poll();
  bend(cluster.readings);
  return cluster.assemble().verdict;
}

/// Watches an exporter that has never read descriptors.
Verdict without_descriptors(ToyCluster& cluster, milliseconds duration) {
  Verdict verdict;
  for (; duration > 0ms; duration -= 200ms)
    verdict = bent(cluster, [](Readings& readings) { readings.placement.reset(); });
  return verdict;
}

Verdict with_lost_writes(ToyCluster& cluster, std::int64_t lost, bool lately) {
  return bent(cluster, [&](Readings& readings) {
    sources::ProbePart probe;
    probe.ledger.lost = lost;
    probe.lost_lately = lately;
    readings.probe = test::good(probe, cluster.now);
  });
}

Verdict after_killing(ToyCluster& cluster, std::initializer_list<int> nodes) {
  cluster.watch(11s);
  for (const auto node : nodes) cluster.set(node, killed);
  return cluster.watch(21s).verdict;
}

struct Case {
  const char* name;
  int nodes;
  Verdict (*play)(ToyCluster&);
  VerdictState state;
  const char* sentence;
};

const auto kCases = std::to_array<Case>({
    {"NothingRead", 3, [](ToyCluster& cluster) { return cluster.assemble().verdict; },
     VerdictState::unknown, "Nothing read yet"},
    {"AllWell", 3, [](ToyCluster& cluster) { return after_killing(cluster, {}); },
     VerdictState::available, "Available, can lose 1 more node"},
    {"OneNode", 1, [](ToyCluster& cluster) { return after_killing(cluster, {}); },
     VerdictState::available, "Available, with a single node"},
    {"OneLost", 3, [](ToyCluster& cluster) { return after_killing(cluster, {2}); },
     VerdictState::degraded,
     "Available, but no redundancy is left: 66 ranges cannot lose another replica"},
    {"TwoLost", 3,
     [](ToyCluster& cluster) {
       return after_killing(cluster, {2, 3});
     },
     VerdictState::unavailable, "66 ranges without quorum: 1 of 3 nodes is up"},
    {"AllLost", 3,
     [](ToyCluster& cluster) {
       return after_killing(cluster, {1, 2, 3});
     },
     VerdictState::unreachable, "Cluster unreachable: 0 of 3 nodes respond"},
    {"WithoutDescriptors", 3, [](ToyCluster& cluster) { return without_descriptors(cluster, 11s); },
     VerdictState::available, "Available: 3 of 3 nodes are up"},
    {"OneLostWithoutDescriptors", 3,
     [](ToyCluster& cluster) {
       without_descriptors(cluster, 11s);
       cluster.set(3, killed);
       return without_descriptors(cluster, 60s);
     },
     VerdictState::unknown,
     "Cluster status unknown: 2 of 3 nodes are up, and it is not known which ranges need n3, "
     "because the placement collector is off"},
    {"TwoLostWithoutDescriptors", 3,
     [](ToyCluster& cluster) {
       without_descriptors(cluster, 11s);
       for (const auto node : {2, 3}) cluster.set(node, killed);
       return without_descriptors(cluster, 1s);
     },
     VerdictState::unavailable, "No quorum: 1 of 3 nodes is up"},
    {"Cut", 3,
     [](ToyCluster& cluster) {
       cluster.watch(11s);
       cluster.cut(1, 2);
       return cluster.watch(21s).verdict;
     },
     VerdictState::degraded,
     "Another node may not be safe to stop; n1 and n2 cannot reach each other"},
    {"WritesLost", 3,
     [](ToyCluster& cluster) {
       cluster.watch(11s);
       return with_lost_writes(cluster, 222, true);
     },
     VerdictState::degraded,
     "Available, can lose 1 more node; 222 acknowledged test writes were lost"},
    {"WriteLostLongAgo", 3,
     [](ToyCluster& cluster) {
       cluster.watch(11s);
       return with_lost_writes(cluster, 1, false);
     },
     VerdictState::available,
     "Available, can lose 1 more node; 1 acknowledged test write was lost"},
    {"WritesLostAndNoQuorum", 3,
     [](ToyCluster& cluster) {
       after_killing(cluster, {2, 3});
       return with_lost_writes(cluster, 2, true);
     },
     VerdictState::unavailable,
     "66 ranges without quorum: 1 of 3 nodes is up; 2 acknowledged test writes were lost"},
});

class VerdictOf : public testing::TestWithParam<Case> {};

TEST_P(VerdictOf, Is) {
  ToyCluster cluster{GetParam().nodes, 66, GetParam().nodes};
  const auto verdict = GetParam().play(cluster);
  EXPECT_EQ(verdict.state, GetParam().state) << to_string(verdict.state);
  EXPECT_EQ(verdict.sentence, GetParam().sentence);
}

INSTANTIATE_TEST_SUITE_P(Table, VerdictOf, testing::ValuesIn(kCases),
                         [](const auto& of) { return std::string{of.param.name}; });

TEST(VerdictOfOneReplica, IsAnOutageWhenItsNodeIsDown) {
  ToyCluster cluster{4, 4, 1};
  const auto verdict = after_killing(cluster, {4});
  EXPECT_EQ(verdict.state, VerdictState::unavailable);
  EXPECT_EQ(verdict.sentence, "1 range without quorum: 3 of 4 nodes are up");
}

TEST(VerdictOfASmallCluster, SaysWhatItLacksOnlyIfNothingElseIsWrong) {
  ToyCluster single_replicas{3, 66, 1};
  EXPECT_EQ(after_killing(single_replicas, {}).lacks, "a zone configuration with more replicas");
  ToyCluster whole{3, 66};
  EXPECT_EQ(after_killing(whole, {}).lacks, "");
  EXPECT_EQ(after_killing(whole, {3}).lacks, "");
  for (const auto& [nodes, lacks] : {std::pair{1, "two more nodes"}, {2, "a third node"}}) {
    ToyCluster small{nodes, 66, nodes};
    small.bend_gauges = [](sources::NodeVars& vars) { vars.ranges_underreplicated = 33; };
    EXPECT_EQ(small.watch(60s).verdict.lacks, lacks);
  }
}

TEST(VerdictOfAFlappingNode, DoesNotCountOnItUntilItHasStayedUp) {
  ToyCluster cluster{3, 66};
  cluster.watch(11s);
  for (int times = 0; times < 3; ++times) {
    cluster.set(3, isolated);
    cluster.watch(25s);
    cluster.set(3, up);
    cluster.watch(35s);
  }
  const auto unstable = cluster.look().verdict;
  EXPECT_EQ(unstable.can_lose_nodes, 0);
  EXPECT_THAT(unstable.sentence, HasSubstr("not counting on n3"));
  EXPECT_EQ(cluster.watch(2min).verdict.sentence, "Available, can lose 1 more node");
}

}  // namespace
}  // namespace faultline::observe::verdict_test
