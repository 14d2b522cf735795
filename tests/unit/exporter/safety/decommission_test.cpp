#include "exporter/safety/decommission.hpp"

#include <gmock/gmock.h>

#include "common/base/text.hpp"
#include "tests/unit/exporter/safety/laid_out.hpp"

namespace faultline::observe {
namespace {

using namespace questions;
using test::LaidOut;
using ::testing::HasSubstr;
using ::testing::StartsWith;

Decommission removal_of(LaidOut& cluster, const std::vector<int>& nodes) {
  ImpactQuestion question;
  question.nodes = test::node_ids(nodes);
  return decommission(cluster.basis(), question, LaidOut::kNow).value();
}

std::string said_of(LaidOut& cluster, const std::vector<int>& nodes) {
  const auto found = removal_of(cluster, nodes);
  return std::string{kAdviceWords.of(found.answer)} + ": " + found.reason;
}

LaidOut with_one_table(int nodes) {
  auto cluster = LaidOut::in_zones(nodes, nodes);
  cluster.add("/Table/106", {1, 2, 3});
  return cluster;
}

TEST(Decommission, EachReplicaNeedsANodeWithoutOneOfItsRange) {
  auto three = with_one_table(3);
  EXPECT_EQ(said_of(three, {3}),
            "no: only 2 nodes would be left to take replicas, too few for 1 range with up to 3 "
            "replicas");
  EXPECT_THAT(said_of(three, {1, 2, 3}), StartsWith("no: no node would be left"));
  auto four = with_one_table(4);
  EXPECT_THAT(said_of(four, {3}), StartsWith("yes: decommissioning cannot be undone, but the other "
                                             "3 nodes can take the 1 replica (10 GiB)"));
  EXPECT_THAT(removal_of(four, {3}).cannot_know, testing::IsEmpty());
  EXPECT_THAT(said_of(four, {2, 3}), StartsWith("no"));
  EXPECT_EQ(said_of(four, {4}), "yes: decommissioning cannot be undone, but no replica is on n4");
  EXPECT_THAT(removal_of(four, {4}).cannot_know, testing::IsEmpty());
  EXPECT_THAT(removal_of(three, {3}).cannot_know, testing::IsEmpty());
  four.add("/Table/107", {1, 2, 3}, {4});
  EXPECT_THAT(removal_of(four, {4}).note, HasSubstr("only 3")) << "the non-voter is dropped";
  auto five = with_one_table(5);
  five.add("/Table/107", {1, 2, 3}, {4});
  five.node(5).state = NodeState::down;
  EXPECT_THAT(said_of(five, {4}), StartsWith("no")) << "a non-voter needs a place, too";
}

TEST(Decommission, NodesThatAreDownOrLeavingTakeNothingAndADeadOneCanGo) {
  auto cluster = with_one_table(4);
  cluster.node(4).state = NodeState::down;
  EXPECT_THAT(said_of(cluster, {3}), StartsWith("no"));
  cluster.node(4).state = NodeState::up;
  cluster.node(3).state = NodeState::down;
  EXPECT_THAT(said_of(cluster, {3}), StartsWith("yes"));
  cluster.node(3).state = NodeState::up;
  cluster.known.absences = {{NodeId{2}, ReasonCode::decommissioning}};
  EXPECT_THAT(said_of(cluster, {3}), StartsWith("no"));
  auto lost = with_one_table(6);
  lost.node(2).state = lost.node(3).state = NodeState::down;
  EXPECT_THAT(said_of(lost, {3}), StartsWith("no: there is no quorum"));
  lost.known.verdict.state = VerdictState::unavailable;
  EXPECT_THAT(said_of(lost, {6}), StartsWith("unknown")) << "its replicas may not be known";
}

TEST(Decommission, RangesWithMoreReplicasThanNodesGoOnWithFewer) {
  auto cluster = with_one_table(5);
  cluster.add("/Min", {1, 2, 3, 4, 5});
  const auto found = removal_of(cluster, {5});
  EXPECT_EQ(found.answer, YesNo::yes);
  EXPECT_THAT(found.note, HasSubstr("1 system range would continue with fewer replicas"));
  EXPECT_THAT(said_of(cluster, {3, 4, 5}), StartsWith("no"));
  cluster.add("/Table/107", {1, 2, 3, 4, 5});
  EXPECT_THAT(said_of(cluster, {5}), StartsWith("yes"));
  EXPECT_THAT(removal_of(cluster, {5}).note,
              HasSubstr("1 range of your tables would continue with fewer replicas: only 3"));
}

TEST(Decommission, NoRangeShrinksWithoutALiveVoterToSpare) {
  auto cluster = with_one_table(5);
  cluster.add("/Table/107", {1, 2, 3, 4, 5});
  EXPECT_THAT(said_of(cluster, {4, 5}), StartsWith("yes"));
  cluster.node(5).state = NodeState::down;
  EXPECT_THAT(said_of(cluster, {5}), StartsWith("yes"));
  const auto refuses = StartsWith("no: 1 range would shrink with no live voter to spare");
  cluster.known.absences = {{NodeId{4}, ReasonCode::reserved}};
  EXPECT_THAT(said_of(cluster, {5}), refuses);
  cluster.known.absences.clear();
  cluster.node(4).state = NodeState::down;
  EXPECT_THAT(said_of(cluster, {4}), refuses);
  EXPECT_THAT(said_of(cluster, {4, 5}), refuses);
  EXPECT_THAT(removal_of(cluster, {4, 5}).wait_for, StartsWith("Add 2 nodes. Wait"));
}

TEST(Decommission, ADeadNodeAmongFiveWaitsWhileRangesMayGrow) {
  const auto said_beside = [](const std::string& key, const std::vector<int>& voters) {
    auto cluster = LaidOut::in_zones(5, 5);
    cluster.add(key, voters);
    cluster.add("/Table/106", {1, 2, 3});
    cluster.node(3).state = NodeState::down;
    return said_of(cluster, {3});
  };
  EXPECT_THAT(said_beside("/System/NodeLiveness", {1, 2, 3, 4, 5}), StartsWith("yes"));
  EXPECT_THAT(said_beside("/System/tsd", {1, 2, 4}), StartsWith("yes"));
  const auto waits = StartsWith("unknown: ranges may still be growing");
  EXPECT_THAT(said_beside("/System/NodeLiveness", {1, 2, 4}), waits);
  EXPECT_THAT(said_beside("/Table/105", {1, 2, 4, 5}), waits);
}

TEST(Decommission, AnEmptyNodeStaysWhileTheReplicasOfAnotherMayNeedIt) {
  auto cluster = with_one_table(4);
  cluster.node(2).state = NodeState::down;
  EXPECT_THAT(said_of(cluster, {4}), StartsWith("no: n2 is down, and no node would be left"));
  cluster.known.absences = {{NodeId{4}, ReasonCode::decommissioning}};
  EXPECT_THAT(said_of(cluster, {4}), StartsWith("no: n2 is down"));
}

TEST(Decommission, TheLastOldNodeLeavesWithAWarningOfTheFinalization) {
  auto cluster = with_one_table(4);
  for (const int node : {1, 2, 3}) cluster.node(node).version = "v25.4.0";
  cluster.node(4).version = "v25.2.1";
  EXPECT_THAT(removal_of(cluster, {4}).note, HasSubstr("no way back to v25.2"));
  EXPECT_EQ(removal_of(cluster, {3}).note, "");
}

TEST(Decommission, ADeadVoterNeedsAFreeNodeToo) {
  auto cluster = with_one_table(4);
  cluster.node(2).state = NodeState::down;
  EXPECT_THAT(said_of(cluster, {3}), StartsWith("no"));
  EXPECT_THAT(removal_of(cluster, {3}).wait_for, testing::Not(HasSubstr("num_replicas")));
}

/// Returns a cluster with the table shop.orders, and a node in each of the `regions`.
LaidOut shop_in(std::string_view regions, const std::vector<int>& voters,
                const std::vector<int>& others = {}) {
  std::vector<std::string> localities;
  for (const auto region : split(regions, ' '))
    localities.push_back("region=" + std::string{region});
  LaidOut cluster{localities};
  cluster.add("/Table/106", voters, others);
  test::name_tables(cluster.part, {{106, "shop.orders"}});
  return cluster;
}

TEST(Decommission, AReplicaThatAConstraintNeedsStaysInItsRegion) {
  auto cluster = shop_in("eu eu us us ap ap", {1, 2, 3});
  EXPECT_THAT(said_of(cluster, {2}), StartsWith("yes"));
  cluster.configure(106, {"num_replicas = 3", "constraints = '{+region=eu: 2, +region=us: 1}'"});
  EXPECT_EQ(said_of(cluster, {2}),
            "no: shop.orders needs 2 nodes in region eu, and 1 would be left, so 1 range could not "
            "move");
  EXPECT_THAT(removal_of(cluster, {2}).wait_for, StartsWith("Add a node in region eu."));
  EXPECT_THAT(said_of(cluster, {3}), StartsWith("yes"));
  EXPECT_THAT(said_of(cluster, {3, 4}), HasSubstr("a node in region us, and none would be left"));
  cluster.node(6).locality = "region=eu";
  EXPECT_THAT(said_of(cluster, {2}), StartsWith("yes"));
  cluster.use(6, 90);
  EXPECT_THAT(said_of(cluster, {2}), HasSubstr("can only go to n6"));
}

TEST(Decommission, AReplicaThatNoConstraintNeedsGoesAnywhere) {
  auto cluster = shop_in("eu eu us ap", {1, 2, 3});
  cluster.configure(106, {"num_replicas = 3", "constraints = '{+region=eu: 1}'"});
  for (const int node : {1, 2, 3}) EXPECT_THAT(said_of(cluster, {node}), StartsWith("yes"));
}

TEST(Decommission, AReplicaThatBreaksAConstraintHasNoSuccessorEither) {
  auto cluster = shop_in("eu eu us us", {1, 2, 3});
  cluster.zones.databases["shop"] =
      test::zone_config({"num_replicas = 3", "constraints = '[-region=us]'"});
  EXPECT_THAT(said_of(cluster, {3}),
              StartsWith("no: shop needs 3 nodes in a place that matches [-region=us], and 2"));
  cluster.hide_tables();
  EXPECT_THAT(said_of(cluster, {3}), StartsWith("unknown")) << "the table may have its own";
  cluster.zones.databases.clear();
  EXPECT_THAT(said_of(cluster, {3}), StartsWith("unknown")) << "its own may be that one";
}

TEST(Decommission, ConstraintsMatchTheAttributesOfNodesAndStores) {
  auto cluster = shop_in("eu eu eu eu", {1, 2, 3});
  cluster.configure(106, {"num_replicas = 3", "constraints = '[+ssd]'"});
  for (const int store : {1, 2, 3}) cluster.part.store_attributes[StoreId{store}] = {"ssd"};
  EXPECT_THAT(said_of(cluster, {3}), StartsWith("no"));
  auto hidden = cluster;
  hidden.hide_tables();
  EXPECT_THAT(said_of(hidden, {3}), StartsWith("unknown"));
  cluster.zones.node_attributes[NodeId{4}] = {"ssd"};
  EXPECT_THAT(said_of(cluster, {3}), StartsWith("yes"));
}

TEST(Decommission, AHiddenConfigurationAllowsOnlyANodeOfTheSameKind) {
  auto cluster = shop_in("eu eu us us ap", {1, 3, 5});
  cluster.hide_tables();
  EXPECT_THAT(said_of(cluster, {1}), StartsWith("yes"));
  EXPECT_THAT(removal_of(cluster, {1}).cannot_know,
              testing::Contains(HasSubstr("system database")));
  EXPECT_EQ(said_of(cluster, {5}),
            "unknown: whether the other nodes may take 1 range depends on zone configurations such "
            "as that of shop.orders, which Faultline's SQL user may not see");
  EXPECT_EQ(
      removal_of(cluster, {5}).wait_for,
      "Ask once as an admin, with --url and --no-exporter, or `GRANT admin` to Faultline's SQL "
      "user. `cockroach node decommission 5 --dry-run` checks the zone constraints");
  EXPECT_TRUE(removal_of(cluster, {5}).waiting_is_useless);
  EXPECT_THAT(said_of(cluster, {1, 2}), StartsWith("unknown"));
  EXPECT_THAT(said_of(cluster, {2, 4, 5}), StartsWith("no")) << "too few under any configuration";
}

TEST(Decommission, ConfigurationsThatCannotBeReadNowCountAsHidden) {
  auto cluster = shop_in("eu us ap sa", {1, 2, 3});
  EXPECT_THAT(said_of(cluster, {1}), StartsWith("yes"));
  cluster.known.looks.zones_error = "no response";
  EXPECT_THAT(said_of(cluster, {1}), testing::MatchesRegex("unknown: .*read .no response."));
}

TEST(Decommission, TheConfigurationsMustBeNewerThanTheQuestion) {
  auto cluster = with_one_table(4);
  cluster.known.looks.zones = SteadyTime::min();
  const auto found = removal_of(cluster, {3});
  EXPECT_EQ(found.answer, YesNo::cannot_tell);
  EXPECT_TRUE(found.pending);
}

TEST(Decommission, ADroppedTableKeepsAConfigurationThatNobodySees) {
  auto cluster = shop_in("eu us ap sa", {1, 2, 3});
  cluster.part.names_known = sources::NamesKnown::all;
  cluster.add("/Table/107", {1, 2, 3});
  EXPECT_THAT(said_of(cluster, {1}), HasSubstr("table 107, which the cluster does not show"));
}

TEST(Decommission, ARangeOfAPartitionedTableHasOneOfTheConfigurationsThatItMeets) {
  const auto home_in = [](const std::string& region) {
    return test::zone_config({"num_replicas = 4", "num_voters = 3",
                              "constraints = '{+region=eu: 1, +region=us: 1}'",
                              "voter_constraints = '[+region=" + region + "]'"});
  };
  auto cluster = shop_in("eu eu eu eu us us us", {1, 2, 3}, {5});
  cluster.add("/Table/106/1/x", {5, 6, 7}, {1});
  cluster.zones.tables[106] = home_in("eu");
  cluster.zones.subzones[106] = {home_in("eu"), home_in("us")};
  EXPECT_THAT(said_of(cluster, {1}), StartsWith("yes"));
  EXPECT_THAT(said_of(cluster, {6}), StartsWith("no: shop.orders needs 3 nodes in region us"));
  cluster.configure(106, {"num_replicas = 3"});
  EXPECT_THAT(said_of(cluster, {6}), HasSubstr("the index or partition of each range"));
}

TEST(Decommission, ARangeThatIsToGrowNeedsAPlaceForThatFirst) {
  auto cluster = shop_in("eu eu eu eu us us", {1, 2, 3});
  cluster.configure(106, {"num_replicas = 5", "constraints = '[+region=eu]'"});
  EXPECT_THAT(said_of(cluster, {1}), StartsWith("no: shop.orders needs 5 nodes in region eu"));
}

TEST(Decommission, NamesTheSurvivalGoalThatIsLost) {
  auto cluster = LaidOut::in_zones(5, 3);
  cluster.add("/Table/106", {1, 2, 3});
  test::name_tables(cluster.part, {{106, "shop.orders"}, {107, "bank.cards"}});
  EXPECT_EQ(removal_of(cluster, {1}).note, "");
  const auto* lost = "bank and shop would no longer survive the loss of a zone";
  EXPECT_EQ(removal_of(cluster, {3}).answer, YesNo::yes);
  EXPECT_EQ(removal_of(cluster, {3}).note, lost);
  cluster.hide_tables();
  EXPECT_EQ(removal_of(cluster, {3}).note, lost);
  cluster.add("/Table/107", {1, 4, 2});
  EXPECT_THAT(removal_of(cluster, {3}).note, StartsWith("shop would")) << "bank does not today";
  auto regions = shop_in("eu us ap eu", {1, 2, 3});
  EXPECT_EQ(removal_of(regions, {2}).note, "shop would no longer survive the loss of a region");
}

TEST(Decommission, TheDataMustFitWhereItCanGo) {
  auto cluster = with_one_table(4);
  cluster.use(3, 50);
  cluster.use(4, 44);
  EXPECT_THAT(said_of(cluster, {3}), StartsWith("yes"));
  cluster.use(4, 46);
  EXPECT_THAT(said_of(cluster, {3}), HasSubstr("can only go to n4")) << "n1 and n2 have it already";
  for (const int node : {1, 2, 4}) cluster.use(node, 90);
  EXPECT_THAT(said_of(cluster, {3}), StartsWith("no: the 1 replica (50 GiB) of n3 do not fit"));
  auto five = with_one_table(5);
  five.use(4, 99);
  EXPECT_THAT(said_of(five, {3}), StartsWith("yes"));
  five.use(5, 99);
  EXPECT_THAT(said_of(five, {3}), testing::MatchesRegex("no: .*n4 and n5 are full"));
  EXPECT_EQ(removal_of(five, {3}).wait_for,
            "Add a node, or disk space on n4 and n5. Wait until all ranges are fully replicated, "
            "and then "
            "ask again");
}

TEST(Decommission, WhatIsNotKnownIsNoYes) {
  auto cluster = with_one_table(4);
  cluster.part.space.erase(StoreId{4});
  EXPECT_THAT(said_of(cluster, {3}), StartsWith("unknown"));
  EXPECT_EQ(removal_of(cluster, {3}).bytes_free, std::nullopt);
  auto young = LaidOut::in_zones(3, 3);
  young.add("/Table/106", {1});
  young.node(2).locality = young.node(1).locality;
  young.hide_tables();
  EXPECT_THAT(said_of(young, {1}), HasSubstr("only if num_replicas is below 3"));
  auto moving = with_one_table(5);
  moving.node(5).state = NodeState::down;
  moving.add("/Table/107", {1, 2, 3, 4});
  EXPECT_THAT(said_of(moving, {4}), StartsWith("no"));
  EXPECT_FALSE(removal_of(moving, {4}).waiting_is_useless) << "n5 may return";
}

TEST(Decommission, OneNewNodeMeetsAllTheNeedsThatItCan) {
  auto cluster = shop_in("a b c d", {1, 2, 3});
  cluster.add("/Table/107", {1, 2, 3});
  test::name_tables(cluster.part, {{106, "shop.orders"}, {107, "shop.carts"}});
  cluster.configure(
      106, {"num_replicas = 3", "constraints = '{+region=a: 1, +region=b: 1, +region=c: 1}'"});
  cluster.configure(107, {"num_replicas = 3", "constraints = '[-region=d]'"});
  EXPECT_THAT(removal_of(cluster, {1}).wait_for, StartsWith("Add a node in region a. "));
  EXPECT_TRUE(removal_of(cluster, {1}).waiting_is_useless);
}

}  // namespace
}  // namespace faultline::observe
