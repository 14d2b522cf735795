// Three healthy nodes, beside a fourth that gossip still lists although no range needs it.
#include "exporter/observe/nodes/membership.hpp"

#include <chrono>
#include <set>

#include <gmock/gmock.h>

#include "exporter/safety/restart_plan.hpp"
#include "judge/judge.hpp"
#include "tests/unit/exporter/safety/asked_cluster.hpp"

namespace faultline::test::membership {
namespace {

using testing::HasSubstr;

class BesideANonMember : public testing::TestWithParam<NodeMembership> {
 protected:
  BesideANonMember() {
    n4.id = NodeId{4};
    n4.is_live = false;
    if (GetParam() != NodeMembership::never_joined) {
      n4.epoch = 2;
      n4.expires_at = as_cluster(cluster.toy.now) - 3h;
    }
    if (GetParam() == NodeMembership::decommissioning)
      n4.membership = sources::Membership::decommissioning;
    cluster.bend_gossip([this](sources::GossipView& view) { view.rows.push_back(n4); });
  }

  /// Makes every node count two failed connections to n4, which have failed for a minute and more.
  void dial_n4() {
    n4.address = n4.sql_address = "gone:26257";
    cluster.toy.bend_gauges = [](sources::NodeVars& vars) {
      vars.connections_good = vars.connections_good.value_or(0) + 1;
      vars.connections_bad = vars.connections_bad.value_or(0) + 2;
      vars.connections_bad_nanos = 2 * std::chrono::nanoseconds{3h}.count();
    };
  }
  [[nodiscard]] const ClusterSnapshot& snapshot() const { return *cluster.toy.memory.previous; }
  YesNo stop_n3() { return cluster.ask({NodeId{3}}).answer; }

