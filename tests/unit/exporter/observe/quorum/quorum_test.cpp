#include "exporter/observe/quorum/quorum.hpp"

#include <memory>
#include <set>

#include <gtest/gtest.h>

#include "exporter/observe/quorum/placement_cache.hpp"
#include "tests/unit/exporter/sources/placed.hpp"

namespace faultline::observe {
namespace {

sources::PlacementPart placement(const std::vector<test::Placed>& groups) {
  return test::with_ranges({}, groups);
}

std::vector<StoreId> stores(std::initializer_list<std::int64_t> ids) {
  std::vector<StoreId> list;
  for (const auto id : ids) list.push_back(StoreId{id});
  return list;
}

/// Store s is on node s - 10.
const StoreOwners kStores{{StoreId{11}, NodeId{1}},
                          {StoreId{12}, NodeId{2}},
                          {StoreId{13}, NodeId{3}},
                          {StoreId{14}, NodeId{4}},
                          {StoreId{15}, NodeId{5}}};

Quorum count(const sources::PlacementPart& part, const std::set<std::int64_t>& up,
             const StoreOwners& map = kStores) {
  std::set<NodeId> nodes;
  for (const auto number : up) nodes.insert(NodeId{number});
  return count_quorum(part, map, nodes);
}

TEST(QuorumCount, ThreeOfThree) {
  const auto part = placement({{stores({11, 12, 13}), 65}});
  EXPECT_EQ(count(part, {1, 2, 3}).can_lose_nodes, 1);
  EXPECT_EQ(count(part, {1, 2, 3}).at_risk, 0);
  EXPECT_EQ(count(part, {1, 2}).without_quorum, 0);
  EXPECT_EQ(count(part, {1, 2}).underreplicated, 65);
  EXPECT_EQ(count(part, {1, 2}).can_lose_nodes, 0);
  EXPECT_EQ(count(part, {1, 2}).at_risk, 65);
  EXPECT_EQ(count(part, {1}).without_quorum, 65);
}

TEST(QuorumCount, TheWeakestRangeDecidesWhatCanBeLost) {
  const auto part = placement({{stores({11, 12, 13, 14, 15}), 40}, {stores({13, 14, 15}), 25}});
  EXPECT_EQ(count(part, {1, 2, 3, 4, 5}).can_lose_nodes, 1);
  EXPECT_EQ(count(part, {1, 2, 3}).without_quorum, 25);
  EXPECT_EQ(count(part, {1, 2, 3}).at_risk, 40);
  EXPECT_EQ(count(part, {1, 2, 3}).can_lose_nodes, 0);
}

TEST(QuorumCount, RangesAreAtRiskWhicheverNodeTheyDependOn) {
  const auto part = placement({{stores({11, 12, 13}), 12}, {stores({12, 14, 15}), 10}});
  EXPECT_EQ(count(part, {1, 3, 4, 5}).at_risk, 22);
}

TEST(QuorumCount, TwoStoresOfOneNodeGoTogether) {
  const StoreOwners shared{
      {StoreId{1}, NodeId{1}}, {StoreId{2}, NodeId{1}}, {StoreId{3}, NodeId{2}}};
  const auto part = placement({{stores({1, 2, 3}), 5}});
  EXPECT_EQ(count(part, {1, 2}, shared).can_lose_nodes, 0);
  EXPECT_EQ(count(part, {2}, shared).without_quorum, 5);
}

TEST(QuorumCount, ASingleReplicaCanLoseNothing) {
  EXPECT_EQ(count(placement({{stores({11}), 1}}), {1}).can_lose_nodes, 0);
  EXPECT_EQ(count(placement({{stores({11}), 1}}), {2}).without_quorum, 1);
}

// Its node lives, which does not bring the store back.
TEST(QuorumCount, AStoreThatIsGoneIsNoVoterAndNoRiddle) {
  StoreOwners without = kStores;
  without[StoreId{12}].reset();
  const auto part = placement({{stores({11, 12, 13}), 7}, {stores({11, 13, 14}), 2}});
  const auto counted = count(part, {1, 2, 3, 4}, without);
  EXPECT_TRUE(counted.stores_known);
  EXPECT_EQ(counted.underreplicated, 7);
  EXPECT_EQ(counted.at_risk, 7);
  EXPECT_EQ(counted.without_quorum, 0);
  EXPECT_EQ(count(part, {1, 2}, without).without_quorum, 9);
}

TEST(QuorumCount, AnUnknownStoreIsSaidSo) {
  EXPECT_FALSE(count(placement({{stores({99}), 1}}), {1}).stores_known);
}

TEST(PlacementCache, CountsAgainOnlyForAnotherKeyOtherStoresOrNewDescriptors) {
  PlacementCache<int, int, 2> cache;
  auto placement = std::make_shared<const sources::PlacementPart>();
  StoreOwners stores{{StoreId{1}, NodeId{1}}};
  int passes = 0;
  const auto get = [&](int key) {
    return cache.get(placement, stores, key, [&] { return ++passes; });
  };
  EXPECT_EQ(get(1), 1);
  EXPECT_EQ(get(2), 2);
  EXPECT_EQ(get(1), 1);
  EXPECT_EQ(get(3), 3);
  EXPECT_EQ(get(1), 4) << "it keeps only two";
  stores[StoreId{1}].reset();
  EXPECT_EQ(get(1), 5);
  placement = std::make_shared<const sources::PlacementPart>();
  EXPECT_EQ(get(2), 6);
  EXPECT_EQ(get(1), 7) << "the new descriptors have outdated every key";
}

}  // namespace
}  // namespace faultline::observe
