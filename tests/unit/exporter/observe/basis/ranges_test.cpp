#include "exporter/observe/basis/ranges.hpp"

#include <gmock/gmock.h>

#include "tests/unit/exporter/toy_cluster.hpp"

namespace faultline::observe {
namespace {

using testing::ElementsAre;
using Counts = std::map<NodeId, std::int64_t>;

/// Store s is on node s - 10. Nodes 1 to 5, of which some are up.
ImpactBasis basis_of_rows(const sql::Rows& rows, const std::set<std::int64_t>& up) {
  ImpactBasis basis;
  basis.anything_read = basis.liveness_known = basis.placement_on = true;
  auto part = sources::parse_placement(rows);
  EXPECT_TRUE(part);
  basis.placement = std::make_shared<const sources::PlacementPart>(std::move(part).value());
  basis.placement_read_at = test::observed(from_ms(1000));
  for (std::int64_t id = 1; id <= 5; ++id) {
    basis.nodes.push_back(
        {NodeId{id}, up.contains(id) ? observe::NodeState::up : observe::NodeState::down});
    basis.stores[StoreId{id + 10}] = NodeId{id};
  }
  return basis;
}

/// Range, voters, first key, non-voters, learners.
const sql::Rows kRows{{"1", "11,12,13", "/Min", "", ""},
                      {"9", "11,12,13", "/Table/106", "", ""},
                      {"4", "12,13,14", "/Table/106/1/1000", "15", ""},
                      {"5", "11,12,13", "/Table/106/1/200", "", "14"},
                      {"6", "13,14,15", "/Table/107", "", ""}};

TEST(Ranges, AreListedInKeyOrderWithTheirTableReplicasAndLeaseholder) {
  const auto basis = basis_of_rows(kRows, {1, 2, 3, 4, 5});
  const sources::RangeLeases leases{{{1, StoreId{12}}, {4, StoreId{14}}, {6, StoreId{99}}},
                                    from_ms(2000)};
  const auto ranges = list_ranges(&basis, &leases, from_ms(3000));
  EXPECT_EQ(ranges.total, 5);
  EXPECT_EQ(ranges.reason, "");
  EXPECT_EQ(ranges.read_at, from_ms(1000));
  EXPECT_EQ(ranges.leases_read_at, from_ms(2000));
  const auto nodes = [](std::initializer_list<std::int64_t> ids) {
    std::vector<NodeId> list;
    for (const auto id : ids) list.push_back(NodeId{id});
    return list;
  };
  EXPECT_THAT(
      ranges.ranges,
      ElementsAre(
          RangeView{1, "system", nodes({1, 2, 3}), NodeId{2}, RangeState::healthy,
                    nodes({1, 2, 3})},
          RangeView{9, "table 106", nodes({1, 2, 3}), {}, RangeState::healthy, nodes({1, 2, 3})},
          RangeView{4, "table 106", nodes({2, 3, 4, 5}), NodeId{4}, RangeState::healthy,
                    nodes({2, 3, 4})},
          RangeView{5, "table 106", nodes({1, 2, 3, 4}), {}, RangeState::moving, nodes({1, 2, 3})},
          RangeView{6, "table 107", nodes({3, 4, 5}), {}, RangeState::healthy, nodes({3, 4, 5})}));
  ASSERT_EQ(ranges.tables.size(), 3U);
  const auto& kv = ranges.tables[1];
  EXPECT_EQ(kv.name, "table 106");
  EXPECT_EQ(kv.ranges, 3);
  EXPECT_EQ(
      kv.replicas,
      (Counts{{NodeId{1}, 2}, {NodeId{2}, 3}, {NodeId{3}, 3}, {NodeId{4}, 2}, {NodeId{5}, 1}}));
  EXPECT_EQ(kv.leases, (Counts{{NodeId{4}, 1}}));
}

TEST(Ranges, TheStateFollowsTheNodesThatAreUpAndALostNodeHoldsNoLease) {
  const auto basis = basis_of_rows(kRows, {1, 2, 3});
  const sources::RangeLeases leases{{{4, StoreId{14}}}, from_ms(2000)};
  const auto ranges = list_ranges(&basis, &leases, from_ms(3000));
  std::vector<RangeState> states;
  for (const auto& range : ranges.ranges) states.push_back(range.state);
  EXPECT_THAT(states,
              ElementsAre(RangeState::healthy, RangeState::healthy, RangeState::underreplicated,
                          RangeState::moving, RangeState::unavailable));
  EXPECT_EQ(ranges.ranges[2].leaseholder, std::nullopt);
  EXPECT_EQ(ranges.tables[2].unavailable, 1);
  EXPECT_EQ(ranges.tables[2].underreplicated, 1) << "without quorum, it misses replicas as well";
  EXPECT_EQ(list_ranges(&basis, nullptr, from_ms(3000)).tables[0].leases, std::nullopt);
}

TEST(Ranges, TheirSumsAreTheHeadlinesNumbersWhateverHappens) {
  using Toy = test::ToyCluster::State;
  test::ToyCluster cluster{5, 60};
  const auto expect_agreement = [&](const ClusterSnapshot& snapshot, const char* when) {
    const auto ranges = list_ranges(&cluster.basis, nullptr, cluster.now);
    std::int64_t unavailable = 0;
    std::int64_t underreplicated = 0;
    for (const auto& table : ranges.tables) {
      unavailable += table.unavailable;
      underreplicated += table.underreplicated;
    }
    EXPECT_EQ(unavailable, snapshot.ranges_unavailable) << when;
    EXPECT_EQ(underreplicated, snapshot.ranges_underreplicated) << when;
  };
  expect_agreement(cluster.watch(std::chrono::seconds{2}), "healthy");
  cluster.set(2, Toy::killed);
  expect_agreement(cluster.watch(std::chrono::seconds{20}), "one lost");
  cluster.set(3, Toy::killed);
  const auto& lost = cluster.watch(std::chrono::seconds{20});
  EXPECT_GT(lost.ranges_unavailable, 0);
  expect_agreement(lost, "two lost");
  cluster.set(3, Toy::up);
  expect_agreement(cluster.watch(std::chrono::seconds{40}), "one is back");
}

TEST(Ranges, AboveTheLimitThereAreOnlySumsAndTheSmallestTablesAreOne) {
  sql::Rows rows;
  std::int64_t id = 0;
  for (int table = 100; table < 160; ++table) {
    for (int i = 0; i < (table < 150 ? 45 : 1); ++i) {
      rows.push_back({std::to_string(++id), "11,12,13", "/Table/" + std::to_string(table)});
    }
  }
  const auto basis = basis_of_rows(rows, {1, 2, 3, 4, 5});
  const auto ranges = list_ranges(&basis, nullptr, from_ms(3000));
  EXPECT_EQ(ranges.total, 2'260);
  EXPECT_TRUE(ranges.ranges.empty());
  ASSERT_EQ(ranges.tables.size(), 51U);
  EXPECT_EQ(ranges.tables.back().name, "other tables");
  EXPECT_EQ(ranges.tables.back().ranges, 10);
  EXPECT_EQ(ranges.tables.front().replicas,
            (Counts{{NodeId{1}, 45}, {NodeId{2}, 45}, {NodeId{3}, 45}}));
}

TEST(Ranges, WithoutDescriptorsTheReasonIsGiven) {
  EXPECT_EQ(list_ranges(nullptr, nullptr, {}).reason, "no node of the cluster is known yet");
  ImpactBasis basis;
  EXPECT_EQ(list_ranges(&basis, nullptr, {}).reason, "the placement collector is off");
  basis.placement_on = true;
  const auto never = list_ranges(&basis, nullptr, {});
  EXPECT_EQ(never.reason, "the range descriptors were never read");
  EXPECT_EQ(never.total, std::nullopt);
}

TEST(Ranges, OfAnUnknownStoreAreNoReasonForAnAlarm) {
  const auto basis = basis_of_rows({{"1", "97,98,99", "/Min"}}, {1, 2, 3, 4, 5});
  const auto ranges = list_ranges(&basis, nullptr, from_ms(3000));
  EXPECT_EQ(ranges.tables[0].unavailable, 0);
  EXPECT_EQ(ranges.reason, "some replicas are on stores of unknown nodes");
}

}  // namespace
}  // namespace faultline::observe
