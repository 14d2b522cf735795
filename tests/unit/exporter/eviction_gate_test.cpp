#include <gmock/gmock.h>

#include "tests/unit/exporter/gated_cluster.hpp"

namespace faultline::test::gating {
namespace {

using enum exporter::GateResult;
using testing::ElementsAre;
using testing::HasSubstr;

TEST_F(GatedCluster, OfThreeEvictionsAtOnceOnePassesEvenIfTheExporterRestarts) {
  EXPECT_THAT(evict_all({"db-1", "db-2", "db-3"}), ElementsAre(allowed, denied, denied));
  EXPECT_THAT(sentence, HasSubstr("n1 is reserved by Kubernetes (evictions by ops)"));
  EXPECT_THAT(sentence, HasSubstr("`kubectl -n crdb label pod db-3 io.faultline.gate=off`"));
  EXPECT_EQ(shown.size(), 2U);
  restart_exporter();
  EXPECT_EQ(evict("db-2"), denied);
}

TEST_F(GatedCluster, RetriesShareOneReservationWhichEndsIfThePodStays) {
  for (int retry = 0; retry < 3; ++retry) {
    EXPECT_EQ(evict("db-1"), allowed);
    watch(55s);
    EXPECT_EQ(store.records.size(), 1U);
  }
  watch(7s);
  EXPECT_TRUE(store.records.empty());
}

TEST_F(GatedCluster, AReservationStaysIfItsPodTerminatesOrIsGoneOrCannotBeRead) {
  ASSERT_EQ(evict("db-1"), allowed);
  are_pods_readable = false;
  watch(62s);
  are_pods_readable = pods["db-1"].is_terminating = true;
  watch(62s);
  add_pod("db-1").uid = "another";
  watch(62s);
  EXPECT_EQ(store.records.size(), 1U);
}

TEST_F(GatedCluster, APodCanGoAfterSomebodyHasReleasedItsReservation) {
  ASSERT_EQ(evict("db-1"), allowed);
  ASSERT_TRUE(reservations().release(reservations().list().at(0).id));
  EXPECT_EQ(evict("db-1"), allowed);
}

TEST_F(GatedCluster, ARunMayEvictItsOwnNodeAndKeepsItsReservation) {
  ASSERT_TRUE(reservations().renew(nodes.toy.basis, {{NodeId{1}}, 10min, "run", "r-1", 10min}));
  EXPECT_THAT(evict_all({"db-2", "db-1"}), ElementsAre(denied, allowed));
  watch(62s);
  EXPECT_THAT(store.records, ElementsAre(testing::Key("r-1")));
}

TEST_F(GatedCluster, APodThatWasDeletedPastTheGateCountsAsGoneWhileItServes) {
  pods["db-1"].is_terminating = true;
  EXPECT_THAT(evict_all({"db-1", "db-2"}), ElementsAre(passed, denied));
}

TEST_F(GatedCluster, ADryRunChangesNothing) {
  is_dry_run = true;
  const auto counted = history.stats().reviews;
  EXPECT_EQ(evict("db-1"), allowed);
  pods["db-1"].is_terminating = true;
  EXPECT_EQ(evict("db-2"), denied);
  EXPECT_EQ(store.version, 0);
  EXPECT_TRUE(shown.empty());
  EXPECT_EQ(history.stats().reviews, counted);
}

TEST_F(GatedCluster, WarningShowsWhatWouldHaveWaitedAndReservesNothing) {
  options.mode = "warn";
  restart_exporter();
  EXPECT_EQ(evict("db-1"), allowed);
  pods["db-1"].is_terminating = true;
  EXPECT_THAT(evict_all({"exporter", "db-2"}), ElementsAre(passed, would_deny));
  EXPECT_THAT(sentence, HasSubstr("would delay pod db-2"));
  EXPECT_FALSE(shown.at(0).enforced);
  EXPECT_TRUE(history.stats().waiting_seconds.empty());
  EXPECT_EQ(store.version, 0);
}

TEST_F(GatedCluster, APodThatWasRefusedOnlyOnceWaitsInTheMetricUntilItIsReplacedOrForAnHour) {
  pods["db-1"].is_terminating = true;
  const auto waiting_after = [&](milliseconds time) {
    nodes.pass(time);
    watch(500ms);
    return history.stats().waiting_seconds;
  };
  EXPECT_THAT(evict_all({"db-2", "db-3", "db-3"}), ElementsAre(denied, denied, denied));
  EXPECT_THAT(waiting_after(10min), ElementsAre(testing::Pair("crdb/db-2", testing::Ge(600))));
  EXPECT_TRUE(shown.empty());
  pods["db-2"].uid = "its-successor";
  EXPECT_TRUE(waiting_after(1min).empty());

  EXPECT_EQ(evict("db-2"), denied);
  EXPECT_EQ(waiting_after(59min).size(), 1U);
  EXPECT_TRUE(waiting_after(1min).empty());
}

TEST_F(GatedCluster, InAnOutageOnlyThePodsWhoseNodeMayRunWait) {
  for (const int id : {1, 2}) nodes.toy.set(id, ToyCluster::State::killed);
  watch(15s);
  pods["db-1"].is_running = false;
  pods["db-2"].is_ready = pods["db-3"].is_ready = add_pod("never-joined").is_ready = false;
  add_pod("init").owner_kind = "Job";
  add_pod("web").labels.clear();
  for (const auto* name : {"db-1", "never-joined", "init", "web", "missing"})
    EXPECT_EQ(evict(name), passed) << name;
  EXPECT_EQ(evict("db-2"), denied) << "its container runs, and no live node says that it is down";
  EXPECT_EQ(evict("db-3"), denied);
  pods["db-3"].labels.insert("io.faultline.gate=off");
  EXPECT_EQ(evict("db-3"), overridden);
  EXPECT_THAT(shown, ElementsAre(testing::Field(&DelayedStop::pod, "db-2")));
}

TEST_F(GatedCluster, AnUnreadyPodWaitsWhileTheExporterIsCutOff) {
  nodes.toy.reachable.emplace();
  watch(1min);
  pods["db-1"].is_ready = add_pod("joined-since").is_ready = false;
  EXPECT_THAT(evict_all({"db-1", "joined-since"}), ElementsAre(denied, denied));
}

TEST_F(GatedCluster, AnUnreadyPodWaitsIfItsNodeOnlyRefusesOurConnections) {
  nodes.toy.set(2, ToyCluster::State::killed);
  watch(15s);
  pods["db-1"].is_ready = false;
  nodes.toy.others_refuse = true;
  for (const auto& reachable : {std::set{NodeId{3}}, std::set<NodeId>{}}) {
    nodes.toy.reachable = reachable;
    watch(1s);
    EXPECT_EQ(evict("db-1"), denied) << reachable.size() << " nodes can be reached";
  }
}

TEST_F(GatedCluster, AnUnreadyPodWaitsIfOnlyAnIsolatedNodeTakesItForDown) {
  nodes.toy.set(3, ToyCluster::State::isolated);
  nodes.toy.reachable = std::set{NodeId{3}};
  watch(1min);
  pods["db-1"].is_ready = false;
  EXPECT_EQ(evict("db-1"), denied);
}

TEST_F(GatedCluster, TheUnreadyPodOfAFrozenNodePassesOnceTheOthersMissIt) {
  nodes.toy.set(1, ToyCluster::State::paused);
  watch(15s);
  pods["db-1"].is_ready = false;
  EXPECT_EQ(evict("db-1"), passed);
}

TEST_F(GatedCluster, ThePodOfADecommissionedNodePasses) {
  nodes.toy.decommission(3, sources::Membership::decommissioned);
  nodes.toy.set(3, ToyCluster::State::isolated);  // The others refuse it.
  watch(15s);
  EXPECT_EQ(evict("db-3"), passed);
}

TEST_F(GatedCluster, ANodesPodIsRecognisedWithoutTheLabels) {
  pods["db-1"].labels.clear();
  EXPECT_EQ(evict("db-1"), allowed);
}

TEST_F(GatedCluster, WhatIsNotKnownOrNotStoredIsADenial) {
  const auto expect_denial = [&](const char* pod, const char* why) {
    EXPECT_EQ(evict(pod), denied);
    EXPECT_THAT(sentence, HasSubstr(why));
  };
  add_pod("db-4");
  expect_denial("db-4", "no node advertises its name");
  store.refuses_writes = true;
  expect_denial("db-1", "no writing");
  store.refuses_reads = true;
  expect_denial("db-1", "no reading");
  are_pods_readable = false;
  expect_denial("db-1", "it cannot be read");
  EXPECT_EQ(evict("web"), passed);
  are_pods_readable = true;
  board().publish(std::make_shared<ClusterSnapshot>(), {});
  expect_denial("db-1", "nothing has been read");
}

TEST_F(GatedCluster, TheExporterLeavesItsMachineAfterTheNodeEvenIfItsReviewComesFirst) {
  EXPECT_EQ(evict("exporter"), passed);
  EXPECT_THAT(evict_all({"exporter", "db-1"}), ElementsAre(denied, allowed));
  nodes.toy.set(1, ToyCluster::State::killed);
  EXPECT_THAT(evict_all({"exporter", "db-2"}), ElementsAre(denied, denied));
  watch(1min);
  EXPECT_EQ(evict("exporter"), passed);
}

TEST_F(GatedCluster, TheExporterWaitsWhileItCannotReadTheReservations) {
  store.refuses_reads = true;
  EXPECT_EQ(evict("exporter"), denied);
  EXPECT_THAT(sentence, HasSubstr("no reading"));
  store.refuses_reads = false;
  EXPECT_EQ(evict("exporter"), passed);
}

TEST_F(GatedCluster, TheExporterWaitsForAReservedNodeThatItCannotSee) {
  ASSERT_TRUE(reservations().renew(nodes.toy.basis, {{NodeId{1}}, 1h, "ops", "r-1"}));
  nodes.toy.reachable.emplace();
  watch(1min);
  EXPECT_EQ(evict("exporter"), denied);
}

TEST_F(GatedCluster, TheExporterWaitsForTenMinutesAtMost) {
  ASSERT_TRUE(reservations().renew(nodes.toy.basis, {{NodeId{1}}, 1h, "ops", "r-1"}));
  int denials = 0;
  for (; denials < 30 && evict("exporter") == denied; nodes.pass(47s)) {
    EXPECT_NEAR(history.stats().waiting_seconds.at("crdb/exporter"), 50 * denials++, 1);
  }
  EXPECT_EQ(denials, 13);
}

TEST(NodeInPod, ItIsFoundByNameNamespaceDomainOrAddress) {
  ClusterSnapshot snapshot;
  for (const auto* host : {"db-0.db.eu.svc.a.local", "db-0.db.us.svc.a.local",
                           "db-0.db.us.svc.b.local", "10.0.0.7", "10.0.0.7"}) {
    auto& node = snapshot.nodes.emplace_back();
    node.id = NodeId{std::ssize(snapshot.nodes)};
    node.address = std::string{host} + ":26257";
    node.started_at = WallTime{std::chrono::hours{node.id.value}};
    node.up = node.id.value != 4;
  }
  using exporter::node_in_pod;
  EXPECT_EQ(node_in_pod({"eu", "db-0"}, snapshot, "")->id.value, 1);
  EXPECT_EQ(node_in_pod({"us", "db-0"}, snapshot, "").error().code, ErrorCode::conflict);
  EXPECT_EQ(node_in_pod({"us", "db-0"}, snapshot, "b.local")->id.value, 3);
  EXPECT_EQ(node_in_pod({"us", "db-1", "", {}, {"10.0.0.7"}}, snapshot, "")->id.value, 5);
  EXPECT_EQ(node_in_pod({"ap", "db-0"}, snapshot, "").error().code, ErrorCode::not_found);
}

TEST(Review, OnlyOneThatNamesAPodIsRead) {
  const auto read = [](const std::string& fields) {
    return exporter::read_review(
        R"({"apiVersion":"admission.k8s.io/v1","kind":"AdmissionReview","request":{"uid":"u",)"
        R"("operation":"CREATE","resource":{"resource":"pods"},"subResource":"eviction",)"
        R"("namespace":"crdb",)" +
        fields + "}}");
  };
  EXPECT_FALSE(read(R"("name":"a")")->is_dry_run);
  EXPECT_TRUE(read(R"("name":"a","dryRun":true)")->is_dry_run);
  EXPECT_TRUE(read(R"("name":"a","object":{"deleteOptions":{"dryRun":["All"]}})")->is_dry_run);
  for (const auto* name : {"7", R"("")", R"("..")", R"("a/log")", "["})
    EXPECT_FALSE(read(std::string{R"("name":)"} + name)) << name;
  for (const auto* body : {"", "[]", "{}", "null"}) EXPECT_FALSE(exporter::read_review(body));
}

}  // namespace
}  // namespace faultline::test::gating
