#include "exporter/observe/healing/places.hpp"

#include <gmock/gmock.h>

#include "common/report/subjects.hpp"
#include "judge/headline/rebuild.hpp"
#include "tests/unit/exporter/safety/laid_out.hpp"

namespace faultline::test::places {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

observe::NodePlaces places_without(LaidOut& cluster, const std::vector<int>& down) {
  std::set<NodeId> lost;
  for (const int node : down) {
    cluster.node(node).state = observe::NodeState::down;
    lost.insert(NodeId{node});
  }
  return observe::ReplicaPlaces{cluster.basis()}.of_nodes(lost);
}

bool can_leave(LaidOut& cluster, int node) {
  const auto found =
      observe::ReplicaPlaces{cluster.basis(), {.decommissioned = {NodeId{node}}}}.of_leaving();
  return found.without_quorum + found.without_place + found.in_doubt + found.shrink_unsafely == 0;
}

/// Returns a database that survives zone failures: its voters are in eu, and each other region has
/// a non-voter.
LaidOut multi_region() {
  LaidOut cluster{{"region=eu,zone=a", "region=eu,zone=b", "region=eu,zone=c", "region=us,zone=a",
                   "region=us,zone=b", "region=ap,zone=a"}};
  cluster.add("/Table/106", {1, 2, 3}, {4, 6});
  cluster.configure(106, {"num_replicas = 5", "num_voters = 3",
                          "constraints = '{+region=ap: 1, +region=eu: 1, +region=us: 1}'",
                          "voter_constraints = '[+region=eu]'"});
  return cluster;
}

TEST(ReplicaPlaces, AVoterStaysInTheRegionOfTheVoters) {
  auto cluster = multi_region();
  const auto counts = observe::find_places(cluster.basis(), {NodeId{3}});
  EXPECT_EQ(counts.to_come(), 0);
  EXPECT_THAT(judge::advice_on_places(counts), HasSubstr("add a node in region eu"));
}

TEST(ReplicaPlaces, AHiddenConfigurationLeavesTheForecastInDoubt) {
  auto cluster = multi_region();
  cluster.hide_tables();
  const auto counts = observe::find_places(cluster.basis(), {NodeId{3}});
  EXPECT_EQ(counts.without_free_node, 0);
  EXPECT_EQ(counts.in_doubt, 1);
  EXPECT_THAT(judge::advice_on_places(counts), HasSubstr("that Faultline cannot see"));
  EXPECT_EQ(report::more_nodes(places_without(cluster, {3}).to_end_doubt),
            "a node in region eu, zone c");
}

TEST(ReplicaPlaces, EachSystemRangeFollowsItsOwnZone) {
  LaidOut cluster{{"region=eu", "region=eu", "region=eu", "region=us"}};
  for (const auto* key : {"/Min", "/System/NodeLiveness", "/System/NodeLivenessMax", "/System/tsd",
                          "/Table/3", "/Table/17"})
    cluster.add(key, {1, 2, 3});
  const auto in_eu = zone_config({"num_replicas = 3", "constraints = '[+region=eu]'"});
  const auto stuck = [&] { return places_without(cluster, {3}).without_place; };
  EXPECT_EQ(stuck(), 0);
  std::int64_t ranges = 0;
  for (const auto id : {sources::kMetaZone, sources::kLivenessZone, sources::kSystemZone,
                        sources::kTimeseriesZone}) {
    cluster.zones.named[id] = in_eu;
    EXPECT_EQ(stuck(), ++ranges);
  }
  cluster.zones.databases["system"] = in_eu;
  EXPECT_EQ(stuck(), 6);
}

TEST(ReplicaPlaces, ANonVoterStaysInItsOwnRegion) {
  auto cluster = multi_region();
  const auto places = places_without(cluster, {3, 4, 6});
  EXPECT_EQ(places.replicas.without_free_node, 2);
  EXPECT_EQ(report::more_nodes(places.needed), "a node in region ap and a node in region eu");
}

TEST(ReplicaPlaces, ANodeForOneRegionAlsoServesRangesThatMayGoAnywhere) {
  auto cluster = multi_region();
  cluster.add("/Min", {1, 2, 3, 4, 6});
  EXPECT_EQ(report::more_nodes(places_without(cluster, {3, 5}).needed), "a node in region eu");
}

TEST(ReplicaPlaces, ANonVoterThatIsNoLongerWantedIsPromoted) {
  auto cluster = LaidOut::in_zones(4, 4);
  cluster.add("/Table/106", {1, 2, 3}, {4});
  EXPECT_TRUE(can_leave(cluster, 3));
}

TEST(ReplicaPlaces, FiveVotersNeedNoNewNodeOnceOneOfFiveNodesLeaves) {
  auto cluster = LaidOut::in_zones(5, 5);
  cluster.add("/Min", {1, 2, 3, 4, 5});
  EXPECT_EQ(places_without(cluster, {5}).without_place, 1);
  cluster.known.absences = {{NodeId{5}, ReasonCode::decommissioning}};
  EXPECT_THAT(places_without(cluster, {5}).needed, IsEmpty());
}

TEST(ReplicaPlaces, AVoterThatIsDownOrBehindIsNoneToSpare) {
  auto cluster = LaidOut::in_zones(5, 5);
  cluster.add("/Min", {1, 2, 3, 4, 5});
  cluster.node(5).state = observe::NodeState::down;
  EXPECT_TRUE(can_leave(cluster, 5));
  cluster.node(4).caught_up.state = YesNo::no;
  EXPECT_FALSE(can_leave(cluster, 5));
  cluster.node(4).state = observe::NodeState::down;
  EXPECT_FALSE(can_leave(cluster, 4));
  EXPECT_FALSE(can_leave(cluster, 5));
}

TEST(ReplicaPlaces, EvenAnEmptyNodeStaysIfRangesWouldShrinkWithoutIt) {
  auto cluster = LaidOut::in_zones(6, 6);
  cluster.add("/Min", {1, 2, 3, 4, 5});
  for (const int node : {4, 5, 6}) cluster.node(node).state = observe::NodeState::down;
  EXPECT_TRUE(can_leave(cluster, 6));
  EXPECT_FALSE(can_leave(cluster, 5));
  cluster.known.absences = {{NodeId{5}, ReasonCode::decommissioning}};
  EXPECT_FALSE(can_leave(cluster, 6));
}

TEST(ReplicaPlaces, FilesOfOtherProgramsDoNotMakeAStoreFull) {
  auto cluster = LaidOut::in_zones(4, 4);
  cluster.add("/Table/106", {1, 2, 3});
  cluster.part.space[StoreId{4}] = {1'800 * LaidOut::kGiB, 65 * LaidOut::kGiB, LaidOut::kGiB};
  EXPECT_EQ(places_without(cluster, {3}).without_place, 0);
  cluster.use(4, 96);
  EXPECT_THAT(observe::roles_of(cluster.basis()).full, ElementsAre(NodeId{4}));
}

}  // namespace
}  // namespace faultline::test::places
