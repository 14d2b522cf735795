#include <gmock/gmock.h>

#include <chrono>
#include <functional>

#include "exporter/http/question_pages.hpp"
#include "exporter/safety/impact.hpp"
#include "tests/unit/exporter/good_reading.hpp"
#include "tests/unit/exporter/http/fake_cluster.hpp"
#include "tests/unit/exporter/safety/asked_cluster.hpp"
#include "tests/unit/exporter/sources/placed.hpp"
#include "tests/unit/exporter/toy_cluster.hpp"

namespace faultline::observe {
namespace {

using namespace questions;
using namespace std::chrono_literals;
using test::AskedCluster;
using test::ToyCluster;
using ::testing::HasSubstr;

const std::vector<NodeId> kSecondNode{NodeId{2}};
const std::vector<NodeId> kThirdNode{NodeId{3}};

void expect_no_because(const Impact& answer, ReasonCode code, const std::string& words) {
  EXPECT_EQ(answer.answer, YesNo::no) << answer.answer_sentence;
  ASSERT_EQ(answer.reasons.size(), 2U) << answer.answer_sentence;
  EXPECT_EQ(answer.reasons[0].code, ReasonCode::quorum_lost);
  EXPECT_EQ(answer.reasons[0].count, answer.quorum_lost);
  EXPECT_EQ(answer.reasons[1].code, code);
  EXPECT_EQ(answer.reasons[1].nodes, kSecondNode);
  EXPECT_THAT(answer.answer_sentence, HasSubstr(words));
}

TEST(ImpactAnswer, InACalmClusterItIsYesAfterOneRenewalAndNotBefore) {
  AskedCluster cluster;
  cluster.watch(2s);
  EXPECT_EQ(cluster.at_once(kThirdNode).answer, YesNo::cannot_tell);
  const auto answer = cluster.ask(kThirdNode);
  EXPECT_EQ(answer.answer, YesNo::yes);
  EXPECT_EQ(cluster.question.waited, 2400ms) << "the records are renewed 4.5 s after the start";
  EXPECT_EQ(answer.answer_sentence, "all 30 ranges keep quorum without n3");
  EXPECT_EQ(answer.note, "Do not stop another node until n3 is back");
}

TEST(ImpactAnswer, ANodeThatFrozeJustBeforeTheQuestionIsNamedWithoutWaiting) {
  AskedCluster cluster;
  cluster.watch(2s);
  cluster.toy.set(2, ToyCluster::State::paused);
  const auto answer = cluster.ask(kThirdNode);
  EXPECT_EQ(answer.answer, YesNo::cannot_tell);
  EXPECT_EQ(answer.reasons[0].code, ReasonCode::not_heard);
  EXPECT_EQ(answer.reasons[0].nodes, kSecondNode);
  EXPECT_EQ(cluster.question.waited, 200ms);
  cluster.watch(20s);
  expect_no_because(cluster.ask(kThirdNode), ReasonCode::down, "n2 is down");
}

TEST(ImpactAnswer, AnAnswerToUsIsNoSignThatANodeReachesItsPeers) {
  AskedCluster cluster;
  cluster.watch(2s);
  ASSERT_EQ(cluster.ask({NodeId{3}}).answer, YesNo::yes);
  auto basis = cluster.toy.basis;
  basis.nodes.at(1).renewed_at = cluster.question.asked - 1ms;
  const auto answer = [&] { return impact(basis, cluster.question, cluster.toy.now).value(); };
  EXPECT_THAT(answer().answer_sentence, HasSubstr("it is not certain that n2 is live and healthy"));
  EXPECT_TRUE(answer().pending);
  cluster.question.ignores_chaosd = true;
  EXPECT_EQ(answer().answer, YesNo::cannot_tell);
  basis.absences.push_back({NodeId{3}, ReasonCode::fault_open});
  EXPECT_EQ(answer().answer, YesNo::yes) << "the next fault of a scenario does not wait";
  cluster.question.ignores_chaosd = false;
  EXPECT_EQ(answer().answer, YesNo::cannot_tell);
}

TEST(ImpactAnswer, AQuestionThatIsContinuedTakesEarlierRenewalsButNoEarlierAnswers) {
  AskedCluster cluster;
  cluster.watch(2s);
  ASSERT_EQ(cluster.ask(kThirdNode).answer, YesNo::yes);
  auto basis = cluster.toy.basis;
  auto& second = basis.nodes.at(1);
  const auto answer = [&] { return impact(basis, cluster.question, cluster.toy.now)->answer; };
  second.renewed_at = cluster.question.asked - 3s;
  cluster.question.renewed_within = 2s;
  EXPECT_EQ(answer(), YesNo::cannot_tell);
  cluster.question.renewed_within = 4s;
  EXPECT_EQ(answer(), YesNo::yes);
  second.alive_at = second.renewed_at;
  EXPECT_EQ(answer(), YesNo::cannot_tell) << "it may have frozen since";
  second.process = ProcessState::unreachable;
  EXPECT_EQ(answer(), YesNo::yes) << "behind a load balancer it never answers";
}

TEST(ImpactAnswer, AFrozenNodeThatNothingReliesOnDoesNotMatter) {
  AskedCluster cluster{5, 5};
  cluster.watch(2s);
  cluster.toy.set(2, ToyCluster::State::paused);
  EXPECT_EQ(cluster.ask(kThirdNode).answer, YesNo::yes);
}

TEST(ImpactAnswer, WithoutDescriptorsItWaitsOnlyIfEnoughNodesAreLeft) {
  for (const int nodes : {3, 5}) {
    AskedCluster cluster{nodes};
    cluster.bend = [](Readings& all) { all.placement.emplace(); };
    cluster.toy.set(2, ToyCluster::State::paused);
    cluster.watch(200ms);
    const auto answer = cluster.ask(kThirdNode);
    EXPECT_EQ(answer.answer, YesNo::cannot_tell);
    EXPECT_EQ(answer.pending, nodes == 5);
  }
}

TEST(ImpactAnswer, ThroughOneAddressItNeedsARenewalAfterTheQuestionAtAnyPhase) {
  for (auto phase = 0ms; phase < 5s; phase += 1200ms) {
    for (const bool freezes : {false, true}) {
      AskedCluster cluster;
      cluster.toy.reachable = {NodeId{1}};
      cluster.toy.catch_up.wait = 10s;  // The toy has no status tables.
      cluster.watch(24s + phase);
      cluster.pass(2s);  // A renewal in this time is first seen after the question.
      if (freezes) cluster.toy.set(2, ToyCluster::State::paused);
      // As where the cluster takes long to notice.
      cluster.bend_gossip([](auto& view) { view.rows[1].is_live = true; });
      const auto answer = cluster.ask(kThirdNode);
      EXPECT_EQ(answer.answer == YesNo::yes, !freezes) << phase.count();
    }
  }
}

TEST(ImpactAnswer, AClockThatJumpsBackMakesNoOldReadingNew) {
  AskedCluster cluster;
  cluster.watch(2s);
  cluster.toy.now -= 1h;
  EXPECT_EQ(cluster.at_once(kThirdNode).answer, YesNo::cannot_tell);
}

TEST(ImpactAnswer, ANodeThatDrainsCountsAsGone) {
  AskedCluster cluster;
  cluster.watch(2s);
  cluster.bend_gossip([](auto& view) { view.rows[1].draining = true; });
  expect_no_because(cluster.ask(kThirdNode), ReasonCode::draining, "n2 is draining");
  EXPECT_EQ(cluster.ask(kSecondNode).answer, YesNo::yes) << "it may be stopped itself";
}

TEST(ImpactAnswer, ANodeThatIsDecommissionedCountsAsGoneAndAYesNamesItToo) {
  AskedCluster cluster;
  cluster.toy.decommission(2, sources::Membership::decommissioning);
  cluster.watch(2s);
  expect_no_because(cluster.ask(kThirdNode), ReasonCode::decommissioning, "n2 is being decomm");
  AskedCluster six{6, 5};
  six.toy.decommission(2, sources::Membership::decommissioning);
  six.watch(2s);
  const auto answer = six.ask(kThirdNode);
  EXPECT_EQ(answer.answer, YesNo::yes);
  EXPECT_THAT(answer.answer_sentence, HasSubstr("n2 is being decommissioned"));
}

TEST(ImpactAnswer, ANodeWithAnOpenFaultCountsAsGoneThoughItServes) {
  AskedCluster cluster;
  ChaosView chaos;
  auto& fault = chaos.faults.emplace_back();
  fault.kind = FaultKind::net_latency;
  fault.node_id = NodeId{2};
  fault.expires_at = cluster.toy.now + 52s;
  cluster.bend = [&](Readings& all) { all.containers = test::good(chaos, cluster.toy.now); };
  cluster.watch(2s);
  const auto answer = cluster.ask(kThirdNode);
  expect_no_because(answer, ReasonCode::fault_open, "n2 has an active fault");
  EXPECT_EQ(answer.wait_for, "Ask again when n2 is up again");
  cluster.question.ignores_chaosd = true;
  EXPECT_EQ(cluster.ask(kThirdNode).answer, YesNo::yes);
  cluster.question.ignores_chaosd = false;
  fault.state = FaultState::reverted;
  cluster.watch(200ms);
  EXPECT_EQ(cluster.ask(kThirdNode).answer, YesNo::yes);
}

TEST(ImpactAnswer, IsNoYesWhileChaosdRunsAndDoesNotTellItsFaults) {
  AskedCluster cluster;
  poll::Reading<ChaosView> chaosd;
  chaosd.reads = 1;
  chaosd.health.took_ms = 1;
  chaosd.health.code = ErrorCode::upstream;
  chaosd.health.error = "chaosd returned 401";
  cluster.bend = [&](Readings& all) { all.containers = chaosd; };
  cluster.watch(2s);
  const auto refused = cluster.ask(kThirdNode);
  EXPECT_EQ(refused.answer, YesNo::cannot_tell);
  EXPECT_THAT(refused.answer_sentence, HasSubstr("not known (chaosd returned 401)"));
  chaosd.health.code = ErrorCode::unavailable;
  chaosd.health.error = "connection refused";
  cluster.watch(200ms);
  const auto away = cluster.ask(kThirdNode);
  EXPECT_EQ(away.answer, YesNo::yes);
  EXPECT_THAT(away.note, HasSubstr("not known (connection refused)"));
}

TEST(ImpactAnswer, NothingReliesOnNodesThatCannotConnectOrMayMissAStore) {
  AskedCluster cut;
  cut.toy.cut(1, 2);
  cut.watch(2s);
  EXPECT_EQ(cut.ask(kThirdNode).answer, YesNo::cannot_tell);
  AskedCluster lost;
  lost.toy = ToyCluster{3, 30, 3, 2};
  lost.watch(2s);
  lost.toy.lose_store(22);
  EXPECT_EQ(lost.ask(kThirdNode).answer, YesNo::cannot_tell);
}

stream::Reply reply_of_route(ImpactBasis basis, std::string_view text, SteadyTime asked = {}) {
  const auto cluster = std::make_shared<stream::FakeCluster>();
  basis.placement_read_at = test::observed(SystemClock{}.wall());
  cluster->board().set_basis(std::make_shared<const ImpactBasis>(std::move(basis)));
  stream::Query query{text};
  return stream::question_page(api::ImpactRequest::kPath)({cluster, "", {asked, 1h}}, query);
}

TEST(ImpactAnswer, TheRouteCountsNoNonVotersAndNamesTheTables) {
  AskedCluster cluster{5};
  sql::Rows rows;
  for (const std::string id : {"106", "107", "108"}) {
    rows.push_back({id, "11,12,13", "/Table/" + id, "14,15", ""});
  }
  auto part = sources::parse_placement(rows).value();
  test::name_tables(part, {{106, "bank.accounts"}, {108, "faultline_probe.ledger"}});
  cluster.bend = [&](Readings& all) {
    all.placement->part = std::make_shared<const sources::PlacementPart>(part);
  };
  cluster.watch(2s);
  const auto body = reply_of_route(cluster.toy.basis, "fault=stop&nodes=1,2").body;
  EXPECT_THAT(body, HasSubstr(R"("answer":"no")"));
  EXPECT_THAT(body, HasSubstr(R"("tables":["bank.accounts","table 107"])"));
  EXPECT_THAT(body, HasSubstr("Stop them one after another"));
  EXPECT_THAT(reply_of_route(cluster.toy.basis, "nodes=1,4,5").body,
              HasSubstr(R"("quorum_lost":0,)"));
}

TEST(ImpactAnswer, TheRouteWaitsForEvidenceForAsLongAsItIsAllowedTo) {
  AskedCluster cluster;
  cluster.steady = SystemClock{}.steady() - 10s;
  cluster.watch(2s);
  const auto ask = [&](std::string_view text) {
    return reply_of_route(cluster.toy.basis, text, SystemClock{}.steady());
  };
  EXPECT_TRUE(ask("nodes=3").is_pending);
  EXPECT_THAT(ask("nodes=3&wait_ms=0").body, HasSubstr(R"("answer":"cannot_tell")"));
  EXPECT_THAT(ask("nodes=3&wait_ms=0").body, HasSubstr(R"("pending":true)"));
  for (const auto* wrong : {"nodes=3&wait_ms=30001", "nodes=3&chaosd=yes", "nodes=crdb-9"}) {
    EXPECT_EQ(ask(wrong).status, 400) << wrong;
  }
}

TEST(ImpactAnswer, InAnOutageItIsNoAlsoForANodeThatAddsNothingToIt) {
  AskedCluster cluster{3, 1};
  cluster.watch(2s);
  cluster.toy.set(2, ToyCluster::State::killed);
  cluster.watch(20s);
  const auto answer = cluster.ask(kSecondNode);
  EXPECT_EQ(answer.answer, YesNo::no);
  EXPECT_EQ(answer.reasons[0].code, ReasonCode::outage);
  EXPECT_THAT(cluster.ask(kThirdNode).wait_for, HasSubstr("need more replicas"))
      << "the return of n2 would not make it a yes";
}

TEST(ImpactAnswer, RangesWithTooFewReplicasAreNotWorthWaitingForUnlessTheyAreCopied) {
  for (const auto& [voters, words] :
       {std::pair{1, "Waiting will not help"}, {2, "being re-replicated"}}) {
    AskedCluster cluster{3, voters};
    cluster.watch(2s);
    EXPECT_THAT(cluster.ask(kThirdNode).wait_for, HasSubstr(words));
  }
}

TEST(ImpactAnswer, DescriptorsThatCanBeReadAgainMustBe) {
  AskedCluster cluster;
  cluster.watch(2s);
  cluster.bend = [read = *cluster.toy.readings.placement](Readings& all) { all.placement = read; };
  cluster.watch(30s);
  const auto answer = cluster.ask(kThirdNode);
  EXPECT_EQ(answer.answer, YesNo::cannot_tell);
  EXPECT_THAT(answer.answer_sentence, HasSubstr("range descriptors"));
}

}  // namespace
}  // namespace faultline::observe
