#include "exporter/observe/healing/replacement.hpp"

#include <gmock/gmock.h>

#include "exporter/observe/basis/ranges.hpp"
#include "exporter/observe/healing/places.hpp"
#include "exporter/safety/rebuild_forecast.hpp"
#include "tests/unit/exporter/toy_cluster.hpp"

namespace faultline::observe {
namespace {

using std::chrono::seconds;
using test::ToyCluster;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Pair;

/// Describes one range by the nodes of its replicas. Each node has one store with the same id.
struct TestRange {
  std::vector<std::int64_t> voters;
  std::vector<std::int64_t> learners = {};
  std::string key = "/Table/106";
};

/// A cluster whose range descriptors the test writes by hand. Range ids count from 1.
class ReplacementTest : public testing::Test {
 protected:
  void add_nodes(const std::vector<std::string>& localities) {
    for (const auto& locality : localities) {
      const NodeId id{std::ssize(basis.nodes) + 1};
      basis.nodes.push_back({id, NodeState::up});
      basis.nodes.back().locality = locality;
      basis.stores[StoreId{id.value}] = id;
      auto& node = snapshot.nodes.emplace_back();
      node.id = id;
      node.liveness.expires_at = as_cluster(snapshot.at);
    }
  }
  void add_nodes(std::size_t number) { add_nodes(std::vector<std::string>(number)); }
  void set_up(std::size_t node, bool is_up) {
    snapshot.nodes.at(node - 1).up = is_up;
    basis.nodes.at(node - 1).state = is_up ? NodeState::up : NodeState::down;
  }

  void read(const std::vector<TestRange>& ranges) {
    const auto stores = [](const std::vector<std::int64_t>& nodes) {
      std::vector<StoreId> ids;
      ids.reserve(nodes.size());
      for (const auto node : nodes) ids.push_back(StoreId{node});
      return ids;
    };
    sources::PlacementPart part;
    for (const auto& range : ranges) {
      part.groups.add({part.groups.ranges() + 1, range.key, stores(range.voters),
                       stores(range.learners), !range.learners.empty()});
    }
    snapshot.ranges_total = part.groups.ranges();
    basis.placement = std::make_shared<const sources::PlacementPart>(std::move(part));
  }

  Replacement look() {
    snapshot.at += seconds{1};
    memory = follow_replacement(memory, snapshot, basis, {});
    return replacement_of(memory, snapshot, {}).value_or(Replacement{});
  }