  AskedCluster cluster;
  sources::GossipRow n4;
};
INSTANTIATE_TEST_SUITE_P(Each, BesideANonMember,
                         testing::Values(NodeMembership::dead, NodeMembership::never_joined,
                                         NodeMembership::decommissioning));

TEST_P(BesideANonMember, AllIsWellAndTheHeadlineSaysHowToRemoveIt) {
  dial_n4();
  cluster.watch(2s);
  EXPECT_EQ(snapshot().nodes.at(3).membership, GetParam());
  EXPECT_EQ(snapshot().cluster.nodes_expected, 3);
  EXPECT_TRUE(snapshot().connectivity.valid);
  EXPECT_EQ(snapshot().nodes.at(0).connectivity.peers_lost, 0);
  auto judged = snapshot();
  judge::Judge{}.see(judged);
  EXPECT_EQ(judged.judgement.healed, true) << judged.judgement.not_healed;
  EXPECT_EQ(judged.judgement.headline.code, HeadlineCode::all_well);
  EXPECT_THAT(judged.judgement.headline.text, HasSubstr("`faultline can-i decommission n4`"));
}

TEST_P(BesideANonMember, AnswersAndPlansDoNotNameIt) {
  dial_n4();
  cluster.watch(2s);
  EXPECT_EQ(cluster.ask({NodeId{3}}).answer_sentence, "all 30 ranges keep quorum without n3");
  const auto plan = questions::restart_plan(cluster.toy.basis, {}, 1, cluster.toy.now);
  EXPECT_EQ(plan.batches.size(), 3U);
  EXPECT_TRUE(plan.left_out.empty());
  EXPECT_THAT(cluster.ask({NodeId{1}, NodeId{2}}).wait_for, HasSubstr("one after another"));
}

TEST_P(BesideANonMember, ALapseOfLivenessAfterOneCrashIsNoOutage) {
  cluster.watch(2s);
  cluster.toy.set(3, ToyCluster::State::killed);
  cluster.toy.set(2, ToyCluster::State::isolated);
  for (int second = 0; second < 12; ++second) {
    cluster.watch(1s);
    ASSERT_NE(snapshot().verdict.state, VerdictState::unavailable) << second;
  }
}

TEST_P(BesideANonMember, AnExporterThatLosesItsNetworkSeesNoOutage) {
  cluster.watch(20s);
  cluster.toy.reachable = std::set<NodeId>{};
  cluster.watch(30s);
  EXPECT_EQ(snapshot().verdict.state, VerdictState::unreachable);
  EXPECT_EQ(snapshot().ranges_unavailable, std::nullopt);
}

TEST_P(BesideANonMember, ItHidesNoCutWhetherItIsDialledOrNot) {
  for (const bool is_dialled : {false, true}) {
    cluster.toy = ToyCluster{3, 30};
    if (is_dialled) dial_n4();
    cluster.watch(2s);
    cluster.toy.cut(1, 2);
    cluster.watch(17s);
    EXPECT_NE(stop_n3(), YesNo::yes) << is_dialled;
    EXPECT_THAT(snapshot().verdict.sentence, HasSubstr("n1 and n2 cannot reach each other"));
  }
}

TEST_P(BesideANonMember, ANewExporterKnowsACutByTheAgeOfItsFailures) {
  cluster.toy.cut(1, 2);
  cluster.toy.bend_gauges = [](sources::NodeVars& vars) {
    vars.connections_bad_nanos =
        vars.connections_bad.value_or(0) * std::chrono::nanoseconds{17s}.count();
  };
  cluster.read();
  EXPECT_NE(stop_n3(), YesNo::yes);
}

TEST_P(BesideANonMember, ItDoesNotExplainABacklog) {
  cluster.toy.bend_gauges = [](sources::NodeVars& vars) { vars.entries_behind = 740'000; };
  cluster.watch(2s);
  EXPECT_NE(stop_n3(), YesNo::yes);
}

TEST(DeadNode, IsAMemberUntilItsLastReplicaIsGoneAndStaysTheStory) {
  AskedCluster cluster{5};
  judge::Judge judge;
  ClusterSnapshot judged;
  const auto watch = [&](milliseconds time) {
    for (; time > 0ms; time -= 2s) {
      cluster.pass(2s);
      cluster.read();
      judged = *cluster.toy.memory.previous;
      judge.see(judged);
    }
  };
  watch(4s);
  cluster.toy.set(5, ToyCluster::State::killed);
  watch(320s);
  ASSERT_EQ(judged.nodes.at(4).liveness.state, Liveness::dead);
  EXPECT_TRUE(is_member(judged.nodes.at(4)));
  cluster.toy.move_off(5);
  watch(30s);
  EXPECT_EQ(judged.nodes.at(4).membership, NodeMembership::dead);
  EXPECT_EQ(judged.judgement.headline.title, "Fully replicated again, without n5");
  EXPECT_TRUE(judged.judgement.incident.value().closed_at);
  EXPECT_EQ(cluster.ask({NodeId{3}}).answer, YesNo::yes);
  cluster.toy.set(5, ToyCluster::State::up);
  watch(2s);
  EXPECT_TRUE(is_member(judged.nodes.at(4)));
}

TEST(LeavingNode, ThatDiesIsAMemberWhileADescriptorNamesIt) {
  for (const bool dies_first : {false, true}) {
    AskedCluster cluster;
    if (!dies_first) cluster.toy.decommission(3, sources::Membership::decommissioning);
    cluster.watch(2s);
    cluster.toy.set(3, ToyCluster::State::killed);
    cluster.pass(320s);
    cluster.watch(2s);
    cluster.toy.decommission(3, sources::Membership::decommissioning);
    cluster.watch(2s);
    const auto& snapshot = *cluster.toy.memory.previous;
    EXPECT_EQ(snapshot.cluster.nodes_expected, 3);
    EXPECT_EQ(snapshot.nodes.at(2).liveness.state, Liveness::dead) << "FaultlineNodeDown reads it";
    EXPECT_EQ(observe::find_places(cluster.toy.basis, {NodeId{3}}).nodes_needed, 1);
    EXPECT_THAT(cluster.ask({NodeId{1}}).wait_for, HasSubstr("recommission"));
  }
}

TEST(LeavingNode, ThatIsSwitchedOffWhenEmptyIsNotMissed) {
  ToyCluster cluster{4, 30};
  cluster.decommission(4, sources::Membership::decommissioning);
  cluster.move_off(4);
  cluster.watch(2s);
  cluster.set(4, ToyCluster::State::killed);
  const auto& snapshot = cluster.watch(30s);
  EXPECT_EQ(snapshot.nodes.at(3).membership, NodeMembership::decommissioning);
  EXPECT_EQ(snapshot.verdict.state, VerdictState::available);
  cluster.advance(300s);
  EXPECT_EQ(cluster.look().nodes.at(3).liveness.state, Liveness::decommissioned);
}

TEST(DeadNode, IsNotRevivedByAProcessThatIsReadyAtItsAddress) {
  AskedCluster cluster;
  cluster.watch(2s);
  const auto all_ready = cluster.toy.readings.process->part;
  cluster.toy.set(3, ToyCluster::State::killed);
  cluster.pass(320s);
  cluster.watch(2s);
  cluster.bend = [&](observe::Readings& all) { all.process->part = all_ready; };
  cluster.watch(1s);
  EXPECT_EQ(cluster.toy.memory.previous->nodes.at(2).liveness.state, Liveness::dead);
}

TEST(ReadyNode, ThatRenewsItsRecordIsLiveWhateverIsLiveSays) {
  for (const auto& [version, time] : {std::pair{"v23.1.0", 1s}, {"v22.2.0", 40s}}) {
    AskedCluster cluster;
    cluster.toy.catch_up.wait = 1min;  // The toy lacks the gauges that came with v23.1.
    bool is_live = true;
    cluster.bend_gossip([&is_live, tag = version](sources::GossipView& view) {
      view.rows.at(2).is_live = is_live;
      view.rows.at(2).build_tag = tag;
    });
    cluster.watch(70s);
    const auto before = cluster.ask({NodeId{2}});
    ASSERT_EQ(before.answer, YesNo::yes) << before.answer_sentence;
    is_live = false;
    cluster.watch(time);
    EXPECT_EQ(cluster.toy.memory.previous->nodes.at(2).liveness.state, Liveness::live) << version;
    EXPECT_EQ(cluster.ask({NodeId{2}}).answer, YesNo::yes) << version;
  }
}

}  // namespace
}  // namespace faultline::test::membership
