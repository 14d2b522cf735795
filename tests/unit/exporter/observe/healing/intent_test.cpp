#include "exporter/observe/healing/intent.hpp"

#include <gmock/gmock.h>

#include "exporter/safety/decommission.hpp"
#include "tests/unit/exporter/safety/laid_out.hpp"

namespace faultline::test::intent {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

LaidOut shop() {
  LaidOut cluster{{"region=eu", "region=eu", "region=us", "region=ap"}};
  cluster.add("/Min", {1, 2, 3});
  cluster.add("/Table/106", {1, 2, 3});
  name_tables(cluster.part, {{106, "shop.orders"}, {107, "shop.items"}});
  cluster.zones.named[sources::kDefaultZone] = zone_config({"num_replicas = 3"});
  cluster.zones.named[sources::kMetaZone] = zone_config({"num_replicas = 5"});
  return cluster;
}

/// Holds the words for each difference.
struct Said {
  std::vector<std::string> lasting;
  std::vector<std::string> passing;
};

Said said_of(const observe::ComparedZones& compared) {
  Said said;
  for (const auto& fact : compared.differences.lasting) said.lasting.push_back(words_of(fact));
  for (const auto& fact : compared.differences.passing) said.passing.push_back(words_of(fact));
  return said;
}

Said differences_of(LaidOut& cluster) {
  return said_of(observe::follow_zones({}, cluster.basis()));
}

TEST(Intent, ADefaultClusterWithFewerThanFiveNodesMeetsIt) {
  auto cluster = shop();
  EXPECT_THAT(differences_of(cluster).lasting, IsEmpty());
  EXPECT_THAT(differences_of(cluster).passing, IsEmpty());
}

TEST(Intent, TooFewNodesForTheReplicasShowWithoutPrivilegesToo) {
  auto cluster = shop();
  cluster.zones.databases["shop"] = zone_config({"num_replicas = 5"});
  const auto said = ElementsAre("shop wants 5 replicas and has 3, because there are only 4 nodes");
  EXPECT_THAT(differences_of(cluster).lasting, said);
  cluster.hide_tables();
  EXPECT_THAT(differences_of(cluster).lasting, said);
}

TEST(Intent, TooFewNodesAreNoCauseWhileTheyCouldTakeMoreReplicas) {
  auto cluster = LaidOut::in_zones(6, 3);
  cluster.add("/Table/106", {1, 2, 3});
  name_tables(cluster.part, {{106, "shop.orders"}});
  cluster.configure(106, {"num_replicas = 7"});
  EXPECT_THAT(differences_of(cluster).lasting, IsEmpty());
  EXPECT_THAT(differences_of(cluster).passing,
              ElementsAre("shop.orders wants 7 replicas and has 3 so far"));
}

TEST(Intent, ADatabaseIsNamedOnceHoweverFarEachOfItsTablesHasGrown) {
  auto cluster = LaidOut::in_zones(6, 3);
  cluster.add("/Table/106", {1, 2, 3, 4});
  cluster.add("/Table/107", {1, 2, 3});
  name_tables(cluster.part, {{106, "bank.accounts"}, {107, "bank.cards"}});
  cluster.zones.databases["bank"] = zone_config({"num_replicas = 5"});
  EXPECT_THAT(differences_of(cluster).passing,
              ElementsAre("bank wants 5 replicas and has 3 so far"));
}

TEST(Intent, ATableThatMovesAwayFromItsConfigurationIsNotComparedUntilThatIsReadAgain) {
  const auto on = [](const std::vector<int>& nodes) {
    auto cluster = LaidOut::in_zones(6, 3);
    cluster.add("/Table/106", nodes);
    name_tables(cluster.part, {{106, "shop.orders"}});
    cluster.configure(106, {"num_replicas = 7"});
    return cluster.basis();
  };
  const auto grown = on({1, 2, 3, 4, 5});
  auto compared = observe::follow_zones({}, grown);
  EXPECT_THAT(
      said_of(compared).lasting,
      ElementsAre("shop.orders wants 7 replicas and has 5, because there are only 6 nodes"));
  for (auto shrunk : {on({1, 2, 3}), on({1, 2, 4})}) {
    shrunk.zones = grown.zones;
    compared = observe::follow_zones(compared, shrunk);
    EXPECT_THAT(said_of(compared).lasting, IsEmpty());
    EXPECT_THAT(said_of(compared).passing, IsEmpty());
  }
  EXPECT_THAT(said_of(observe::follow_zones(compared, on({1, 2, 3}))).passing,
              ElementsAre("shop.orders wants 7 replicas and has 3 so far"));
}

TEST(Intent, ConstraintsForMoreReplicasThanATableWantsAreNotAwaited) {
  LaidOut cluster{{"region=eu", "region=eu", "region=us"}};
  cluster.add("/Table/106", {1});
  name_tables(cluster.part, {{106, "shop.orders"}});
  cluster.configure(106, {"num_replicas = 1", "constraints = '{+region=eu: 1, +region=us: 1}'"});
  EXPECT_THAT(differences_of(cluster).passing, IsEmpty());
}

TEST(Intent, ANodeIsMissingFromItsRegionOnceItIsDeadOrLeaves) {
  auto cluster = shop();
  for (const int table : {106, 107})
    cluster.configure(table, {"num_replicas = 3", "constraints = '{+region=eu: 2}'"});
  cluster.node(2).state = observe::NodeState::down;
  EXPECT_THAT(differences_of(cluster).lasting, IsEmpty());
  cluster.node(2).liveness = Liveness::dead;
  const auto said =
      ElementsAre("shop.items and shop.orders need 2 nodes in region eu, and 1 is left");
  EXPECT_THAT(differences_of(cluster).lasting, said);
  cluster.node(2).state = observe::NodeState::up;
  cluster.known.absences = {{NodeId{2}, ReasonCode::decommissioning}};
  EXPECT_THAT(differences_of(cluster).lasting, said);
}

TEST(Intent, ReplicasThatHaveYetToMoveAreToldOnlyIfTheirConfigurationIsSeen) {
  auto cluster = shop();
  cluster.zones.databases["shop"] =
      zone_config({"num_replicas = 3", "constraints = '[-region=us]'"});
  EXPECT_THAT(differences_of(cluster).passing,
              ElementsAre("shop has replicas that are not yet where its constraints want them"));
  cluster.hide_tables();
  EXPECT_THAT(differences_of(cluster).passing, IsEmpty());
}

TEST(Intent, ATableThatHasNotGotItsOwnRangeYetPreventsAYes) {
  auto cluster = shop();
  cluster.configure(107, {"num_replicas = 3", "constraints = '{+region=eu: 2}'"});
  cluster.known.differences = observe::follow_zones({}, cluster.basis()).differences;
  const auto found = questions::decommission(cluster.basis(), {{NodeId{2}}, {}, {}}, LaidOut::kNow);
  EXPECT_THAT(found->reason, testing::StartsWith("shop.items still shares a range"));
}

TEST(Intent, ThousandsOfDatabasesMakeOneSentence) {
  constexpr int kDatabases = 5'000;
  auto cluster = LaidOut::in_zones(4, 4);
  std::map<std::int64_t, std::string> names;
  for (int i = 0; i < kDatabases; ++i) {
    const auto database = "db" + std::to_string(10'000 + i);
    names[200 + i] = database + ".t";
    cluster.zones.databases[database] = zone_config({"num_replicas = 5"});
    for (int part = 0; part < 20; ++part) {
      cluster.add("/Table/" + std::to_string(200 + i) + (part == 0 ? "" : "/1/7"),
                  {1 + (part % 2), 3, 4});
    }
  }
  name_tables(cluster.part, names);
  EXPECT_THAT(differences_of(cluster).lasting,
              ElementsAre("db10000, db10001, db10002 and 4997 more want 5 replicas and have 3, "
                          "because there are only 4 nodes"));
  const auto found = questions::decommission(cluster.basis(), {{NodeId{3}}, {}, {}}, LaidOut::kNow);
  EXPECT_EQ(found->answer, YesNo::yes) << found->reason;
  EXPECT_EQ(found->replicas_to_move, 100'000);
}

}  // namespace
}  // namespace faultline::test::intent
