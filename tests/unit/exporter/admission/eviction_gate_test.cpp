#include <gmock/gmock.h>

#include "common/metrics/families.hpp"
#include "common/metrics/registry.hpp"
#include "tests/unit/exporter/admission/gated_cluster.hpp"

namespace faultline::test::gating {
namespace {

using enum exporter::GateResult;
using testing::ElementsAre;
using testing::HasSubstr;

std::string all_counters() {
  metrics::Families page;
  page.add_registry();
  return page.text();
}

TEST_F(GatedCluster, OfThreeEvictionsAtOnceOnePassesEvenIfTheExporterRestarts) {
  EXPECT_THAT(evict_all({"db-1", "db-2", "db-3"}), ElementsAre(allowed, denied, denied));
  EXPECT_THAT(sentence, HasSubstr("n1 is reserved by Kubernetes (evictions by ops)"));
  EXPECT_THAT(sentence, HasSubstr("`kubectl -n crdb label pod db-3 io.faultline.gate=off`"));
  EXPECT_EQ(shown.size(), 2U);
  restart_exporter();
  trust_pods();
  EXPECT_EQ(evict("db-2"), denied);
  EXPECT_THAT(sentence, HasSubstr("n1 is reserved"));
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

TEST_F(GatedCluster, AYesThatIsNotUsedMakesWayButOnlyOnceItCanNoLongerAct) {
  ASSERT_EQ(evict("db-1"), allowed);
  watch(10s);
  ASSERT_EQ(evict("db-1"), allowed) << "no other pod waits";
  const auto last_yes = steady();
  while (evict("db-2") == denied) {
    ASSERT_LT(steady(), last_yes + 75s);
    EXPECT_THAT(
        sentence,
        HasSubstr("pod db-1 has not used its approval, probably because a disruption budget"));
    watch(4s);
    ASSERT_EQ(evict("db-1"), denied);
    EXPECT_THAT(sentence, HasSubstr("so pod db-2 goes first"));
  }
  EXPECT_GE(steady(), last_yes + 60s);
  EXPECT_EQ(evict("db-1"), denied);
}

TEST_F(GatedCluster, TwoPodsThatNeverUseTheirYesDoNotStarveAThirdThatAsksSeldom) {
  ASSERT_EQ(evict("db-1"), allowed);
  int denials = 0;
  for (; denials < 8 && evict("db-3") == denied; ++denials) {
    for (const auto until = steady() + 40s; steady() < until; watch(5s))
      evict_all({"db-1", "db-2"});
  }
  EXPECT_LT(denials, 5);
}

TEST_F(GatedCluster, APodThatHasStoppedAskingHoldsUpNobody) {
  ASSERT_THAT(evict_all({"db-1", "db-2"}), ElementsAre(allowed, denied));
  watch(62s);
  EXPECT_EQ(evict("db-1"), allowed);
}

TEST_F(GatedCluster, AReservationStaysIfItsPodTerminatesOrIsGoneOrCannotBeRead) {
  ASSERT_EQ(evict("db-1"), allowed);
  are_pods_readable = false;
  watch(62s);
  are_pods_readable = running["db-1"].is_terminating = true;
  watch(62s);
  add_pod("db-1").uid = "another";
  watch(62s);
  EXPECT_EQ(store.records.size(), 1U);
}

TEST_F(GatedCluster, ACrashInTheApprovedPodDoesNotEndItsReservation) {
  ASSERT_EQ(evict("db-1"), allowed);
  running["db-1"].is_terminating = true;
  auto restarted = nodes.toy.basis;
  *restarted.nodes[0].started_at += 1min;
  const auto stands_after_restart = [&] {
    watch(1s);
    show(restarted);
    return !reservations().list().empty();
  };
  EXPECT_TRUE(stands_after_restart());
  add_pod("db-1").uid = "successor";
  EXPECT_FALSE(stands_after_restart());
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
  running["db-1"].is_terminating = true;
  EXPECT_THAT(evict_all({"db-1", "db-2"}), ElementsAre(passed, denied));
}

TEST_F(GatedCluster, SoDoesOneWithoutTheLabelsThatIsDeletedWhileTheAnswerWaits) {
  running["db-1"].labels.clear();
  meanwhile = [&, at = steady() + 1s] { running["db-1"].is_terminating = steady() >= at; };
  EXPECT_EQ(evict("db-2"), denied);
  EXPECT_THAT(sentence, HasSubstr("n1 may still be stopped; pod db-1 is terminating"));
}

TEST_F(GatedCluster, ANodeIsReliedOnOnlyOnceNoUncheckedRequestCanReachItsPod) {
  is_dry_run = true;
  auto& pod = running["db-1"];
  const std::map<std::string, std::function<void()>> changes{
      {"a successor", [&] { pod.uid = "successor"; }},
      {"a change between two lists", [&] { pod.changed_at = "later"; }},
      {"a new replica", [&] { restart_exporter(); }}};
  for (const auto& [what, change] : changes) {
    change();
    watch(35s);
    EXPECT_EQ(evict("db-2"), denied) << what;
    EXPECT_THAT(sentence, HasSubstr("pod db-1 must first be seen to serve for 40 seconds"));
    watch(6s);
    EXPECT_EQ(evict("db-2"), allowed) << what;
  }
}

TEST_F(GatedCluster, AStatusThatCallsAServingNodeStoppedIsNotBelieved) {
  running["db-1"].is_running = running["db-1"].is_ready = false;
  trust_pods();
  EXPECT_EQ(evict("db-2"), denied);
  EXPECT_THAT(sentence, HasSubstr("pod db-1 is not ready"));
  nodes.toy.set(3, ToyCluster::State::killed);
  watch(15s);
  EXPECT_EQ(evict("db-1"), denied);
}

TEST_F(GatedCluster, OfTwoPodsWithAWrongProbeOneCanBeRolledBack) {
  running["db-1"].is_ready = running["db-3"].is_ready = false;
  EXPECT_EQ(evict("db-3"), denied);
  watch(41s);
  EXPECT_THAT(evict_all({"db-2", "db-3", "db-1"}), ElementsAre(denied, allowed, denied));
}

TEST_F(GatedCluster, AReviewWithoutTheTokenChangesNothingAndNeedsAFreshReservation) {
  const auto counted = all_counters();
  without_token = {0};
  EXPECT_EQ(evict("db-1"), denied);
  EXPECT_EQ(store.version, 0);
  EXPECT_TRUE(shown.empty());
  EXPECT_EQ(all_counters(), counted);

  EXPECT_THAT(evict_all({"db-1", "db-1"}), ElementsAre(allowed, allowed));
  watch(20s);
  EXPECT_EQ(evict("db-1"), denied) << "that reservation could end before this request does";
}

TEST_F(GatedCluster, ADeniedDeletionIsRepeatedForAControllerOrARunButNotForAPerson) {
  operation = exporter::GateOperation::deletion;
  running["db-1"].is_ready = false;
  ASSERT_EQ(evict("db-2"), denied);
  EXPECT_EQ(retry_after, std::nullopt);
  ASSERT_TRUE(reservations().renew(nodes.toy.basis, {{NodeId{2}}, 10min, "run", "r-1", 10min}));
  ASSERT_EQ(evict("db-2"), denied);
  EXPECT_EQ(retry_after, 10s);
  user = "system:serviceaccount:kube-system:statefulset-controller";
  ASSERT_EQ(evict("db-3"), denied);
  EXPECT_EQ(retry_after, 5s);
}

TEST_F(GatedCluster, AReviewThatIsNotDecidedInTimeIsCountedAndShown) {
  does_store_hang = true;
  EXPECT_EQ(evict("db-1"), denied);
  EXPECT_EQ(metrics::counter("faultline_gate_reviews_total",
                             {{"operation", "eviction"}, {"result", "denied"}})
                .Value(),
            1);
  EXPECT_THAT(shown.at(0).reason, HasSubstr("could not decide in time"));
}

TEST_F(GatedCluster, ADenialNamesAPodThatIsDownAndSaysWhetherWaitingCanHelp) {
  ASSERT_THAT(evict_all({"db-3", "db-2"}), ElementsAre(allowed, denied));
  EXPECT_THAT(sentence, HasSubstr("; waiting can help; "));
  nodes.toy.set(3, ToyCluster::State::killed);
  add_pod("db-3").uid = "pending";
  running["db-3"].is_running = false;
  watch(15s);
  EXPECT_EQ(evict("db-2"), denied);
  EXPECT_THAT(sentence, HasSubstr("n3 is down in pod db-3; waiting helps if that pod recovers"));
}

TEST_F(GatedCluster, ADryRunChangesNothing) {
  is_dry_run = true;
  const auto counted = all_counters();
  EXPECT_EQ(evict("db-1"), allowed);
  running["db-1"].is_terminating = true;
  EXPECT_EQ(evict("db-2"), denied);
  EXPECT_EQ(store.version, 0);
  EXPECT_TRUE(shown.empty());
  EXPECT_EQ(all_counters(), counted);
}

TEST_F(GatedCluster, WarningShowsWhatWouldHaveWaitedAndReservesNothing) {
  options.mode = "warn";
  restart_exporter();
  trust_pods();
  EXPECT_EQ(evict("db-1"), allowed);
  running["db-1"].is_terminating = true;
  EXPECT_THAT(evict_all({"exporter", "db-2"}), ElementsAre(passed, would_deny));
  EXPECT_THAT(sentence, HasSubstr("would delay pod db-2"));
  EXPECT_FALSE(shown.at(0).enforced);
  EXPECT_TRUE(history.stats().waiting_seconds.empty());
  EXPECT_EQ(store.version, 0);
}

TEST_F(GatedCluster, APodThatWasRefusedOnlyOnceWaitsInTheMetricUntilItIsReplacedOrForAnHour) {
  running["db-1"].is_terminating = true;
  const auto waiting_after = [&](milliseconds time) {
    nodes.pass(time);
    watch(500ms);
    return history.stats().waiting_seconds;
  };
  EXPECT_THAT(evict_all({"db-2", "db-3", "db-3"}), ElementsAre(denied, denied, denied));
  EXPECT_THAT(waiting_after(10min), ElementsAre(testing::Pair("crdb/db-2", testing::Ge(600))));
  EXPECT_TRUE(shown.empty());
  running["db-2"].uid = "its-successor";
  EXPECT_TRUE(waiting_after(1min).empty());

  EXPECT_EQ(evict("db-2"), denied);
  EXPECT_EQ(waiting_after(59min).size(), 1U);
  EXPECT_TRUE(waiting_after(1min).empty());
}

TEST_F(GatedCluster, InAnOutageOnlyThePodsWhoseNodeMayRunWait) {
  for (const int id : {1, 2}) nodes.toy.set(id, ToyCluster::State::killed);
  watch(15s);
  running["db-1"].is_running = false;
  running["db-2"].is_ready = running["db-3"].is_ready = false;
  add_pod("init").owner_kind = "Job";
  add_pod("web").labels.clear();
  for (const auto* name : {"db-1", "init", "web", "missing"})
    EXPECT_EQ(evict(name), passed) << name;
  EXPECT_EQ(evict("db-2"), denied) << "its container runs, and no live node says that it is down";
  EXPECT_EQ(evict("db-3"), denied);
  running["db-3"].labels.insert("io.faultline.gate=off");
  EXPECT_EQ(evict("db-3"), overridden);
  EXPECT_THAT(shown, ElementsAre(testing::Field(&DelayedStop::pod, "db-2")));
}

TEST_F(GatedCluster, AnUnreadyPodWaitsWhileTheExporterIsCutOff) {
  nodes.toy.reachable.emplace();
  watch(1min);
  running["db-1"].is_ready = add_pod("joined-since").is_ready = false;
  EXPECT_THAT(evict_all({"db-1", "joined-since"}), ElementsAre(denied, denied));
}

TEST_F(GatedCluster, AnUnreadyPodWaitsIfItsNodeOnlyRefusesOurConnections) {
  nodes.toy.set(2, ToyCluster::State::killed);
  watch(15s);
  running["db-1"].is_ready = false;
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
  running["db-1"].is_ready = false;
  EXPECT_EQ(evict("db-1"), denied);
}

TEST_F(GatedCluster, TheUnreadyPodOfAFrozenNodePassesOnceTheOthersMissIt) {
  nodes.toy.set(1, ToyCluster::State::paused);
  watch(15s);
  running["db-1"].is_ready = false;
  EXPECT_EQ(evict("db-1"), passed);
}

TEST_F(GatedCluster, APodHasNoNodeOnlyIfEveryNodeIsKnownToRunElsewhere) {
  add_pod("db-4").is_ready = false;
  add_pod("client");
  EXPECT_THAT(evict_all({"db-4", "client"}), ElementsAre(passed, passed));
  running.erase("db-4");
  running.erase("client");

  advertised[3] = "own-service.crdb.svc.cluster.local";
  running["db-3"].is_ready = false;
  running["db-1"].is_terminating = true;
  watch(1s);
  EXPECT_EQ(evict("db-3"), denied);
  EXPECT_THAT(sentence, HasSubstr("it may run n3"));
  running["db-1"].is_terminating = false;
  running["db-3"].is_ready = true;
  trust_pods();
  EXPECT_THAT(evict_all({"db-3", "db-2"}), ElementsAre(allowed, denied));
  EXPECT_EQ(problems(), "");
}

TEST_F(GatedCluster, IfNoNodeNamesItsPodNoPodGoesAndTheGateSaysWhy) {
  for (const int id : {1, 2, 3}) advertised[id] = "node" + std::to_string(id) + ".example.org";
  running["db-3"].is_ready = false;
  watch(1s);
  EXPECT_EQ(evict("db-3"), denied);
  EXPECT_THAT(sentence, HasSubstr("waiting does not help"));
  EXPECT_THAT(problems(), HasSubstr("finds no pod for n1, n2 and n3 in the namespace crdb"));
}

TEST_F(GatedCluster, ThePodOfADecommissionedNodePasses) {
  const auto now = nodes.toy.now;
  nodes.toy = ToyCluster{4, 12};  // The fourth node takes its replicas.
  nodes.toy.advance(now - nodes.toy.now);
  nodes.toy.decommission(3, sources::Membership::decommissioned);
  nodes.toy.move_off(3);
  nodes.toy.set(3, ToyCluster::State::isolated);  // The others refuse it.
  watch(15s);
  EXPECT_EQ(evict("db-3"), passed);
}

TEST_F(GatedCluster, ANodesPodIsRecognisedWithoutTheLabelsAndTheName) {
  options.pod_names = {"other"};
  restart_exporter();
  trust_pods();
  running["db-1"].labels.clear();
  EXPECT_EQ(evict("db-1"), allowed);
  EXPECT_THAT(problems(), HasSubstr("not named after other; correct the Helm value"));
  watch(62s);
  EXPECT_TRUE(store.records.empty()) << "its yes ends too if it is not used";
}

TEST(PodName, OnlyAnOrdinalOrAGeneratedSuffixMayFollowIt) {
  for (const auto* name : {"cockroachdb-0", "cockroachdb-12", "cockroachdb-x7k2p"})
    EXPECT_TRUE(exporter::has_database_name(name, {})) << name;
  for (const auto* name : {"cockroachdb", "cockroachdb-admin", "cockroachdb-init-x7k2p", "db-0"})
    EXPECT_FALSE(exporter::has_database_name(name, {})) << name;
}

TEST_F(GatedCluster, AnOverrideThatWasLeftBehindIsReported) {
  running["db-2"].labels.insert("io.faultline.gate=off");
  watch(1s);
  EXPECT_THAT(problems(), HasSubstr("does not check n2, because their pods have the label"));
  is_namespace_overridden = true;
  watch(1s);
  EXPECT_THAT(problems(), HasSubstr("n1, n2 and n3, because the namespace crdb has the label"));
}

TEST_F(GatedCluster, WhatIsNotKnownOrNotStoredIsADenial) {
  const auto expect_denial = [&](const char* pod, const char* why) {
    EXPECT_EQ(evict(pod), denied);
    EXPECT_THAT(sentence, HasSubstr(why));
  };
  store.refuses_writes = true;
  expect_denial("db-1", "no writing");
  store.refuses_reads = true;
  expect_denial("db-1", "no reading");
}

TEST_F(GatedCluster, WithoutTheApiServerOtherPodsPassAndADenialNamesAnOverrideThatWorks) {
  are_pods_readable = false;
  watch(1s);
  EXPECT_THAT(evict_all({"exporter", "web-5f7c", "db-client", "db-4", "db-1"}),
              ElementsAre(passed, passed, passed, denied, denied));
  EXPECT_THAT(sentence, HasSubstr("`kubectl label namespace crdb io.faultline.gate=off`"));
  operation = exporter::GateOperation::deletion;
  EXPECT_EQ(evict("db-1"), denied);
  EXPECT_THAT(sentence, HasSubstr("label pod db-1")) << "the webhook's selector reads that label";
  running["db-1"].is_running = false;
  EXPECT_EQ(evict("db-1"), passed) << "a broken rollout can be rolled back";
  EXPECT_EQ(problems(),
            "cannot_decide: the gate cannot decide, because the pods cannot be read (no answer)\n");
}

/// The same cluster, seen by one of two replicas.
struct GateReplica : GatedCluster {
  GateReplica() {
    options.config_map = "gate";
    other_note = {"second", {}, true};
  }
};

TEST_F(GateReplica, ItIsReadyOnceItCanDecideAndStepsBackOnlyWhileTheOtherCan) {
  are_pods_readable = false;
  restart_exporter();
  watch(1min);
  EXPECT_FALSE(is_ready());
  are_pods_readable = true;
  watch(1s);
  EXPECT_TRUE(is_ready());
  EXPECT_EQ(problems(), "");

  nodes.toy.reachable.emplace();
  other_note->cannot_decide = "it is blind too";
  watch(2min);
  EXPECT_TRUE(is_ready());
  EXPECT_THAT(problems(), HasSubstr("replica second cannot decide, because it is blind too"));
  other_note->cannot_decide.clear();
  watch(1s);
  EXPECT_FALSE(is_ready());
  other_note.reset();
  watch(1s);
  EXPECT_TRUE(is_ready());
  EXPECT_THAT(problems(), HasSubstr("one_replica"));
}

TEST_F(GateReplica, APodThatTheOtherDelaysIsShownWithItsWholeWait) {
  const auto since = wall() - 11min;
  other_note->waiting = {
      {{NodeId{2}, "db-2", "ops", since, "its reason"}, "uid-db-2", wall(), wall() + 1min}};
  watch(1s);
  EXPECT_EQ(shown, std::vector{other_note->waiting.front().stop});
  EXPECT_EQ(history.stats().waiting_seconds.at("crdb/db-2"), 660);

  running["db-1"].is_terminating = true;
  EXPECT_EQ(evict("db-2"), denied);
  other_note.reset();
  watch(1s);
  EXPECT_EQ(shown.at(0).since, since);
  EXPECT_EQ(own_note.waiting.at(0).stop.since, since);
  running["db-2"].is_terminating = true;
  watch(1s);
  EXPECT_TRUE(shown.empty());
}

TEST(NodeInPod, ItIsFoundByNameNamespaceDomainOrAddress) {
  ClusterSnapshot snapshot;
  for (const auto* host : {"db-0.db.eu.svc.a.local", "db-0.db.us.svc.a.local",
                           "db-0.db.us.svc.b.local", "10.0.0.7", "10.0.0.7"}) {
    auto& node = snapshot.nodes.emplace_back();
    node.id = NodeId{std::ssize(snapshot.nodes)};
    node.address = std::string{host} + ":26257";
    node.started_at = as_cluster(WallTime{std::chrono::hours{node.id.value}});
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

TEST_F(GatedCluster, ANamespaceThatCannotBeReadIsNotTakenForUnlabelled) {
  is_namespace_overridden = Error{ErrorCode::forbidden, "forbidden"};
  watch(1s);
  EXPECT_THAT(problems(), HasSubstr("the namespace crdb cannot be read (forbidden)"));
}

TEST_F(GatedCluster, AReplicaKeepsAnOldWaitThatItInherits) {
  ASSERT_EQ(evict("db-1"), allowed);
  auto& old = other_note.emplace().waiting.emplace_back();
  const auto since = old.stop.since = wall() - 2h;
  old.stop.pod = "db-2";
  old.forget_at = wall() + 1min;
  watch(1s);
  ASSERT_EQ(evict("db-2"), denied);
  other_note.reset();
  watch(2s);
  ASSERT_EQ(shown.size(), 1U);
  EXPECT_EQ(shown.front().since, since);
}

}  // namespace
}  // namespace faultline::test::gating
