// Partitions as a real server was recorded in them, and what none of them may do: serve old data.
#include <algorithm>
#include <set>
#include <string>

#include <gtest/gtest.h>

#include "tests/unit/simulator/cluster/small_cluster.hpp"

namespace faultline::sim::cluster {
namespace {

/// Five nodes, and a range on all of them whose lease is not where that of the liveness range is.
struct Partitioned : testing::TestWithParam<Release> {
  Partitioned() {
    cluster.run(60);
    const int liveness = serving(kLivenessRange);
    for (const auto& [number, replica] : cluster.node(1).replicas()) {
      const bool everywhere = replica->descriptor().replicas.size() == 5;
      if (everywhere && serving(number) != liveness && serving(number) != 0) range = number;
    }
  }
  int leaseholder(RangeNumber which) {
    EXPECT_TRUE(cluster.write(1, which, "key", "before", 20));
    return serving(which);
  }
  int serving(RangeNumber which) {
    for (int i = 1; i <= 5; ++i) {
      const Replica* replica = cluster.node(i).replica(which);
      if (replica != nullptr && replica->serves()) return i;
    }
    return 0;
  }
  static int after(int node, int steps = 1) { return (node + steps - 1) % 5 + 1; }
  void cut_off(const std::set<int>& side) {
    for (const int a : side) {
      for (int b = 1; b <= 5; ++b) {
        if (!side.contains(b)) cluster.cut(a, b);
      }
    }
  }
  bool shown(int by, int who) {
    return shown_live(cluster.node(by), cluster.node(who).self(), cluster.now());
  }
  /// "" if there is no answer.
  std::string value_through(int node, double seconds) {
    const auto reply = cluster.read(node, range, "key", seconds);
    return reply && !reply->rows.empty() ? reply->rows.front().second : "";
  }

  RangeNumber range = 0;
  SmallCluster cluster{5, 77, GetParam()};
};
INSTANTIATE_TEST_SUITE_P(Releases, Partitioned, testing::Values(Release::v22_1, Release::v25_4));

// Recorded: each side calls the other not live after 2.6 to 4.2 s. The isolated node then counts 0
// live nodes and answers nothing, the others count 4 and have no error after 8 s. All is live again
// within 6 s of the end.
TEST_P(Partitioned, AnIsolatedNodeCallsTheOthersNotLiveAndServesNothing) {
  const int other = leaseholder(kLivenessRange);
  const int alone = after(other);
  cut_off({alone});
  const double took =
      cluster.run_until(7, [&] { return !shown(other, alone) && !shown(alone, other); });
  EXPECT_GE(took, 2);
  cluster.run(10 - took);
  EXPECT_EQ(cluster.node(alone).livenodes(), 0);
  EXPECT_EQ(cluster.node(other).livenodes(), 4);
  EXPECT_TRUE(cluster.write(other, range, "key", "majority", 6));
  EXPECT_EQ(value_through(alone, 2), "");
  cluster.mend();
  EXPECT_GE(cluster.run_until(6, [&] { return cluster.node(alone).livenodes() == 5; }), 0);
}

// Recorded: with the lease of the liveness range on the small side, no node is live for some
// seconds. So a node that is not cut off can be shown as not live, and rightly.
TEST_P(Partitioned, TheMajorityIsNotLiveEitherUntilItHasTheLeaseOfTheLivenessRange) {
  const int holder = leaseholder(kLivenessRange);
  const int other = after(holder, 2);
  cut_off({holder, after(holder)});
  EXPECT_GE(cluster.run_until(12, [&] { return cluster.node(other).livenodes() < 3; }), 0);
  EXPECT_GE(cluster.run_until(12, [&] { return cluster.node(other).livenodes() == 3; }), 0);
  EXPECT_EQ(cluster.node(holder).livenodes(), 0);
}

// Recorded: no lease moves, and each of the two fails for the ranges that the other leads.
// From v24.1 on, another replica forwards the request.
TEST_P(Partitioned, ACutBetweenTwoNodesMovesNoLease) {
  const int holder = leaseholder(range);
  const int liveness = leaseholder(kLivenessRange);
  const int far = after(holder) == liveness ? after(holder, 2) : after(holder);
  cluster.cut(holder, far);
  const bool forwards = GetParam() >= Release::v24_3;
  EXPECT_EQ(cluster.write(far, range, "key", "around the leaseholder", 15).has_value(), forwards);
  EXPECT_EQ(value_through(liveness, 2), forwards ? "around the leaseholder" : "before");
  EXPECT_EQ(leaseholder(range), holder);
}

TEST_P(Partitioned, AFormerLeaseholderServesNoOldValueWhenItReachesAMajorityAgain) {
  const int former = leaseholder(range);
  cut_off({former});
  ASSERT_TRUE(cluster.write(after(former), range, "key", "majority", 30));
  const int present = serving(range);
  cluster.mend();
  cluster.cut(former, present);
  for (int i = 0; i < 40; ++i) EXPECT_NE(value_through(former, 0.1), "before");
}

// With epoch leases it is the heartbeat that waits for the disk, in the host.
struct WithLeaderLeases : Partitioned {};
INSTANTIATE_TEST_SUITE_P(Releases, WithLeaderLeases, testing::Values(Release::v25_4));

TEST_P(WithLeaderLeases, ANodeWhoseDiskHangsLosesItsLeasesAndKeepsItsConnections) {
  const int stalled = leaseholder(range);
  cluster.node(stalled).set_disk_stalled(true);
  cluster.run(4);
  EXPECT_FALSE(cluster.node(stalled).replica(range)->serves());
  EXPECT_EQ(metric_sum(cluster.node(after(stalled)), "rpc.connection.unhealthy"), 0);
  bool written = false;  // By a client that gives up after 2 s, as the probe does.
  for (int i = 0; i < 4 && !written; ++i) {
    written = cluster.write(after(stalled), range, "key", "elsewhere", 2).has_value();
  }
  EXPECT_TRUE(written);
}

TEST_P(Partitioned, ANodeThatLacksOnlyTheLivenessLeaseholderStaysLiveIfRequestsAreForwarded) {
  const int holder = leaseholder(kLivenessRange);
  const int node = after(holder);
  cluster.cut(holder, node);
  cluster.run(8);
  const auto has_expired = [&] { return !cluster.node(holder).live(cluster.node(node).self()); };
  EXPECT_EQ(cluster.run_until(30, has_expired) < 0, GetParam() == Release::v25_4);
}

}  // namespace
}  // namespace faultline::sim::cluster
