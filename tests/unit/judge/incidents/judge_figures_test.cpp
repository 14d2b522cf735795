// The figures of all clients, the end of a partition, and what a healthy cluster is said to be.
#include <string>

#include <gmock/gmock.h>

#include "common/wire/snapshot_diff.hpp"
#include "tests/unit/judge/judged.hpp"

namespace faultline::judge {
namespace {

/// Region us, which is n4 and n5, is cut off at 0 s. Some writes in region eu fail until 5 s.
class RegionCutOff : public ::testing::Test {
 protected:
  RegionCutOff() {
    script.nodes.resize(5);
    for (std::size_t i = 0; i < 5; ++i) {
      script.nodes[i].more = {{"locality", i < 3 ? "region=eu" : "region=us"},
                              {"container", {{"name", "crdb-" + std::to_string(i + 1)}}}};
    }
    set_lost(script, 0);
    script.skip(-4).run(0);
    for (const int node : {4, 5}) {
      script.fault("f-" + std::to_string(node), "net.partition", node, 0, 12)["peers"] = {
          "crdb-1", "crdb-2", "crdb-3"};
    }
    script.nodes[0].errors = script.nodes[3].errors = script.nodes[4].errors = 10;
    script.run(5).nodes[0].errors = 0;
    for (const std::size_t node : {4U, 5U}) give_up(node);
  }
  /// The gauges show the cut from now on, also after its end.
  void give_up(std::size_t node) {
    set_down(script, node, true);
    auto& more = script.nodes[node - 1].more;
    more["process"] = {{"state", "reachable"}, {"ready", false}};
    for (const int peer : {1, 2, 3}) {
      more["connectivity"]["peers"].push_back({{"node_id", peer}, {"state", "cut"}});
      script.more["connectivity"]["cuts"].push_back(
          {{"nodes", {peer, node}}, {"since_ms", Script::at(5)}});
    }
  }
  void end_cut() {
    script.run(12).end_fault(0, 12);
    script.end_fault(1, 12);
  }
  void bring_back() {
    for (const std::size_t node : {4U, 5U}) set_down(script, node, false);
  }
  ClusterSnapshot snapshot_at(int second) { return judged(script.run(second).text).back(); }
  Judgement at(int second) { return snapshot_at(second).judgement; }