  ClusterSnapshot snapshot;
  ImpactBasis basis;
  ReplacementMemory memory;
};

TEST_F(ReplacementTest, TheNodesShowTheCountsOnWhichTheProgressRests) {
  add_nodes(4);
  snapshot.cluster.time_until_store_dead = seconds{1};
  read({{{1, 2, 3}}, {{1, 2, 3}}});
  set_up(2, false);
  look();
  read({{{1, 4, 3}}, {{1, 2, 3}}});
  snapshot.healing.replacement = look();
  snapshot.nodes[1].ranges = 2;
  snapshot.nodes[3].ranges = 0;
  show_counted_replicas(snapshot, basis);
  EXPECT_EQ(snapshot.nodes[1].ranges, 1);
  EXPECT_EQ(snapshot.nodes[3].ranges, 1);
}

TEST_F(ReplacementTest, CountsAReplicaWhenANewOneHasTakenItsPlace) {
  add_nodes(5);
  snapshot.cluster.time_until_store_dead = seconds{45};
  read({{{1, 2, 3}}, {{2, 3, 4}}, {{1, 3, 4}}});
  EXPECT_THAT(look().lost, IsEmpty());
  set_up(2, false);
  const auto down = look();
  EXPECT_EQ(down.total, 2);
  EXPECT_EQ(down.to_come(), 2);
  EXPECT_EQ(down.lost.at(0).dead_at, WallTime{} + seconds{45});

  snapshot.at += seconds{45};
  read({{{1, 2, 3}, {5}}, {{2, 3, 4}}, {{1, 3, 5}}});
  EXPECT_EQ(look().rebuilt, 0) << "a learner is no copy yet, and r3 was only rebalanced";
  read({{{1, 3, 5}}, {{2, 3, 4}}, {{1, 3, 5}}});
  const auto half = look();
  EXPECT_EQ(half.rebuilt, 1);
  EXPECT_EQ(half.total, 2);
  EXPECT_THAT(half.gained, ElementsAre(GainedReplicas{NodeId{5}, 1}));
  EXPECT_THAT(*memory.rebuilt_on, ElementsAre(Pair(1, ElementsAre(NodeId{5}))));
}

TEST_F(ReplacementTest, DoesNotTakeAnEarlyCopyAsTheDeath) {
  add_nodes(5);
  snapshot.cluster.time_until_store_dead = seconds{45};
  read({{{1, 2, 3}}, {{1, 2, 3}}});
  set_up(2, false);
  look();
  EXPECT_FALSE(may_begin_to_copy(memory, as_cluster(snapshot.at)));
  snapshot.at += seconds{34};
  EXPECT_TRUE(may_begin_to_copy(memory, as_cluster(snapshot.at)));
  read({{{1, 4, 3}}, {{1, 2, 3}}});
  EXPECT_EQ(look().rebuilt, 1);
  EXPECT_EQ(look().lost.at(0).dead_at, WallTime{} + seconds{45});
}

TEST_F(ReplacementTest, DoesNotCountAReplicaThatWasRebalancedAsItsNodeWentDown) {
  add_nodes(5);
  snapshot.cluster.time_until_store_dead = seconds{45};
  read({{{1, 2, 3}}, {{1, 2, 3}}});
  set_up(2, false);
  look();
  read({{{1, 4, 3}}, {{1, 2, 3}}});
  const auto counts = look();
  EXPECT_EQ(counts.rebuilt, 0);
  EXPECT_EQ(counts.total, 1);
  EXPECT_THAT(counts.gained, IsEmpty());
}

TEST_F(ReplacementTest, HasNoCountdownWithoutTheClustersSetting) {
  add_nodes(4);
  read({{{1, 2, 3}}});
  set_up(2, false);
  EXPECT_EQ(look().lost.at(0).dead_at, std::nullopt);
}

TEST_F(ReplacementTest, DoesNotCountAReplicaThatWasOnlyRemoved) {
  add_nodes(6);
  read({{{1, 2, 3, 4, 5}}});
  set_up(2, false);
  look();
  read({{{1, 3, 4}}});
  EXPECT_EQ(look().rebuilt, 0);
}

TEST_F(ReplacementTest, GrowsWhenARangeOfTheLostNodeIsSplit) {
  add_nodes(4);
  read({{{1, 2, 3}}});
  set_up(2, false);
  look();
  read({{{1, 4, 3}}, {{1, 2, 3}}});
  const auto counts = look();
  EXPECT_EQ(counts.total, 2);
  EXPECT_EQ(counts.rebuilt, 1);
}

TEST_F(ReplacementTest, KeepsItsCountsForAWhileWhenTheNodeReturnsHalfway) {
  add_nodes(4);
  read({{{1, 2, 3}}, {{1, 2, 3}}});
  set_up(2, false);
  look();
  read({{{1, 4, 3}}, {{1, 2, 3}}});
  look();
  set_up(2, true);
  const auto back = look();
  EXPECT_EQ(back.rebuilt, 1);
  EXPECT_EQ(back.total, 2);
  EXPECT_EQ(back.lost.at(0).back_at, snapshot.at);
  EXPECT_EQ(memory.rebuilt_on, nullptr);
  snapshot.at += seconds{15};
  EXPECT_THAT(look().lost, IsEmpty());
}

TEST_F(ReplacementTest, ForgetsANodeThatReturnsBeforeAnythingWasRebuilt) {
  add_nodes(4);
  read({{{1, 2, 3}}});
  set_up(2, false);
  look();
  set_up(2, true);
  EXPECT_THAT(look().lost, IsEmpty());
}

TEST_F(ReplacementTest, IgnoresADeadNodeThatHoldsNothing) {
  add_nodes(4);
  read({{{1, 2, 3}}});
  set_up(4, false);
  EXPECT_THAT(look().lost, IsEmpty());
}

TEST_F(ReplacementTest, BeginsANewCountForANodeThatIsLostAfterTheRebuilding) {
  add_nodes(5);
  read({{{1, 2, 3}}});
  set_up(2, false);
  look();
  read({{{1, 4, 3}}});
  ASSERT_EQ(look().rebuilt, 1);
  set_up(3, false);
  const auto second = look();
  EXPECT_EQ(second.rebuilt, 0);
  ASSERT_EQ(second.lost.size(), 1U);
  EXPECT_EQ(second.lost.front().node_id, NodeId{3});
}

TEST_F(ReplacementTest, FindsNoFreeNodeAmongThreeNodes) {
  add_nodes(3);
  read({{{1, 2, 3}}, {{1, 2, 3}}});
  const auto places = find_places(basis, {NodeId{2}});
  EXPECT_EQ(places.without_free_node, 2);
  EXPECT_EQ(places.nodes_needed, 1);
  EXPECT_FALSE(places.only_system_ranges);
}

TEST_F(ReplacementTest, FindsNoFreeNodeForTheSystemRangesAmongFiveNodes) {
  add_nodes(5);
  read({{{1, 2, 3, 4, 5}, {}, "/System/NodeLiveness"}, {{1, 2, 3}}});
  Impact asked;
  asked.nodes = {NodeId{2}};
  asked.valid = true;
  basis.time_until_store_dead = seconds{45};
  const auto impact = questions::with_rebuild_forecast(asked, basis);
  EXPECT_EQ(impact.without_free_node, 1);
  EXPECT_EQ(
      impact.rebuild,
      "If n2 stays down for 45 s, the cluster declares it dead and re-replicates 1 of its 2 "
      "replicas to other nodes. 1 replica of system ranges has no node to move to, because the "
      "replicas of a range must be on different nodes. To re-replicate it, add a node.");
  asked.valid = false;
  EXPECT_EQ(questions::with_rebuild_forecast(asked, basis).without_free_node, std::nullopt);
}

TEST_F(ReplacementTest, CountsNoNodeAsFreeThatIsDownDrainingOrFull) {
  add_nodes(6);
  read({{{1, 2, 3}}});
  set_up(4, false);
  basis.absences.push_back({NodeId{5}, ReasonCode::draining});
  EXPECT_EQ(find_places(basis, {NodeId{2}}).without_free_node, 0);
  auto part = *basis.placement;
  part.stores[StoreId{6}] = NodeId{6};
  part.space[StoreId{6}] = {1'000, 40, 960};
  basis.placement = std::make_shared<const sources::PlacementPart>(part);
  EXPECT_EQ(find_places(basis, {NodeId{2}}).without_free_node, 1);
}

TEST_F(ReplacementTest, PromisesNothingWhileTheLivenessRangeHasNoQuorum) {
  add_nodes(6);
  read({{{1, 2, 3}, {}, "/System/NodeLiveness"}, {{2, 4, 5}}});
  EXPECT_EQ(find_places(basis, {NodeId{2}, NodeId{3}}).to_come(), 0);
}

TEST(ReplacementInToyCluster, MarksTheNewReplicasOfEachRange) {
  ToyCluster cluster{5, 50};
  cluster.look();
  cluster.set(2, ToyCluster::State::killed);
  cluster.watch(seconds{20});
  cluster.move_off(2);
  const auto counts = cluster.look().healing.replacement.value_or(Replacement{});
  EXPECT_EQ(counts.counted_by, ReplicaCounter::descriptors);
  EXPECT_EQ(counts.rebuilt, 30);
  EXPECT_EQ(counts.total, 30);
  const auto ranges = list_ranges(&cluster.basis, nullptr, cluster.now).ranges;
  EXPECT_EQ(std::ranges::count_if(ranges, [](auto& one) { return one.rebuilt_on.has_value(); }),
            30);
}

TEST(ReplacementInToyCluster, SaysWhenTheClusterDoesNotTakeItsFreeNodes) {
  ToyCluster cluster{5, 50};
  cluster.look();
  cluster.set(2, ToyCluster::State::killed);
  cluster.advance(seconds{310});
  EXPECT_EQ(cluster.look().healing.replacement.value_or(Replacement{}).to_come(), 30);
  cluster.advance(seconds{100});
  EXPECT_EQ(cluster.look().healing.replacement.value_or(Replacement{}).not_taken, 30);
  const ReplicaPlaces without_n2{cluster.basis, {.decommissioned = {NodeId{2}}}};
  EXPECT_EQ(without_n2.of_leaving().stalled, 30);
}

TEST(ReplacementInToyCluster, FollowsTheGaugesOfALargeClusterUntilTheDescriptorsConfirmThem) {
  ToyCluster cluster{5, 2'500};
  cluster.look();
  cluster.set(2, ToyCluster::State::killed);
  cluster.advance(seconds{290});
  cluster.look();
  const auto old_descriptors = cluster.readings.placement;
  const auto look_without_scan = [&] {
    cluster.advance(seconds{20});
    cluster.poll();
    cluster.readings.placement = old_descriptors;
    return cluster.assemble();
  };
  EXPECT_EQ(look_without_scan().healing.replacement.value_or(Replacement{}).rebuilt, 0);
  cluster.move_off(2);
  const auto by_gauges = look_without_scan();
  const auto counts = by_gauges.healing.replacement.value_or(Replacement{});
  EXPECT_EQ(counts.counted_by, ReplicaCounter::gauges);
  EXPECT_EQ(counts.rebuilt, 1'500);
  EXPECT_FALSE(counts.confirmed);
  EXPECT_EQ(by_gauges.ranges_underreplicated, 1) << "only the descriptors can show a zero";
  EXPECT_THAT(by_gauges.healing.sentence, HasSubstr("being re-replicated"));
  const auto confirmed = cluster.look().healing.replacement.value_or(Replacement{});
  EXPECT_TRUE(confirmed.confirmed);
  EXPECT_EQ(confirmed.rebuilt, 1'500);
}

}  // namespace
}  // namespace faultline::observe
