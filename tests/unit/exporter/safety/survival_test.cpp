#include "exporter/safety/survival.hpp"

#include <gmock/gmock.h>

#include "exporter/metrics/page.hpp"
#include "tests/unit/exporter/safety/laid_out.hpp"

namespace faultline::observe {
namespace {

using namespace questions;
using test::LaidOut;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::Not;

Survival survival_in(LaidOut& cluster, const api::SurvivalRequest& goal = {}) {
  return survival(cluster.basis(), {}, goal, LaidOut::kNow).value();
}

/// "bank: yes yes no", for each database.
std::vector<std::string> levels_in(LaidOut& cluster) {
  std::vector<std::string> lines;
  for (const auto& database : survival_in(cluster).databases) {
    auto& line = lines.emplace_back(database.name + ":");
    for (const auto level : kSurvivalLevels)
      line.append(" ").append(kAdviceWords.of(database.at(level).survives));
  }
  return lines;
}

/// Zone a exists in each region.
LaidOut three_regions() {
  LaidOut cluster{{"region=eu,zone=a", "region=eu,zone=a", "region=eu,zone=b", "region=eu,zone=c",
                   "region=us,zone=a", "region=ap,zone=a"}};
  test::name_tables(cluster.part, {{106, "bank.accounts"},
                                   {107, "logs.lines"},
                                   {108, "shop.orders"},
                                   {109, "faultline_probe.ledger"}});
  cluster.add("/Min", {1, 5, 6});
  cluster.add("/System/NodeLiveness", {3, 5, 6});
  cluster.add("/Table/106", {1, 5, 6}, {2, 3});
  cluster.add("/Table/107", {1, 3, 4});
  cluster.add("/Table/108", {1, 3, 4});
  cluster.add("/Table/108/1/7", {1, 2, 3});
  cluster.add("/Table/109", {1});
  return cluster;
}

TEST(Survival, EachDatabaseHasItsOwnAndNamesTheRangesThatFail) {
  auto cluster = three_regions();
  EXPECT_THAT(levels_in(cluster), ElementsAre("bank: yes yes yes", "logs: yes yes no",
                                              "shop: yes no no", "system: yes yes yes"));
  const auto found = survival_in(cluster, {SurvivalLevel::zone, {}});
  EXPECT_EQ(found.answer, YesNo::no);
  EXPECT_EQ(found.reason, "shop would not survive the loss of some zone");
  const auto& zone = found.databases.at(2).zone;
  EXPECT_EQ(zone.ranges_at_risk, 1);
  EXPECT_THAT(zone.lost_with, ElementsAre("region=eu,zone=a"));
  ASSERT_EQ(zone.ranges.size(), 1U);
  EXPECT_EQ(zone.ranges[0].range_id, 6);
  EXPECT_EQ(zone.ranges[0].table, "shop.orders");
  EXPECT_EQ(survival_in(cluster, {SurvivalLevel::zone, {"bank", "logs"}}).answer, YesNo::yes);
  EXPECT_THAT(survival(cluster.basis(), {}, {{}, {"bnak"}}, LaidOut::kNow).error().message,
              HasSubstr("bank, logs, shop and system"));
}

TEST(Survival, ADatabaseCanLoseAsManyNodesAsItsWeakestRangeAndTheLivenessRange) {
  auto cluster = LaidOut::in_zones(7, 7);
  test::name_tables(cluster.part,
                    {{106, "bank.accounts"}, {107, "logs.lines"}, {108, "faultline_probe.ledger"}});
  cluster.add("/System/NodeLiveness", {1, 2, 3, 4, 5});
  cluster.add("/Table/106", {1, 2, 3, 4, 5, 6, 7});
  cluster.add("/Table/107", {1, 2, 3});
  cluster.add("/Table/108", {7});
  const auto found = survival_in(cluster, {{}, {}, 2});
  EXPECT_EQ(found.databases.at(0).can_lose_nodes, 2);
  EXPECT_EQ(found.answer, YesNo::no);
  EXPECT_EQ(found.reason, "logs cannot lose 2 nodes");
  EXPECT_THAT(found.undivided, ElementsAre(SurvivalLevel::region));
  EXPECT_EQ(survival_in(cluster, {{}, {"bank"}, 2}).answer, YesNo::yes);
  EXPECT_EQ(survival_in(cluster, {SurvivalLevel::zone, {"bank"}, 3}).answer, YesNo::no);
  EXPECT_EQ(survival_in(cluster, {SurvivalLevel::region, {"bank"}, 2}).answer, YesNo::no);
  cluster.node(5).state = NodeState::down;
  EXPECT_EQ(survival_in(cluster).databases.at(0).can_lose_nodes, 1);
}

TEST(Survival, FaultlinesOwnTablesAreNoLossUnlessTheyShareARangeWithTheUsers) {
  const auto only_own = [](const std::string& last_table) {
    auto cluster = LaidOut::in_zones(4, 4);
    test::name_tables(cluster.part, {{106, "faultline_probe.ledger"}, {107, last_table}});
    cluster.part.names_known = sources::NamesKnown::of_users;
    cluster.add("/Min", {1, 2, 3});
    cluster.add("/Table/106", {4});
    cluster.known.verdict.computed = {true, 0, "", {}};
    const auto quorum =
        count_quorum(cluster.part, cluster.known.stores,
                     cluster.known.nodes_where([](auto& node) { return node.id.value != 4; }));
    const auto losses = forecast_losses(cluster.basis());
    EXPECT_EQ(std::ranges::find(losses, "n4", &PlaceLoss::name)->survived, quorum.only_own_tables);
    return quorum.only_own_tables;
  };
  EXPECT_TRUE(only_own("faultline_probe.counter"));
  EXPECT_FALSE(only_own("bank.accounts"));
}

TEST(Survival, AMissedGoalSaysWhatWouldMeetItAndWhetherToWait) {
  const auto expect = [](LaidOut& cluster, const api::SurvivalRequest& goal, const char* advice,
                         bool is_useless) {
    const auto found = survival_in(cluster, goal);
    EXPECT_EQ(found.answer, YesNo::no);
    EXPECT_THAT(found.wait_for, HasSubstr(advice));
    EXPECT_EQ(found.waiting_is_useless, is_useless) << found.wait_for;
  };
  auto cluster = LaidOut::in_zones(6, 3);
  cluster.add("/Min", {1, 4, 2});
  expect(cluster, {SurvivalLevel::region, {}}, "a third region", true);
  expect(cluster, {SurvivalLevel::zone, {}}, "rebalanced", false);
  expect(cluster, {{}, {}, 3}, "Add 1 node, and give each range 7 replicas", true);
  expect(cluster, {{}, {}, 2}, "num_replicas = 5", true);
  cluster.known.underreplicated = 1;
  expect(cluster, {{}, {}, 2}, "to be added", false);
  cluster.node(2).state = NodeState::down;
  expect(cluster, {SurvivalLevel::node, {}}, "Start n2", false);
}

TEST(Survival, ARangeThatAllDatabasesNeedIsListedOnce) {
  auto cluster = three_regions();
  cluster.node(3).state = NodeState::down;
  std::ptrdiff_t listed = 0;
  for (const auto& database : survival_in(cluster).databases)
    listed += std::ranges::count(database.node.ranges, 2, &WeakRange::range_id);
  EXPECT_EQ(listed, 1);
}

TEST(Survival, OnlyAYesWaitsForRenewals) {
  using namespace std::chrono_literals;
  auto cluster = three_regions();
  auto basis = cluster.basis();
  ImpactQuestion question;
  question.asked = SteadyTime{1h};
  for (auto& node : basis.nodes) {
    node.alive_at = question.asked;
    node.renewed_at = question.asked - 2s;
  }
  const auto ask = [&](const std::string& database) {
    return survival(basis, question, {SurvivalLevel::zone, {database}}, LaidOut::kNow).value();
  };
  EXPECT_EQ(ask("shop").answer, YesNo::no);
  EXPECT_FALSE(ask("shop").pending);
  EXPECT_EQ(ask("bank").answer, YesNo::cannot_tell);
  EXPECT_TRUE(ask("bank").pending);
}

TEST(Survival, DuringAnOutageAGoalIsMissedOrNotKnownButNeverMet) {
  auto cluster = LaidOut::in_zones(5, 5);
  test::name_tables(cluster.part, {{106, "bank.accounts"}, {107, "logs.lines"}});
  cluster.add("/Min", {1, 2, 3});
  cluster.add("/Table/106", {1, 2, 3});
  cluster.add("/Table/107", {3, 4, 5});
  EXPECT_EQ(survival_in(cluster, {SurvivalLevel::node, {"bank"}}).answer, YesNo::yes);
  cluster.node(4).state = cluster.node(5).state = NodeState::down;
  cluster.known.verdict.state = VerdictState::unavailable;
  EXPECT_EQ(survival_in(cluster, {SurvivalLevel::node, {"bank"}}).answer, YesNo::cannot_tell);
  EXPECT_EQ(survival_in(cluster, {SurvivalLevel::node, {"logs"}}).answer, YesNo::no);
}

TEST(Survival, NoDatabaseOutlivesTheLivenessRange) {
  auto cluster = three_regions();
  cluster.node(3).state = NodeState::down;
  const auto bank = survival_in(cluster).databases.at(0);
  EXPECT_EQ(bank.node.survives, YesNo::no);
  EXPECT_THAT(bank.node.lost_with, ElementsAre("n5", "n6"));
  EXPECT_EQ(bank.node.ranges.at(0).name, "/System/NodeLiveness");
}

TEST(Survival, ATierThatIsMissingIsUnknownUnlessAnotherLevelTells) {
  const auto levels_with = [](const std::vector<std::string>& localities) {
    LaidOut cluster{localities};
    cluster.add("/Min", {1, 2, 3});
    return levels_in(cluster).at(0);
  };
  EXPECT_EQ(levels_with({"", "", ""}), "system: yes unknown unknown");
  EXPECT_EQ(levels_with({"zone=a", "zone=b", ""}), "system: yes unknown unknown");
  EXPECT_EQ(levels_with({"az=a", "az=b", "az=c"}), "system: yes yes unknown");
  EXPECT_EQ(levels_with({"zone=a", "zone=a", ""}), "system: yes no no");
  EXPECT_EQ(levels_with({"region=a", "region=b", "region=c"}), "system: yes yes yes");
  EXPECT_EQ(levels_with({"region=a", "region=a", "region=c"}), "system: yes unknown no");
  EXPECT_EQ(levels_with({"region=a,zone=1,rack=1", "region=a,zone=1,rack=2", "region=b,zone=1"}),
            "system: yes no no");
  // Under other keys, the first two may be one zone or one region.
  for (const char* other : {"zone=1,region=a", "zone=1", "region=a,az=1", "Region=a,zone=1"}) {
    EXPECT_THAT(levels_with({"region=a,zone=1", other, "region=b,zone=1"}),
                ::testing::StartsWith("system: yes unknown"))
        << other;
  }
  EXPECT_EQ(levels_with({"region=a,zone=1,rack=1", "region=a,zone=2", "region=a,zone=3"}),
            "system: yes yes no");
}

TEST(Survival, ADatabaseWithoutARangeOfItsOwnLiesInTheOneBefore) {
  auto cluster = LaidOut::in_zones(4, 3);
  test::name_tables(cluster.part, {{106, "bank.accounts"}, {110, "tiny.t"}});
  cluster.add("/Min", {1, 2, 3});
  cluster.add("/Table/106", {1, 2, 4});
  cluster.add("/Table/120", {1, 2, 3});
  EXPECT_THAT(levels_in(cluster), ElementsAre(": yes yes no", "bank: yes no no",
                                              "system: yes yes no", "tiny: yes no no"));
}

TEST(Survival, AgreesWithLosingEachNodeAndZoneOfRandomClusters) {
  for (std::uint32_t seed = 1; seed <= 200; ++seed) {
    std::mt19937 dice{seed};
    const int nodes = 3 + static_cast<int>(dice() % 8);
    const int zones = 3 + static_cast<int>(dice() % 6);
    auto cluster = LaidOut::in_zones(nodes, zones);
    for (auto ranges = 1 + (dice() % 4); ranges > 0; --ranges) cluster.add_random("", dice);
    cluster.node(1).state = dice() % 4 != 0 ? NodeState::up : NodeState::down;
    std::map<int, std::vector<NodeId>> of_zone;
    bool needs_node = false;
    for (int node = 1; node <= nodes; ++node) {
      of_zone[node % zones].push_back(NodeId{node});
      needs_node = needs_node || cluster.lost_without({NodeId{node}}) > 0;
    }
    const bool needs_zone = std::ranges::any_of(
        of_zone, [&](const auto& zone) { return cluster.lost_without(zone.second) > 0; });
    const auto found = survival_in(cluster).databases.at(0);
    EXPECT_EQ(found.can_lose_nodes == 0, needs_node) << seed;
    EXPECT_EQ(found.node.survives, needs_node ? YesNo::no : YesNo::yes) << seed;
    EXPECT_EQ(found.zone.survives, needs_zone ? YesNo::no : YesNo::yes) << seed;
  }
}

TEST(Survival, ARangeFarBehindThoseThatAreKeptByNameIsFoundAndNamed) {
  auto cluster = LaidOut::in_zones(4, 3);
  for (int i = 0; i <= sources::VoterGroups::kNamedMax; ++i) cluster.add("/Table/106", {1, 2, 3});
  cluster.add("/Table/106/1/9", {1, 2, 4});
  const auto zone = survival_in(cluster).databases.at(0).zone;
  EXPECT_EQ(cluster.part.groups.size(), 2U);
  EXPECT_EQ(zone.ranges_at_risk, 1);
  EXPECT_EQ(zone.ranges.at(0).range_id, cluster.part.groups.ranges());
}

TEST(Survival, TheOnlyRegionHasNoGaugeForTheClusterButOneForTheGoalOfADatabase) {
  auto cluster = LaidOut::in_zones(3, 3);
  cluster.add("/Table/106", {1, 2, 3});
  test::name_tables(cluster.part, {{106, "bank.cards"}});
  const ClusterSnapshot snapshot;
  const auto page = metrics::render_cluster(&snapshot, {}, LaidOut::kNow, {},
                                            survival_gauges(&cluster.basis(), LaidOut::kNow));
  EXPECT_THAT(page, HasSubstr("faultline_survives{level=\"zone\"} 1"));
  EXPECT_THAT(page, Not(HasSubstr("faultline_survives{level=\"region\"}")));
  EXPECT_THAT(page, HasSubstr("faultline_database_survives{database=\"bank\",level=\"region\"} 0"));
}

TEST(Survival, TheGaugesFollowTheNodesAndAreAbsentWhenUnknown) {
  auto cluster = three_regions();
  cluster.basis();
  const auto page = [&] {
    const ClusterSnapshot snapshot;
    return metrics::render_cluster(&snapshot, {}, LaidOut::kNow, {},
                                   survival_gauges(&cluster.known, LaidOut::kNow));
  };
  EXPECT_THAT(page(), HasSubstr("faultline_survives{level=\"node\"} 1"));
  EXPECT_THAT(page(), HasSubstr("faultline_survives{level=\"zone\"} 0"));
  EXPECT_THAT(page(), HasSubstr("faultline_database_survives{database=\"bank\",level=\"zone\"} 1"));
  cluster.node(5).state = NodeState::down;
  EXPECT_THAT(page(), HasSubstr("faultline_survives{level=\"node\"} 0"));
  cluster.known.liveness_known = false;
  EXPECT_THAT(page(), Not(HasSubstr("survives")));
}

}  // namespace
}  // namespace faultline::observe