  Script script;
};

TEST_F(RegionCutOff, TheShareIsThatOfAllClientsAndSaysWhereTheyFail) {
  EXPECT_EQ(at(5).all_clients, (AllClientsNow{0.6, "on every side"}));
  script.nodes[3].rate = script.nodes[3].errors = 3;  // Writes that hang end in bursts.
  script.nodes[1].more["serving"] = false;
  const auto now = snapshot_at(9);
  EXPECT_EQ(now.judgement.all_clients, (AllClientsNow{0.4, "all in region us"}));
  EXPECT_EQ(now.judgement.clients.failed_share, 0) << "behind a load balancer";
  EXPECT_EQ(now.nodes[3].status.clients_now, (ClientsOfNode{ClientsCode::all_fail, 1, false}));
}

TEST_F(RegionCutOff, ClientsOfANodeThatIsDownAreNotCounted) {
  set_down(script, 5, true);
  script.nodes[4].more.erase("process");
  EXPECT_EQ(at(9).all_clients, (AllClientsNow{0.25, "all on n4"}));
}

TEST(AllClientsShare, LeavesOutANodeThatIsDownAlsoWhileNoNodeIsReady) {
  Script script;
  script.skip(-4).run(0);
  set_down(script, 3, true);
  script.nodes[2].more["process"] = {{"state", "unreachable"}};
  for (auto& node : script.nodes) node.more["serving"] = false;
  const auto now = judged(script.run(3).text).back().judgement;
  EXPECT_EQ(now.all_clients.value().failed_share, 0);
  EXPECT_EQ(now.clients.failed_share, 0);
}

TEST(AllClientsShare, IsWholeOnANodeWhereNothingSucceedsEvenIfSomeFailedBefore) {
  Script script;
  script.nodes[0].errors = 1;
  script.skip(-4).run(0);
  script.fault("f-1", "net.latency", 1, 0, 12);
  script.nodes[0].errors = script.nodes[0].rate;
  const auto now = judged(script.run(3).text).back();
  EXPECT_EQ(now.nodes[0].status.clients_now.value().code, ClientsCode::all_fail);
}

TEST_F(RegionCutOff, StreamAndReportSayHowLongEachSideFailed) {
  end_cut();
  script.run(14);
  bring_back();
  const auto live = at(16).incident.value().all_clients.value();
  EXPECT_EQ(live.sentence, "14 s in region us, 5 s in region eu");
  EXPECT_EQ(live.affected, milliseconds{14'000});
  EXPECT_EQ(live.failed_share, 0.4);
  EXPECT_EQ(live.failed_share_max, 0.6);
  const auto report = make_report(script.text).value();
  EXPECT_EQ(report.clients.all, live);
  EXPECT_EQ(report.clients.affected, milliseconds{5'000});
  EXPECT_EQ(report.series.back().name, "failed_all");
  EXPECT_EQ(report.series.back().points.at(2).value, 40);
}

TEST_F(RegionCutOff, AfterTheEndTheOthersAreIsolatedUntilTheyAreSeenToWork) {
  end_cut();
  const auto ended = at(13);
  EXPECT_EQ(ended.partition, std::nullopt);
  EXPECT_EQ(ended.headline.text, "Region us is isolated; every range has quorum.");
  EXPECT_EQ(ended.all_clients, (AllClientsNow{0.4, "all in region us"}));
  bring_back();
  const auto back = snapshot_at(15);
  EXPECT_EQ(back.judgement.tables_with_quorum, Availability::available);
  EXPECT_EQ(back.judgement.healed, false);
}

TEST_F(RegionCutOff, AFaultThatStaysIsNoEnd) {
  script.run(12).end_fault(0, 12);
  EXPECT_EQ(at(15).tables_with_quorum, Availability::unknown);
}

TEST_F(RegionCutOff, ARangeDoesNotRegainItsQuorumThroughANodeInDoubt) {
  set_lost(script, 3);
  end_cut();
  EXPECT_EQ(at(13).ranges_without_quorum, 3);
  set_lost(script, 0);
  script.verdict = "settling";
  script.nodes[3].more["up"] = nullptr;
  EXPECT_EQ(at(14).tables_with_quorum, Availability::unknown);
}

TEST_F(RegionCutOff, ACutThatOutlastsItsFaultIsAPartitionAgain) {
  end_cut();
  EXPECT_TRUE(at(33).partition.has_value());
}

TEST(FiguresOfClients, TheNodesAddUpToTheShareOfTheSameSecond) {
  Script script;
  script.skip(-4).run(0).fault("f-1", "kill", 2, 0, 30);
  set_down(script, 2, true);
  const auto expect = [&](int second, double all, const ClientsOfNode& first) {
    const auto now = judged(script.run(second).text).back();
    EXPECT_EQ(now.judgement.all_clients, (AllClientsNow{all, ""})) << second;
    EXPECT_EQ(now.nodes[0].status.clients_now, first) << second;
    EXPECT_EQ(now.judgement.incident.value().all_clients, std::nullopt);
  };
  script.nodes[0].rate = 4;  // The others hang, and have not timed out yet.
  expect(1, 0.3, {ClientsCode::some_fail, 0.6, false});
  script.nodes[0].rate = script.nodes[0].errors = 10;
  expect(2, 0.5, {ClientsCode::all_fail, 1, false});
  script.nodes[0] = {.rate = 7};  // Too few are missing to show in the sum.
  expect(3, 0, {ClientsCode::succeed, 0, false});
}

TEST(FiguresOfClients, TheNodesAndTheirSumCoverTheSameSeconds) {
  Script script;
  script.skip(-4).run(0).fault("f-1", "net.latency", 2, 0, 30);
  const auto expect = [&](int second, double share) {
    const auto now = judged(script.run(second).text).back();
    EXPECT_EQ(now.judgement.recent_clients, (RecentClients{share, false})) << second;
    for (const auto& node : now.nodes) EXPECT_EQ(node.status.clients.value().failed_share, share);
  };
  for (auto& node : script.nodes) node.rate = 2;  // The other writes hang.
  expect(1, 0.2);
  expect(4, 0.8);
  for (auto& node : script.nodes) node.rate = 10;
  expect(6, 0.4);
  expect(8, 0);
}

TEST(FiguresOfClients, WritesThatSucceedBesideAnUnavailableTableAreNoGoodNews) {
  Script script;
  const auto at = [&](int second) {
    return judged(script.run(second).text).back().judgement.recent_clients;
  };
  set_lost(script.skip(0).run(1), 9);
  script.more["outage"] = {{"tables_unavailable", 1}, {"tables", {"a.b"}}};
  EXPECT_EQ(at(5), (RecentClients{0, true}));
  set_lost(script, 0);
  script.more.erase("outage");
  EXPECT_EQ(at(30), (RecentClients{0, false}));
}

TEST(FiguresOfClients, AHeadlineThatIsHeldBesideBetterFiguresSaysSo) {
  Script script;
  script.nodes[0].errors = 5;
  script.skip(0).run(1).nodes[0].errors = 0;
  const auto held = judged(script.run(2).text).back().judgement.headline;
  EXPECT_EQ(held.code, HeadlineCode::clients_fail);
  EXPECT_THAT(held.text, ::testing::StartsWith("Now: All is well"));
}

TEST(FiguresOfClients, ADeltaDoesNotLeaveTheSidesToTheNextIncident) {
  const auto before = nlohmann::json::parse(
      R"({"nodes":[],"judgement":{"incident":{"id":"f-1","all_clients":{"affected_ms":1}}}})");
  const auto after = nlohmann::json::parse(R"({"nodes":[],"judgement":{"incident":{"id":"f-2"}}})");
  auto held = wire::apply_delta(before, wire::diff_snapshots(before, after));
  EXPECT_TRUE(held["judgement"]["incident"]["all_clients"].is_null());
}

TEST(FiguresOfClients, SuccessesFromBeforeAnOutageAreNotShownBesideIt) {
  Script script;
  set_lost(script.skip(0).run(1), 9);
  script.more["outage"] = {{"tables_unavailable", 1}, {"tables", {"a.b"}}, {"probe_table", true}};
  const auto first = judged(script.run(2).text).back();
  EXPECT_EQ(first.judgement.all_clients.value().failed_share, std::nullopt);
  EXPECT_EQ(first.nodes[0].status.clients_now.value().code, ClientsCode::unknown);
  EXPECT_EQ(judged(script.run(3).text).back().judgement.all_clients, (AllClientsNow{0, ""}));
}

TEST(DeltaOfAJudgement, EmptiesATextThatIsLeftOut) {
  const auto before =
      nlohmann::json::parse(R"({"nodes":[],"judgement":{"not_healed":"n2 is down"}})");
  const auto after = nlohmann::json::parse(R"({"nodes":[],"judgement":{}})");
  EXPECT_EQ(
      wire::apply_delta(before, wire::diff_snapshots(before, after))["judgement"]["not_healed"],
      "");
}

TEST(HealthyCluster, TheHeadlineSaysWhatIsKnownOfIt) {
  Script script;
  script.skip(0);
  const auto text = [&](int second) {
    return judged(script.run(second).text).back().judgement.headline.text;
  };
  EXPECT_EQ(text(0), "3 nodes run this cluster.");
  for (auto& node : script.nodes) node.more["locality"] = "region=eu";
  script.nodes[2].more["locality"] = "region=us";
  auto& contents = script.more["cluster"]["contents"];
  contents = {{"replicas_min", 3}, {"replicas_max", 5}};
  EXPECT_EQ(text(1), "3 nodes in 2 regions run this cluster. Each table has 3 to 5 replicas.");
  contents.update({{"tables", 15}, {"databases", 1}, {"database", "bank"}, {"replicas_max", 3}});
  EXPECT_EQ(text(2),
            "3 nodes in 2 regions run the database bank. Each of its 15 tables has 3 replicas.");
  script.more["verdict"]["sentence"] = "Available; cannot connect to n2 from here";
  EXPECT_THAT(text(3), ::testing::EndsWith("cannot connect to n2 from here."));
}

}  // namespace
}  // namespace faultline::judge
